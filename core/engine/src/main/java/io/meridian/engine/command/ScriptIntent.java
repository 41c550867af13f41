// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

/** What is known about a script's writes before it runs, which decides how it is treated when memory is full. */
public interface ScriptIntent {
    /** Whether the script has flags, and these include neither {@code no-writes} nor {@code allow-oom}. */
    boolean needsFreeMemory();

    /** The length of the script source among EVAL's arguments. */
    long textBytes();

    /** Whether the script has the flag {@code allow-oom}. */
    boolean allowsOom();

    /** Whether the script may write and its source names a command that can add data. Linear in the source length. */
    boolean mayAddData();
}
