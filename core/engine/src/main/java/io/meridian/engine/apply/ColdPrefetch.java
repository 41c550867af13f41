// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ColdStub;
import io.meridian.engine.cold.ValueVersion;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Family;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.KeyFlag;
import io.meridian.engine.command.KeySpec;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.ItemReader;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.keyspace.ColdValues;
import io.meridian.engine.keyspace.GroupKeys;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Has the cold values of an entry's next commands read in parallel, without the group's lock. A wrong prediction only
 * costs time: a command reads any other value itself, under the lock.
 */
final class ColdPrefetch {
    /** How much is read ahead at once, and how much commands may warm before the node makes room again. */
    private static final Threshold BYTES_MAX = new Threshold("cold bytes read ahead", 4 << 20, 1 << 10);

    private final CommandTable commands;
    private final GroupKeys keys;
    private final ColdValues cold;
    private final ItemReader reader = new ItemReader();
    private final Map<ColdRecord, ValueVersion> records = new LinkedHashMap<>();
    private long bytes;
    private long warmedBefore;

    ColdPrefetch(CommandTable commands, GroupKeys keys) {
        this.commands = commands;
        this.keys = keys;
        this.cold = keys.coldValues();
    }

    /**
     * Call it before each item. It does not advance the reader.
     *
     * @param items how many items to read ahead for
     */
    void beforeItem(ByteReader at, int items) {
        if (items > 0 && cold.coldBytes() > 0) {
            collect(new ByteReader(Bytes.of(at.array(), at.at(), at.remaining())), items);
        }
        if (!records.isEmpty() || cold.warmedBytes() - warmedBefore > BYTES_MAX.get()) {
            Map<ColdRecord, ValueVersion> wanted = new LinkedHashMap<>(records);
            records.clear();
            bytes = 0;
            warmedBefore = cold.warmedBytes();
            keys.readers().runUnlocked(() -> cold.storage().prepareWrites(wanted));
        }
    }

    void endEntry() {
        reader.release();
    }

    private void collect(ByteReader in, int items) {
        for (int i = 0; i < items; i++) {
            switch (reader.next(in)) {
                case ItemReader.Line line -> collect(line.number(), line.args());
                case Transaction transaction -> {
                    for (Transaction.Step step : transaction.commands()) {
                        if (step instanceof Transaction.Queued queued) {
                            collect(queued.number(), queued.args());
                        }
                    }
                }
            }
        }
    }

    private void collect(int number, Args line) {
        if (cold.coldBytes(reader.database()) == 0) {
            return;
        }
        Spec spec = commands.requireAgain(line).spec();
        for (KeySpec declared : spec.keys()) {
            if (readsValue(spec, declared)) {
                declared.forEach(line, at -> add(number, line.bytesAt(at)));
            }
        }
    }

    private void add(int number, Bytes key) {
        ColdStub stub = cold.stubOf(reader.database(), number, key);
        if (stub != null
                && bytes < BYTES_MAX.get()
                && cold.storage().cached(stub.record()) == null
                && records.put(stub.record(), cold.currentVersion(reader.database(), number, key)) == null) {
            bytes += stub.valueBytes();
        }
    }

    /** False for commands that replace or remove a value, like SET and DEL, or ignore it, like EXPIRE. */
    private static boolean readsValue(Spec spec, KeySpec declared) {
        var flags = declared.flags();
        return (flags.contains(KeyFlag.RO) || flags.contains(KeyFlag.RW))
                && !flags.contains(KeyFlag.VARIABLE_FLAGS)
                && (spec.family() != Family.GENERIC || (flags.contains(KeyFlag.ACCESS) && !spec.has(Flag.FAST)));
    }
}
