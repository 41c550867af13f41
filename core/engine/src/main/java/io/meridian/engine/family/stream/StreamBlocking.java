// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Blocking;
import io.meridian.engine.command.Blocking.Availability;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.notify.Effects;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The BLOCK option of XREAD and XREADGROUP. */
final class StreamBlocking {
    /** New entries are counted only up to this number; there are rarely more blocked clients. */
    private static final long COUNTED_MAX = 1024;

    private StreamBlocking() {}

    /** XREAD. Each {@code $} is first resolved to the ID of the stream's current last entry. */
    static Optional<Blocking> toRead(Args args) {
        StreamReads line = new StreamReads(args, false);
        if (!line.isBlocking()) {
            return Optional.empty();
        }
        List<Bytes> arguments = new ArrayList<>(List.of(Bytes.of("XREAD"), Bytes.of("STREAMS")));
        for (int i = 0; i < line.keys().size(); i++) {
            if (isLast(line.positions().get(i))) {
                arguments.add(line.keys().get(i));
            }
        }
        int dollarCount = arguments.size() - 2;
        for (int i = 0; i < dollarCount; i++) {
            arguments.add(Bytes.of("+"));
        }
        Optional<Blocking.StartPosition> since = dollarCount == 0
                ? Optional.empty()
                : Optional.of(
                        new Blocking.StartPosition(Args.of(arguments), reply -> withResolvedIds(args, line, reply)));
        return Optional.of(Blocking.forRead(args, line.timeoutMillis(), line.keys(), since)
                .withFromAppended(StreamBlocking::fromAppended));
    }

    /** See {@link Blocking.FromAppended}. Each {@code $} has already been replaced by an ID. */
    private static Optional<Reply> fromAppended(Args args, Effects.Appended append, Reply later) {
        StreamReads line = new StreamReads(args, false);
        Bytes key = append.key().key();
        Bytes position = line.positions().get(line.keys().indexOf(key));
        // A read with + blocks only on an empty stream.
        StreamId after = position.beforeZero().isWord("+") ? StreamId.ZERO : StreamId.parse(position);
        List<Reply> entries = append.entries().stream()
                .filter(entry -> idOf(entry).isAfter(after))
                .limit(line.entriesMax())
                .toList();
        if (entries.isEmpty()
                || firstId(later, key)
                        .filter(found -> !found.isAfter(idOf(entries.getFirst())))
                        .isPresent()) {
            return Optional.empty();
        }
        return Optional.of(new Reply.Streams(List.of(new Reply.Bulk(key), new Reply.Array(entries))));
    }

    /** The ID of the first entry for a key in an XREAD reply. */
    private static Optional<StreamId> firstId(Reply reply, Bytes key) {
        if (reply instanceof Reply.Streams streams) {
            for (int i = 0; i < streams.keysAndValues().size(); i += 2) {
                if (streams.keysAndValues().get(i) instanceof Reply.Bulk name
                        && name.bytes().equals(key)
                        && streams.keysAndValues().get(i + 1) instanceof Reply.Array entries) {
                    return Optional.of(idOf(entries.items().getFirst()));
                }
            }
        }
        return Optional.empty();
    }

    private static StreamId idOf(Reply entry) {
        return StreamId.parse(idTextOf(entry));
    }

    private static Bytes idTextOf(Reply entry) {
        return ((Reply.Bulk) ((Reply.Array) entry).items().getFirst()).bytes();
    }

    private static boolean isLast(Bytes position) {
        return position.beforeZero().isWord("$");
    }

    /** The command with each {@code $} replaced by the last entry's ID from the reply. */
    private static Args withResolvedIds(Args args, StreamReads line, Reply reply) {
        Map<Bytes, Bytes> ids = new TreeMap<>();
        if (reply instanceof Reply.Streams streams) {
            for (int i = 0; i < streams.keysAndValues().size(); i += 2) {
                if (streams.keysAndValues().get(i) instanceof Reply.Bulk key
                        && streams.keysAndValues().get(i + 1) instanceof Reply.Array entries) {
                    ids.put(key.bytes(), idTextOf(entries.items().getFirst()));
                }
            }
        }
        List<Bytes> arguments = new ArrayList<>(args.bytesFrom(0));
        int first = arguments.size() - line.positions().size();
        for (int i = 0; i < line.positions().size(); i++) {
            if (isLast(line.positions().get(i))) {
                arguments.set(first + i, ids.getOrDefault(line.keys().get(i), Bytes.of("0-0")));
            }
        }
        return Args.of(arguments);
    }

    /** XREADGROUP. A consumer that re-reads its pending entries does not block. */
    static Optional<Blocking> asGroup(Args args) {
        StreamReads line = new StreamReads(args, true);
        boolean isForNew = line.positions().stream()
                .allMatch(position -> position.beforeZero().isWord(">"));
        if (!line.isBlocking() || !isForNew) {
            return Optional.empty();
        }
        Bytes group = line.groupName();
        Availability entries =
                new Availability("group " + group, (keys, key, isFirst) -> newEntries(keys, key, group, isFirst));
        // The first run creates the consumer and resets its idle time.
        return Optional.of(Blocking.forWrite(args, line.timeoutMillis(), line.keys(), entries)
                .triedFirst());
    }

    /**
     * The number of entries not yet delivered to a group. If the stream or group is gone, all blocked clients are
     * woken.
     */
    private static long newEntries(KeyspaceView keys, Bytes key, Bytes group, boolean isFirst) {
        Optional<StreamValue> stream;
        try {
            stream = keys.find(key, StreamValue.class);
        } catch (CommandException refused) {
            if (!isFirst) {
                Availability.requireWrongType(refused);
            }
            return Availability.ALL_CLIENTS;
        }
        ConsumerGroup reader =
                stream.map(StreamValue::groups).map(groups -> groups.get(group)).orElse(null);
        return reader == null ? Availability.ALL_CLIENTS : stream.orElseThrow().countAfter(reader.lastId, COUNTED_MAX);
    }
}
