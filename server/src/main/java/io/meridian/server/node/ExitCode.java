// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

/** The process exit codes, numbered as in BSD's sysexits.h. */
public final class ExitCode {
    /** Success. */
    public static final int OK = 0;
    /** A check has found a problem, data is damaged, or the management API finds the request invalid. */
    public static final int DATA = 65;
    /** The cluster refuses or does not respond, or an address or the data directory is in use. */
    public static final int UNAVAILABLE = 69;
    /** An internal error. */
    public static final int SOFTWARE = 70;
    /** A file cannot be read or written. */
    public static final int IO = 74;
    /** The configuration is invalid or does not match the data directory, or the management API refuses the key. */
    public static final int CONFIG = 78;

    private ExitCode() {}
}
