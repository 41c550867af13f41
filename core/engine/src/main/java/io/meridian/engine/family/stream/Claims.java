// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Mutation;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.option.LateOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** XCLAIM and XAUTOCLAIM, which transfer idle pending entries to another consumer (t_stream.c, xclaimCommand). */
final class Claims {
    private static final Reply.Failure BAD_COUNT = new Reply.Failure("ERR COUNT must be > 0");
    private static final long COUNT_MAX = Long.MAX_VALUE / 16;
    // XAUTOCLAIM scans up to this many pending entries for each one that COUNT allows it to claim.
    private static final long ATTEMPTS_FACTOR = 10;
    // The maximum number of pending entries that one XAUTOCLAIM scans, whatever its COUNT. The cursor continues from
    // there.
    private static final long ATTEMPTS_MAX = 1_000_000;

    private final Bytes key;
    private final Bytes group;
    private final Bytes consumer;
    private boolean isJustId;

    private Claims(Args args) {
        this.key = args.bytesAt(1);
        this.group = args.bytesAt(2);
        this.consumer = args.bytesAt(3);
    }

    private static Reply.Failure bad(String what, String command) {
        return new Reply.Failure("ERR Invalid " + what + " argument for " + command);
    }

    static Mutation claim(Args args) {
        return new Claims(args).claimByIds(args);
    }

    private Mutation claimByIds(Args args) {
        LateOptions<ClaimRequest> options = LateOptions.of(() -> new ClaimRequest(args));
        return (keys, at) -> {
            StreamValue stream = ConsumerGroupCommands.streamOf(keys, key, group);
            ClaimRequest request = options.checked();
            request.checkReply(keys, stream);
            if (request.isForced) {
                keys.checkNotOverdrawn();
            }
            ConsumerGroupCommands.group(stream, key, group).reserveIfNew(keys, key, consumer);
            Reply claimed = request.claim(keys, stream, at.epochMillis());
            keys.changed(key);
            return claimed;
        };
    }

    /** XCLAIM's IDs and options. */
    private final class ClaimRequest {
        private final long idleMin;
        private final List<StreamId> ids = new ArrayList<>();
        private boolean isForced;
        // Whether {@code millis} is a Unix time (TIME) or an idle time (IDLE).
        private boolean isAbsolute;
        private long millis;
        private long deliveryCount = -1;
        private StreamId lastId = StreamId.ZERO;

        ClaimRequest(Args args) {
            this.idleMin = Math.max(0, args.longAt(4, bad("min-idle-time", "XCLAIM")));
            int next = 5;
            while (next < args.count() && isId(args.bytesAt(next))) {
                ids.add(StreamId.parse(args.bytesAt(next++)));
            }
            ArgReader options = new ArgReader(args, next);
            while (options.hasNext()) {
                if (options.take("FORCE")) {
                    isForced = true;
                } else if (options.take("JUSTID")) {
                    isJustId = true;
                } else if (options.take("IDLE", 1)) {
                    millis = options.nextLong(bad("IDLE option", "XCLAIM"));
                    isAbsolute = false;
                } else if (options.take("TIME", 1)) {
                    millis = options.nextLong(bad("TIME option", "XCLAIM"));
                    isAbsolute = true;
                } else if (options.take("RETRYCOUNT", 1)) {
                    deliveryCount = options.nextLong(bad("RETRYCOUNT option", "XCLAIM"));
                } else if (options.take("LASTID", 1)) {
                    lastId = StreamId.parse(options.next());
                } else {
                    throw new CommandException(
                            new Reply.Failure(Errors.quoting("ERR Unrecognized XCLAIM option '", options.next(), "'")));
                }
            }
        }

        private static boolean isId(Bytes word) {
            try {
                var _ = StreamId.parse(word);
                return true;
            } catch (CommandException notAnId) {
                return false;
            }
        }

        /** The delivery time to record, in group time; never in the future. */
        private long deliveryMillis(long nowMillis, long aheadMillis) {
            long date = millis < 0 ? millis : millis + aheadMillis;
            long delivered = isAbsolute ? date : nowMillis - millis;
            return delivered < 0 || delivered > nowMillis ? nowMillis : delivered;
        }

        private boolean isClaimed(byte @Nullable [] pending, long nowMillis) {
            return pending == null ? isForced : PendingEntry.isIdle(pending, idleMin, nowMillis);
        }

