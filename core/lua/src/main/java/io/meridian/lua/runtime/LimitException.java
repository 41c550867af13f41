// SPDX-License-Identifier: Apache-2.0
package io.meridian.lua.runtime;

/** A script exceeded one of its limits. {@code pcall} cannot catch this. */
public final class LimitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    LimitException(String message) {
        super(message, null, false, false);
    }
}
