// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.history.Call;
import java.util.List;
import java.util.Random;

/** Reads a key, may write it, and reads it twice more. Each call has its own level, so hits and misses alternate. */
record Rereads(Keys keys) implements Activity {
    @Override
    public void runOnce(RoamingSession session) {
        Random random = session.random();
        boolean isCounter = random.nextBoolean();
        String key = (isCounter ? keys.counters() : keys.registers()).pick(random);
        Call read = new Call.Get();
        Call write = isCounter ? new Call.Increment() : new Call.Set(session.uniqueValue());
        List<Call> calls = List.of(read, random.nextBoolean() ? write : read, read, read);
        for (int i = 0; i < calls.size(); i++) {
            session.chooseLevel();
            List<RoamingSession.Step> step = List.of(new RoamingSession.Step(calls.get(i), key));
            if (!session.pipeline(step, i == calls.size() - 1).getFirst().isOk()) {
                return;
            }
        }
    }
}
