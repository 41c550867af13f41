// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.vector;

import static io.meridian.engine.command.Family.VECTOR;
import static io.meridian.engine.command.Flag.DENYOOM;
import static io.meridian.engine.command.KeyFlag.ACCESS;
import static io.meridian.engine.command.KeyFlag.DELETE;
import static io.meridian.engine.command.KeyFlag.RW;
import static io.meridian.engine.command.KeyFlag.UPDATE;
import static io.meridian.engine.command.KeySpec.key;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Recomputed;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.family.vector.filter.Condition;
import io.meridian.engine.family.vector.filter.ConditionParser;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.notify.KeyEvent;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The commands that change the records and namespaces of an index. Each checks everything before its first change. */
final class RecordWrites {
    private static final String SINCE = "0.4.0";

    static final List<Command> ALL = List.of(
            VECTOR.write("VECTOR.UPSERT", -5, key(1, RW, UPDATE), SINCE, RecordWrites::upsert, DENYOOM)
                    .withEvent(KeyEvent.VECTOR_ADD),
            VECTOR.write("VECTOR.UPDATE", -5, key(1, RW, UPDATE), SINCE, RecordWrites::update, DENYOOM)
                    .withEvent(KeyEvent.VECTOR_ADD),
            // The count that a filter removes reveals metadata.
            VECTOR.write("VECTOR.REMOVE", -5, key(1, RW, ACCESS, DELETE), SINCE, RecordWrites::remove)
                    .withEvent(KeyEvent.VECTOR_DEL),
            VECTOR.write("VECTOR.RESET", -2, key(1, RW, DELETE), SINCE, RecordWrites::reset)
                    .withEvent(KeyEvent.VECTOR_DEL),
            VECTOR.write("VECTOR.DELNAMESPACE", 3, key(1, RW, DELETE), SINCE, RecordWrites::removeNamespace)
                    .withEvent(KeyEvent.VECTOR_DEL),
            VECTOR.write("VECTOR.RENAMENAMESPACE", -4, key(1, RW, UPDATE), SINCE, RecordWrites::renameNamespace)
                    .withEvent(KeyEvent.VECTOR_ADD));

    /** The work units of finding or changing one record. */
    private static final int RECORD_WORK = 4;

    private RecordWrites() {}

    private static Mutation upsert(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes namespace = checkedName(args.bytesAt(2));
        ArgReader reader = new ArgReader(args, 3);
        boolean mayCreate = reader.take("MKDOCUMENTS");
        List<GivenRecord> given = new ArrayList<>();
        do {
            given.add(new GivenRecord(reader));
        } while (reader.hasNext());
        long work = (long) RECORD_WORK * given.size() + args.byteCount() / Payload.PARSED_BYTES_PER_WORK_UNIT;
        return (keys, _) -> {
            Optional<VectorIndexValue> found = keys.findToChange(key, VectorIndexValue.class);
            VectorIndexValue index = found.isEmpty() && mayCreate
                    ? new VectorIndexValue(IndexSettings.DOCUMENTS)
                    : VectorIndexCommands.required(found, key);
            if (mayCreate && !index.settings.hasDocuments()) {
                throw VectorIndexCommands.about(key, " has no documents");
            }
            keys.chargeWork(work);
            List<Bytes> stored =
                    given.stream().map(record -> record.whole(index.settings)).toList();
            if (!index.hasNamespace(namespace)) {
                keys.chargeWork(index.names().size());
                index.addNamespace(namespace);
            }
            Rows records = index.recordsOf(namespace);
            int added = 0;
            for (int i = 0; i < given.size(); i++) {
                added += records.put(given.get(i).id, stored.get(i)) ? 1 : 0;
            }
            keys.store(key, found, index);
            return Reply.Int.of(added);
        };
    }

    private static Mutation update(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes namespace = args.bytesAt(2);
        ArgReader reader = new ArgReader(args, 3);
        GivenRecord given = new GivenRecord(reader);
        boolean isPatch = reader.take("PATCH");
        if (reader.hasNext()) {
            throw Errors.syntax();
        }
        return (keys, _) -> {
            VectorIndexValue index = toChange(keys, key);
            Rows records = index.recordsOf(namespace);
            Bytes old = records.find(given.id).orElse(null);
            if (old == null) {
                return Reply.ZERO;
            }
            Bytes record = given.over(index.settings, index.vectorIn(old), index.payloadIn(old), isPatch);
            keys.chargeWork((old.length() + record.length()) / Payload.PARSED_BYTES_PER_WORK_UNIT);
            var _ = records.put(given.id, record);
            keys.changed(key);
            return Reply.ONE;
        };
    }

