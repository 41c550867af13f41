// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.CorruptBytesException;

/** Thrown for a snapshot that is corrupt, truncated or in another format; no part of it may be used. */
public final class CorruptSnapshotException extends CorruptBytesException {
    private static final long serialVersionUID = 1L;

    public CorruptSnapshotException(String message) {
        super(message);
    }
}
