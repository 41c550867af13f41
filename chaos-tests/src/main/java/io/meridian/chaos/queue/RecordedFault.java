// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue;

import io.meridian.chaos.fault.ActiveFault;
import io.meridian.chaos.fault.Fault;
import io.meridian.chaos.fault.FaultContext;
import io.meridian.chaos.fault.FaultTable;
import io.meridian.chaos.queue.check.Incident;
import java.util.Optional;

/** A fault that is recorded as an incident when it has been healed. */
record RecordedFault(Fault fault, QueueEvents events) implements Fault {
    @Override
    public String name() {
        return fault.name();
    }

    @Override
    public Optional<ActiveFault> inject(FaultContext context) {
        long startMillis = System.currentTimeMillis();
        return fault.inject(context)
                .map(active -> new ActiveFault(
                        active.victims(),
                        active.unavailable(),
                        active.owned(),
                        active.duration(),
                        active.isReady(),
                        () -> {
                            try {
                                active.heal().run();
                            } finally {
                                events.ended(type(), name() + ": " + active.victims(), startMillis);
                            }
                        }));
    }

    private Incident.Type type() {
        if (fault.equals(FaultTable.FIRST)) {
            return Incident.Type.DISPATCHER_KILL;
        }
        return switch (name().split(" ", -1)[0]) {
            case "kill" -> Incident.Type.KILL;
            case "pause" -> Incident.Type.PAUSE;
            case "cut" -> Incident.Type.CUT;
            case "hand" -> Incident.Type.TRANSFER;
            default -> throw new IllegalArgumentException("the queue's checks do not know the fault " + name());
        };
    }
}
