// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

/**
 * The CPU time that a process has used.
 *
 * @param userMillis in user mode
 * @param systemMillis in the kernel
 */
public record CpuTime(long userMillis, long systemMillis) {
    /** The time used since an earlier reading. */
    public CpuTime since(CpuTime earlier) {
        return new CpuTime(userMillis - earlier.userMillis, systemMillis - earlier.systemMillis);
    }
}
