// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Result;
import java.util.List;

/** WATCH, a read, and a write by MULTI and EXEC that must fail where the key has changed since. */
record Transactions(Keys keys) implements Work {
    @Override
    public void once(RovingSession session) {
        if (!session.canWatch()) {
            return;
        }
        String key = keys.registers().pick(session.random());
        // At every level: a read that is older than its WATCH would let EXEC write over a value that nobody was shown.
        session.chooseLevel();
        if (!session.isTaken("WATCH", key)) {
            session.disconnect();
            return;
        }
        Operation read = session.make(List.of(new RovingSession.Step(new Call.Get(), key)))
                .getFirst();
        if (read.isOk() && read.result() instanceof Result.Text expected) {
            session.execute(new Call.CompareAndSet(expected.value(), session.value()), key);
        } else {
            session.disconnect();
        }
    }
}
