// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.stream;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.family.stream.PartitionRead;
import io.meridian.engine.topic.model.PartitionKey;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.session.CommandChannel;
import io.meridian.kafka.session.RoutedTopicSession;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.Access;
import io.meridian.router.common.PartitionReader;
import io.meridian.router.common.ReplySink;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Answers stream commands on partitions, each on a virtual thread. Thread-safe. */
public final class PartitionStreams implements PartitionReader {
    /** Databases are spread over this many lanes, so that a busy one delays few others. */
    private static final int LANES = 8;

    /** With the lanes, this bounds the memory of all replies that are being built. */
    private static final int READS_PER_LANE = 2;

    private static final Reply.Failure BUSY = FailureKind.BUSY.failure("too many partitions are being read; try again");

    private final KafkaNode node;
    private final List<Semaphore> lanes = Stream.generate(() -> new Semaphore(READS_PER_LANE, true))
            .limit(LANES)
            .toList();

    public PartitionStreams(KafkaNode node) {
        this.node = node;
    }

    @Override
    public CompletableFuture<Reply> read(Args line, Access access, Queries queries) {
        RoutedTopicSession session = new RoutedTopicSession(node, new Channel(access, queries));
        session.markCounted();
        return CompletableFuture.supplyAsync(() -> answer(line, session), Thread::startVirtualThread)
                .exceptionally(PartitionStreams::errorOf);
    }

    private Reply answer(Args line, TopicSession session) {
        PartitionRead read = PartitionRead.of(line);
        for (PartitionKey partition : read.partitions()) {
            if (!session.rights().mayConsume(partition.topic())) {
                return new Reply.Failure("NOPERM User " + session.access().user()
                        + " has no permissions to access the 'topic:" + partition.topic() + "' key");
            }
        }
        long timeoutMillis = node.router().requestTimeoutMillis();
        Semaphore lane = lanes.get(Math.floorMod(session.access().databaseId(), LANES));
        try {
            if (!lane.tryAcquire(timeoutMillis, TimeUnit.MILLISECONDS)) {
                return BUSY;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return BUSY;
        }
        try {
            StreamReplies replies = new StreamReplies(new CommittedRecords(session, timeoutMillis));
            Reply reply = replies.to(read);
            replies.countConsumed(session);
            return reply;
        } finally {
            lane.release();
        }
    }

    private static Reply errorOf(Throwable wrapped) {
        Throwable failure = Objects.requireNonNullElse(wrapped.getCause(), wrapped);
        if (failure instanceof CommandException refused) {
            return refused.reply();
        }
        return KafkaErrors.isExpected(failure) ? CommittedRecords.UNAVAILABLE : Reply.Failure.internalError(failure);
    }

    private record Channel(Access access, Queries queries) implements CommandChannel {
        @Override
        public void execute(Args line, Consistency level, ReplySink sink) {
            var _ = queries.read(line, level.isLinearizable()).thenAccept(sink::reply);
        }
    }
}
