// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

/** An opaque value that scripts can only pass around and compare, such as {@code cjson.null}. */
public final class LuaUserdata {
    /** The null pointer, {@code cjson.null}. */
    public static final LuaUserdata NULL = new LuaUserdata();

    private LuaUserdata() {}

    @Override
    public String toString() {
        return "userdata: (nil)";
    }
}
