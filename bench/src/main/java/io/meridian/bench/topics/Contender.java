// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.topics;

import io.meridian.bench.machine.ThreadTimes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A running system, with the processes of its servers. */
record Contender(Column column, String bootstrapServers, List<Long> pids) {
    /** What a piece of work took; {@code cpuSeconds} is that of all servers, without their JIT compilers. */
    record Cost(double seconds, double cpuSeconds) {
        double perSecond(long records) {
            return records / seconds;
        }

        double cpuMicrosPer(long records) {
            return cpuSeconds * 1e6 / records;
        }
    }

    Cost costOf(Runnable work) throws IOException {
        List<ThreadTimes> before = threadTimes();
        long started = System.nanoTime();
        work.run();
        double seconds = (System.nanoTime() - started) / 1e9;
        List<ThreadTimes> after = threadTimes();
        double cpuNanos = 0;
        for (int i = 0; i < pids.size(); i++) {
            cpuNanos += before.get(i).coresUntil(after.get(i))
                    * (after.get(i).nanos() - before.get(i).nanos());
        }
        return new Cost(seconds, cpuNanos / 1e9);
    }

    private List<ThreadTimes> threadTimes() throws IOException {
        List<ThreadTimes> times = new ArrayList<>();
        for (long pid : pids) {
            times.add(ThreadTimes.read(pid));
        }
        return times;
    }
}
