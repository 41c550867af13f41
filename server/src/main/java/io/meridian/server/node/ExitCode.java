// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

/** The codes with which the process ends; the numbers are those of BSD's sysexits.h. */
public final class ExitCode {
    public static final int OK = 0;
    public static final int DATA = 65;
    /** An address or the data directory is in use, or no node answers. */
    public static final int UNAVAILABLE = 69;
    /** The program itself has a fault. */
    public static final int SOFTWARE = 70;
    /** The disk, or something else outside, failed. */
    public static final int IO = 74;
    /** The configuration is wrong, or is not that of the data directory. */
    public static final int CONFIG = 78;

    private ExitCode() {}
}
