// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.cold;

import io.meridian.engine.CommandException;
import io.meridian.engine.budget.Reservation;
import io.meridian.engine.value.Value;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The cold values that one command reads without warming them. A key that it repeats is read once. */
public final class CommandReads {
    private final ColdStorage storage;
    private final @Nullable Reservation memory;
    private final Map<ColdRecord, Value> values = new LinkedHashMap<>();
    private long bytes;

    /** @param memory is charged for the values; null in a log entry, whose result must not depend on the node */
    public CommandReads(ColdStorage storage, @Nullable Reservation memory) {
        this.memory = memory;
        this.storage = storage;
    }

    /** Blocks on the disk unless the value is cached; throws once the values exceed the limit or the node's budget. */
    public Value read(ColdStub stub, long bytesMax) {
        return values.computeIfAbsent(stub.record(), record -> {
            if (bytes + stub.valueBytes() > bytesMax) {
                throw new CommandException(LoadBudget.EXCEEDED);
            }
            if (memory != null) {
                memory.charge(stub.valueBytes());
            }
            bytes += stub.valueBytes();
            return storage.shared(record);
        });
    }

    /** Returns the memory of values that nothing refers to any more. */
    public void release() {
        if (memory != null) {
            memory.release(Math.min(bytes, memory.bytes()));
        }
    }
}
