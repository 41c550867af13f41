// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.hyperloglog;

import static io.meridian.engine.command.Family.HYPERLOGLOG;
import static io.meridian.engine.command.Flag.CACHEABLE;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.Flag.FAST;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.INSERT;
import static io.meridian.engine.command.KeyFlag.RO;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeySpec.and;
import static io.meridian.engine.command.KeySpec.key;
import static io.meridian.engine.command.KeySpec.keys;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.value.StringValue;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The HyperLogLog commands. */
public final class HyperLogLogCommands {
    public static final List<Command> ALL = List.of(
            HYPERLOGLOG.write("PFADD", -2, key(1, RW, INSERT), "2.8.9", HyperLogLogCommands::add, DENYOOM, FAST),
            HYPERLOGLOG.read("PFCOUNT", -2, keys(1, -1, 1, RW, ACCESS), "2.8.9", HyperLogLogCommands::count, CACHEABLE),
            HYPERLOGLOG
                    .write(
                            "PFMERGE",
                            -2,
                            and(key(1, RW, ACCESS, INSERT), keys(2, -1, 1, RO, ACCESS)),
                            "2.8.9",
                            HyperLogLogCommands::merge,
                            DENYOOM)
                    .withEvent(KeyEvent.PFADD));

    /** The work units for reading all registers of a HyperLogLog. */
    private static final int WORK_UNITS = 1_000;

    private HyperLogLogCommands() {}

    /** A key's string, valid until the key changes. Rejects the command if it is not a HyperLogLog. */
    private static Optional<Bytes> find(KeyspaceView keys, Bytes key) {
        Optional<Bytes> string = keys.find(key, StringValue.class).map(StringValue::peek);
        string.ifPresent(HyperLogLog::check);
        return string;
    }

    private static void put(Keyspace keys, Bytes key, Optional<Bytes> old, HyperLogLog changed) {
        Bytes updated = changed.toBytes();
        keys.reserve(Math.max(0, updated.length() - old.map(Bytes::length).orElse(0)));
        keys.put(key, new StringValue(updated), keys.expiryOf(key).orElse(KeyspaceView.NEVER));
    }

    private static Mutation add(Args args) {
        Bytes key = args.bytesAt(1);
        List<Bytes> elements = args.bytesFrom(2);
        return (keys, _) -> {
            Optional<Bytes> old = find(keys, key);
            HyperLogLog log = old.map(HyperLogLog::of).orElseGet(HyperLogLog::empty);
            log.expect(elements.size());
            boolean isChanged = old.isEmpty();
            for (Bytes element : elements) {
                isChanged |= log.add(element);
            }
            if (!isChanged) {
                return Reply.ZERO;
            }
            put(keys, key, old, log);
            return Reply.ONE;
        };
    }

    private static Query count(Args args) {
        if (args.count() == 2) {
            Bytes key = args.bytesAt(1);
            return keys -> {
                keys.chargeWork(WORK_UNITS);
                return Reply.Int.of(find(keys, key).map(HyperLogLog::count).orElse(0L));
            };
        }
        List<Bytes> names = args.bytesFrom(1);
        return keys -> {
            keys.chargeWork((long) WORK_UNITS * names.size());
            return Reply.Int.of(Estimate.of(new Union(keys, names).registers));
        };
    }

    private static Mutation merge(Args args) {
        List<Bytes> names = args.bytesFrom(1);
        return (keys, _) -> {
            keys.chargeWork((long) WORK_UNITS * names.size());
            Union union = new Union(keys, names);
            Bytes target = names.getFirst();
            Optional<Bytes> old = find(keys, target);
            HyperLogLog log = old.map(HyperLogLog::of).orElseGet(HyperLogLog::empty);
            log.raiseAll(union.registers, union.hasDense);
            put(keys, target, old, log);
            return Reply.OK;
        };
    }

    /** The union of several HyperLogLogs. */
    private static final class Union {
        private final byte[] registers = new byte[HyperLogLog.REGISTERS];
        private boolean hasDense;

        Union(KeyspaceView keys, List<Bytes> names) {
            // Skip duplicates: a short key named a million times would otherwise take seconds.
            Set<Bytes> seen = new TreeSet<>();
            for (Bytes name : names) {
                Optional<Bytes> string = seen.add(name) ? find(keys, name) : Optional.empty();
                string.map(HyperLogLog::of).ifPresent(this::add);
            }
        }

        private void add(HyperLogLog log) {
            log.mergeInto(registers);
            hasDense |= log.isDense();
        }
    }
}
