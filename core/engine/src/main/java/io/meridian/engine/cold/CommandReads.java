// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.cold;

import io.meridian.engine.CommandException;
import io.meridian.engine.value.Value;
import java.util.LinkedHashMap;
import java.util.Map;

/** The cold values that one command reads without warming them. A key that it repeats is read once. */
public final class CommandReads {
    private final ColdStorage storage;
    private final Map<ColdRecord, Value> values = new LinkedHashMap<>();
    private long bytes;

    public CommandReads(ColdStorage storage) {
        this.storage = storage;
    }

    /** Blocks on the disk unless the value is cached; throws OOM once the values take more than the limit. */
    public Value read(ColdStub stub, long bytesMax) {
        return values.computeIfAbsent(stub.record(), record -> {
            bytes += stub.valueBytes();
            if (bytes > bytesMax) {
                throw new CommandException(LoadBudget.EXCEEDED);
            }
            return storage.shared(record);
        });
    }
}
