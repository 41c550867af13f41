// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.topic;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.option.ArgReader;
import io.meridian.engine.segment.BatchBuilder;
import io.meridian.engine.topic.GroupTopics;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.model.CommandPolicy;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.engine.topic.redis.AddRecord;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** TOPIC.ADD, with which a write and its event commit together. */
final class AddCommand implements Command.Essential {
    /** The approximate heap bytes of a batch that waits for the end of its entry, excluding its content. */
    private static final int BATCH_BYTES = 384;

    private final AddRecord record;
    private final CommandPolicy policy;

    /** Parses {@code TOPIC.ADD topic value [option ...]}. */
    AddCommand(Args args) {
        String topic = TopicClientCommands.topicAt(args, 1);
        Bytes value = args.bytesAt(2);
        Bytes key = null;
        OptionalInt partition = OptionalInt.empty();
        OptionalLong timestamp = OptionalLong.empty();
        List<BatchBuilder.Header> headers = new ArrayList<>();
        boolean isTombstone = false;
        ArgReader options = new ArgReader(args, 3);
        while (options.hasNext()) {
            if (options.take("KEY", 1)) {
                key = options.next();
            } else if (options.take("PARTITION", 1)) {
                partition = OptionalInt.of((int) nextUpTo(options, Integer.MAX_VALUE));
            } else if (options.take("TIMESTAMP", 1)) {
                timestamp = OptionalLong.of(nextUpTo(options, Long.MAX_VALUE));
            } else if (options.take("HEADER", 2)) {
                headers.add(new BatchBuilder.Header(options.next(), options.next()));
            } else if (options.take("TOMBSTONE")) {
                isTombstone = true;
            } else {
                throw Errors.syntax();
            }
        }
        if (isTombstone && (key == null || !value.isEmpty())) {
            throw new CommandException("ERR TOMBSTONE needs a KEY and an empty value");
        }
        this.record = new AddRecord(topic, partition, timestamp, key, isTombstone ? null : value, headers);
        this.policy = CommandPolicy.of(args.attached());
    }

    private static long nextUpTo(ArgReader options, long max) {
        long number = options.nextLong();
        if (number < 0 || number > max) {
            throw new CommandException(Errors.NOT_AN_INTEGER);
        }
        return number;
    }

    @Override
    public Reply on(Keyspace keys, EntryContext at) {
        // The batch stays in memory until the entry ends, and a script may add many.
        keys.reserveForReply(BATCH_BYTES + record.contentBytes());
        return apply(keys, policy.limits());
    }

    @Override
    public Runnable rehearse(Keyspace keys) {
        TopicState state = TopicCommands.stateOf(keys, policy.limits());
        // Only TopicState.apply has the batch written to its segment.
        var _ = TopicClientCommands.withRedisErrors(() -> state.atomically(() -> append(keys, state)));
        return state.tables()::rollBack;
    }

    @Override
    public Command.Mutation rehearsed() {
        return (keys, _) -> {
            int neededPartitions =
                    keys.part(GroupTopics.class).totals(keys.database()).partitions() + policy.createdPartitions();
            return apply(keys, new TopicLimits(Math.max(policy.limits().partitions(), neededPartitions), 0));
        };
    }

    private Reply apply(Keyspace keys, TopicLimits limits) {
        AddRecord.Stored stored = TopicClientCommands.withRedisErrors(
                () -> TopicCommands.stateOf(keys, limits).apply(state -> append(keys, state)));
        return new Reply.Array(List.of(Reply.Int.of(stored.partition()), Reply.Int.of(stored.offset())));
    }

    private AddRecord.Stored append(Keyspace keys, TopicState state) {
        keys.chargeWork(record.headers().size() + record.contentBytes() / Value.BYTES_PER_WORK_UNIT);
        return record.appendTo(state, policy, keys.draw(0));
    }
}
