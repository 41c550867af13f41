// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.stream;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.Use;
import io.meridian.engine.family.stream.PartitionRead;
import io.meridian.engine.topic.model.PartitionKey;
import io.meridian.kafka.api.DatabasePermits;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.fetch.MemoryReservation;
import io.meridian.kafka.session.CommandChannel;
import io.meridian.kafka.session.RoutedTopicSession;
import io.meridian.metadata.Consistency;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.Access;
import io.meridian.router.common.PartitionReader;
import io.meridian.router.common.ReplySink;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Answers stream commands on partitions, each on a virtual thread. Thread-safe. */
public final class PartitionStreams implements PartitionReader {
    /**
     * Limit (feeds): Stream reads of partitions that run at once | {READS_PER_DATABASE} per database | They wait for
     * the request timeout, and then get {@code BUSY}
     */
    private static final int READS_PER_DATABASE = 4;

    private static final long MEMORY_WAIT_MILLIS = 2_000;

    /**
     * Limit (feeds): Records that stream reads of partitions hold | 1/{KafkaParts.BUDGET_HEAP_DIVISOR} of the heap, at
     * least {BUDGET_BYTES_MIN}. Once less than a quarter is free, a created database gets 1/{SharedBudget.SHARES} | A
     * read waits for {MEMORY_WAIT_MILLIS}, and then gets {@code BUSY}
     *
     * <p>With less, a single read of the largest range could wait for the memory that it holds itself.
     */
    private static final long BUDGET_BYTES_MIN = 4 * StreamReplies.RANGE_BYTES_MAX;

    private final KafkaNode node;
    private final SharedBudget budget;
    private final DatabasePermits permits = new DatabasePermits(READS_PER_DATABASE);

    /** @param budgetBytes the memory for all replies that are being built */
    public PartitionStreams(KafkaNode node, long budgetBytes) {
        this.node = node;
        this.budget = new SharedBudget(node.router().budget(), Use.REPLIES, Math.max(budgetBytes, BUDGET_BYTES_MIN));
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
        return permits.tryRun(session.access().databaseId(), timeoutMillis, () -> replyTo(read, session, timeoutMillis))
                .orElse(CommittedRecords.BUSY);
    }

    private Reply replyTo(PartitionRead read, TopicSession session, long timeoutMillis) {
        int database = session.access().databaseId();
        try (MemoryReservation memory = new MemoryReservation(budget, database, MEMORY_WAIT_MILLIS, session.clock())) {
            StreamReplies replies = new StreamReplies(new CommittedRecords(session, memory, timeoutMillis));
            Reply reply = replies.to(read);
            replies.countConsumed(session);
            return reply;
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
