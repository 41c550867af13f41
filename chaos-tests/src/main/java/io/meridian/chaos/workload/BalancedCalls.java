// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import java.util.List;
import java.util.Random;

/** Writes a key and reads it at the level {@code region}, each at another node and without a token. */
record BalancedCalls(Keys keys) implements Activity {
    @Override
    public void runOnce(RoamingSession session) {
        Random random = session.random();
        boolean isCounter = random.nextBoolean();
        String key = (isCounter ? keys.counters() : keys.registers()).pick(random);
        Call write = isCounter ? new Call.Increment() : new Call.Set(session.uniqueValue());
        for (Call call : List.of(write, new Call.Get())) {
            if (session.restartAtAnotherNode()) {
                session.level(Level.REGION);
                session.pipeline(List.of(new RoamingSession.Step(call, key)), false);
            }
        }
    }
}
