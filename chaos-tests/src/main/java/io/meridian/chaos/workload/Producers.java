// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import java.util.List;
import java.util.Random;

/** Pushes one or a few jobs onto a random queue, one command each. */
record Producers(List<JobQueue> queues) implements Activity {
    private static final int JOBS_MAX = 3;

    @Override
    public void runOnce(RoamingSession session) {
        Random random = session.random();
        JobQueue queue = queues.get(random.nextInt(queues.size()));
        for (int left = random.nextInt(JOBS_MAX); left >= 0; left--) {
            if (!session.pipeline(List.of(queue.push(session.uniqueValue())))
                    .getFirst()
                    .isOk()) {
                return;
            }
        }
    }
}
