// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

import org.jspecify.annotations.Nullable;

/** An upvalue: a variable shared by several closures. */
final class Upvalue {
    @Nullable
    Object value;

    Upvalue(@Nullable Object value) {
        this.value = value;
    }
}
