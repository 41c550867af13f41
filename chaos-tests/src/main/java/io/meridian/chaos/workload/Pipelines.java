// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.history.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Pipelines reads between writes of the same key. Each read must reflect its position in the pipeline. */
record Pipelines(Keys keys) implements Activity {
    private static final int CALLS_MIN = 3;
    private static final int CALLS_MAX = 7;

    @Override
    public void runOnce(RoamingSession session) {
        Random random = session.random();
        boolean isCounter = random.nextBoolean();
        String key = (isCounter ? keys.counters() : keys.lists()).pick(random);
        int calls = random.nextInt(CALLS_MIN, CALLS_MAX + 1);
        boolean readsAlone = random.nextBoolean();
        List<RoamingSession.Step> steps = new ArrayList<>();
        for (int i = 0; i < calls; i++) {
            // Always start with a write and then a read; few purely random pipelines would have both.
            boolean isWrite = i != 1 && (i == 0 || ((!readsAlone || i == calls - 1) && random.nextBoolean()));
            Call call = isCounter
                    ? (isWrite ? new Call.Increment() : new Call.Get())
                    : (isWrite ? new Call.Append(session.uniqueValue()) : new Call.ReadList());
            steps.add(new RoamingSession.Step(call, key));
        }
        if (!readsAlone) {
            session.pipeline(steps);
        } else if (session.pipeline(steps.subList(0, 1)).getFirst().isOk()) {
            // Behind no write, the reads wait for a replica that lags, and may be answered by different nodes.
            // None may see a write that follows them.
            session.pipeline(steps.subList(1, calls));
        }
    }
}