    private static Mutation remove(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes namespace = args.bytesAt(2);
        if (args.isWord(3, "IDS")) {
            List<Bytes> ids = args.bytesFrom(4);
            return (keys, _) -> removeIds(keys, key, toChange(keys, key), namespace, ids);
        }
        if (args.count() == 5 && args.isWord(3, "PREFIX")) {
            Bytes prefix = args.bytesAt(4);
            return (keys, _) ->
                    clear(keys, key, index -> List.of(index.recordsOf(namespace).startingWith(prefix)));
        }
        if (args.count() != 5 || !args.isWord(3, "FILTER")) {
            throw Errors.syntax();
        }
        Bytes text = args.bytesAt(4);
        Recomputed<Condition> condition = new Recomputed<>(() -> ConditionParser.parse(text));
        return (keys, _) -> {
            VectorIndexValue index = toChange(keys, key);
            Rows records = index.recordsOf(namespace);
            List<Bytes> ids = keys.prepareChange(key, RecordFilter.WORK_MAX, () -> {
                RecordFilter filter = new RecordFilter(condition.get(), index, keys::chargeWork, true);
                List<Bytes> matching = new ArrayList<>();
                records.forEach((id, record) -> {
                    if (filter.matches(index.attributesIn(record))) {
                        matching.add(id);
                    }
                });
                return matching;
            });
            return removeIds(keys, key, index, namespace, ids);
        };
    }

    private static Reply removeIds(Keyspace keys, Bytes key, VectorIndexValue index, Bytes namespace, List<Bytes> ids) {
        long work = (long) RECORD_WORK * ids.size();
        keys.chargeWork(work);
        return removed(keys, key, keys.changeInBulk(key, index, work, changed -> {
            Rows records = changed.recordsOf(namespace);
            int count = 0;
            for (Bytes id : ids) {
                count += records.remove(id) ? 1 : 0;
            }
            return count;
        }));
    }

    private static Mutation reset(Args args) {
        Bytes key = args.bytesAt(1);
        if (args.count() > 3) {
            throw Errors.syntax();
        }
        Function<VectorIndexValue, List<Rows>> selection = args.count() == 2
                ? index -> List.of(index.recordsOf(Bytes.EMPTY), index.namedRecords())
                : index -> List.of(index.recordsOf(args.bytesAt(2)));
        return (keys, _) -> clear(keys, key, selection);
    }

    private static Reply clear(Keyspace keys, Bytes key, Function<VectorIndexValue, List<Rows>> selection) {
        VectorIndexValue index = toChange(keys, key);
        int count = selection.apply(index).stream().mapToInt(Rows::size).sum();
        keys.chargeWork(count);
        return removed(
                keys,
                key,
                keys.changeInBulk(
                        key,
                        index,
                        count,
                        changed -> selection.apply(changed).stream()
                                .mapToInt(Rows::clear)
                                .sum()));
    }

    private static Reply removed(Keyspace keys, Bytes key, int count) {
        if (count > 0) {
            keys.changed(key);
        }
        return Reply.Int.of(count);
    }

    private static Mutation removeNamespace(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes name = otherThanDefault(args.bytesAt(2));
        return (keys, _) -> {
            VectorIndexValue index = withNamespace(keys, key, name);
            keys.chargeWork(index.recordsOf(name).size());
            index.removeNamespace(name);
            keys.changed(key);
            return Reply.OK;
        };
    }

    private static Mutation renameNamespace(Args args) {
        Bytes key = args.bytesAt(1);
        Bytes name = otherThanDefault(args.bytesAt(2));
        Bytes newName = checkedName(otherThanDefault(args.bytesAt(3)));
        boolean replaces = args.count() == 5 && args.isWord(4, "REPLACE");
        if (args.count() > 4 && !replaces) {
            throw Errors.syntax();
        }
        return (keys, _) -> {
            VectorIndexValue index = withNamespace(keys, key, name);
            if (name.equals(newName) || (index.hasNamespace(newName) && !replaces)) {
                return Reply.ZERO;
            }
            keys.chargeWork(index.recordsOf(newName).size());
            index.removeNamespace(newName);
            index.renameNamespace(name, newName);
            keys.changed(key);
            return Reply.ONE;
        };
    }

    private static VectorIndexValue toChange(Keyspace keys, Bytes key) {
        return VectorIndexCommands.required(keys.findToChange(key, VectorIndexValue.class), key);
    }

    private static VectorIndexValue withNamespace(Keyspace keys, Bytes key, Bytes name) {
        VectorIndexValue index = toChange(keys, key);
        if (!index.hasNamespace(name)) {
            Bytes start = Errors.quoting("ERR Namespace ", name, " for the index ");
            throw new CommandException(Errors.quoting(start, key, " does not exist"));
        }
        return index;
    }

    private static Bytes checkedName(Bytes name) {
        return Payload.checkedText("namespace's name", name, VectorIndexValue.NAME_BYTES_MAX);
    }

    private static Bytes otherThanDefault(Bytes name) {
        if (name.isEmpty()) {
            throw new CommandException("ERR the default namespace cannot be deleted, renamed or replaced");
        }
        return name;
    }
}
