// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.check;

import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Result;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The kinds of Redis operations that must succeed in each region that is available. */
public enum Progress {
    WRITE,
    LINEARIZABLE_READ,
    SESSION_READ,
    SCRIPT,
    BLOCKING_POP,
    SUBSCRIPTION;

    /** Names this kind for each of the regions in which no such operation has started since then and succeeded. */
    public List<String> stalled(List<Operation> history, long sinceNanos, Collection<String> regions) {
        Set<String> active = history.stream()
                .filter(operation -> operation.isOk() && operation.callNanos() > sinceNanos && includes(operation))
                .map(operation -> operation.place().region())
                .collect(Collectors.toSet());
        return regions.stream()
                .filter(region -> !active.contains(region))
                .map(region -> this + " in " + region)
                .toList();
    }

    private boolean includes(Operation operation) {
        Call call = operation.call();
        return switch (this) {
            case WRITE -> call instanceof Call.Set || call instanceof Call.Increment || call instanceof Call.Append;
            case LINEARIZABLE_READ -> call.isRead() && operation.level() == Level.LINEARIZABLE;
            case SESSION_READ -> call.isRead() && operation.level() == Level.SESSION;
            case SCRIPT -> call instanceof Call.Lock || call instanceof Call.Admit;
            case BLOCKING_POP -> call instanceof Call.Pop && !operation.result().equals(Result.NIL);
            case SUBSCRIPTION -> call instanceof Call.Receive;
        };
    }
}
