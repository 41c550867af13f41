// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

/** Thrown for log or snapshot content that only a newer version understands. The replica must stop, never skip it. */
public final class NewerVersionException extends CorruptBytesException {
    private static final long serialVersionUID = 1L;

    /** Takes the full message, which ends with the version to start. */
    public NewerVersionException(String message) {
        super(message);
    }

    /** The exception for unknown content, which no version should write before the group's feature level is raised. */
    public static NewerVersionException unknown(String what) {
        return new NewerVersionException(what + " is unknown to this version of Meridian: start a newer one");
    }
}
