// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

/** Thrown for data that is corrupt, or was written by a newer version of Meridian. */
public class CorruptBytesException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CorruptBytesException(String message) {
        super(message);
    }
}