        /** Rejects the command if its reply would be too large. An ID that is named twice is returned twice. */
        void checkReply(Keyspace keys, StreamValue stream) {
            if (isJustId) {
                Reply.checkItems(ids.size());
                return;
            }
            ConsumerGroup from = ConsumerGroupCommands.group(stream, key, group);
            long items = 0;
            long bytes = 0;
            for (StreamId id : ids) {
                Optional<StreamEntry> entry =
                        isClaimed(from.find(id), keys.nowMillis()) ? stream.find(id) : Optional.empty();
                if (entry.isPresent()) {
                    List<Bytes> pairs = entry.get().pairs();
                    items += 3L + pairs.size();
                    bytes += pairs.stream().mapToLong(Bytes::length).sum();
                    Reply.checkItems(items);
                    Reply.checkBytes(bytes);
                }
            }
        }

        Reply claim(Keyspace keys, StreamValue stream, long nowMillis) {
            ConsumerGroup from = ConsumerGroupCommands.group(stream, key, group);
            from.lastId = lastId.isAfter(from.lastId) ? lastId : from.lastId;
            Consumer to = from.consumer(consumer, nowMillis);
            to.seenMillis = nowMillis;
            long deliveryMillis = deliveryMillis(nowMillis, keys.aheadMillis());
            List<Reply> claimed = new ArrayList<>();
            for (StreamId id : ids) {
                keys.chargeWork(1);
                byte @Nullable [] pending = from.find(id);
                if (!stream.contains(id)) {
                    var _ = from.removePending(id);
                } else if (isClaimed(pending, nowMillis)) {
                    from.assign(id, to, deliveryMillis, deliveryCount >= 0 ? deliveryCount : deliveryCountOf(pending));
                    to.activeMillis = nowMillis;
                    claimed.add(
                            isJustId
                                    ? id.reply()
                                    : stream.find(id).orElseThrow().reply());
                }
            }
            stream.changed(from);
            return new Reply.Array(claimed);
        }
    }

    /** An entry's new delivery count. This delivery counts unless JUSTID was given. */
    private long deliveryCountOf(byte @Nullable [] pending) {
        if (pending == null) {
            return isJustId ? 1 : 2;
        }
        return isJustId ? PendingEntry.deliveryCount(pending) : PendingEntry.nextDeliveryCount(pending);
    }

    static Mutation autoClaim(Args args) {
        Claims request = new Claims(args);
        long idleMin = Math.max(0, args.longAt(4, bad("min-idle-time", "XAUTOCLAIM")));
        StreamId start = StreamId.rangeStart(args.bytesAt(5));
        ArgReader options = new ArgReader(args, 6);
        long count = 100;
        while (options.hasNext()) {
            if (options.take("COUNT", 1)) {
                count = options.nextLong(BAD_COUNT);
                if (count < 1 || count > COUNT_MAX) {
                    throw new CommandException(BAD_COUNT);
                }
            } else if (options.take("JUSTID")) {
                request.isJustId = true;
            } else {
                throw Errors.syntax();
            }
        }
        long limit = count;
        return (keys, at) -> {
            StreamValue stream = ConsumerGroupCommands.streamOf(keys, request.key, request.group);
            ConsumerGroupCommands.group(stream, request.key, request.group)
                    .reserveIfNew(keys, request.key, request.consumer);
            Reply claimed = request.claimIdle(keys, stream, idleMin, start, limit);
            keys.changed(request.key);
            return claimed;
        };
    }

    private Reply claimIdle(Keyspace keys, StreamValue stream, long idleMin, StreamId start, long limit) {
        long nowMillis = keys.nowMillis();
        ConsumerGroup from = ConsumerGroupCommands.group(stream, key, group);
        Consumer to = from.consumer(consumer, nowMillis);
        to.seenMillis = nowMillis;
        StreamReplyBudget budget = new StreamReplyBudget(keys, false);
        EntryCollector entries = new EntryCollector(0, budget);
        EntryCollector deleted = new EntryCollector(0, budget);
        int rank = from.countBefore(start);
        long left = limit;
        for (long attempts = Math.min(limit * ATTEMPTS_FACTOR, ATTEMPTS_MAX);
                attempts > 0 && left > 0 && rank < from.pending() && !budget.isExhausted();
                attempts--) {
            byte[] pending = from.at(rank);
            StreamId id = PendingEntry.id(pending);
            budget.chargeSeek();
            if (!stream.contains(id)) {
                var _ = from.removePending(id);
                var _ = deleted.add(id);
                left--;
                continue;
            }
            rank++;
            if (PendingEntry.isIdle(pending, idleMin, nowMillis)) {
                from.assign(id, to, nowMillis, deliveryCountOf(pending));
                to.activeMillis = nowMillis;
                var _ = isJustId ? entries.add(id) : entries.add(stream.find(id).orElseThrow());
                left--;
            }
        }
        stream.changed(from);
        StreamId next = rank < from.pending() ? PendingEntry.id(from.at(rank)) : StreamId.ZERO;
        return new Reply.Array(List.of(next.reply(), entries.reply(), deleted.reply()));
    }
}
