// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.machine;

import java.util.Collection;

/**
 * The CPU time of the whole machine, from the first line of {@code /proc/stat}.
 *
 * @param busyTicks the ticks spent in processes and interrupts, excluding I/O wait
 * @param stolenTicks the ticks that the hypervisor gave to other machines
 */
record MachineTimes(long busyTicks, long stolenTicks) {
    /** The parent of all kernel threads. */
    private static final long KTHREADD = 2;

    /** Parses the line; throws IllegalArgumentException for any other text. */
    static MachineTimes parse(String line) {
        // Fields: user nice system idle iowait irq softirq steal guest guest_nice; user already includes guest time.
        String[] fields = line.strip().split(" +", -1);
        if (fields.length < 9 || !fields[0].equals("cpu")) {
            throw new IllegalArgumentException("not the first line of /proc/stat: " + line);
        }
        long[] ticks = new long[9];
        for (int i = 1; i < ticks.length; i++) {
            ticks[i] = Long.parseLong(fields[i]);
        }
        return new MachineTimes(ticks[1] + ticks[2] + ticks[3] + ticks[6] + ticks[7], ticks[8]);
    }

    /**
     * Replaces the busy time with that of all processes, without kernel threads, which mostly do the measured I/O. The
     * kernel samples the machine's total at each tick, so under load it can be a tenth of a core off the processes'
     * exact times. A container shows neither kernel threads nor all processes, so the total stays there.
     */
    MachineTimes ofProcesses(Collection<ProcessTimes> visible) {
        if (visible.stream().noneMatch(process -> process.pid() == KTHREADD && process.parent() == 0)) {
            return this;
        }
        long ticks = visible.stream()
                .filter(process -> process.pid() != KTHREADD && process.parent() != KTHREADD)
                .mapToLong(process -> process.ownTicks() + process.waitedTicks())
                .sum();
        return new MachineTimes(ticks, stolenTicks);
    }
}
