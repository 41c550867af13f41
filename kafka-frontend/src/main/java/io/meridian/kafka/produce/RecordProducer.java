// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.produce;

import io.meridian.control.common.GroupCalls;
import io.meridian.engine.CommandException;
import io.meridian.engine.topic.Append;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.instance.AppendAll;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.kafka.admin.TopicAdmin;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.api.TopicSession.Confirmed;
import io.meridian.kafka.cluster.TopicLookup;
import io.meridian.router.Router;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * Produces single records for APIs other than Kafka's. A node must have only one, because it numbers the slots of
 * {@link AppendAll.Id}. Thread-safe; blocks.
 */
public final class RecordProducer {
    /** How long a write whose outcome is unknown is repeated. */
    private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private static final long RETRY_PAUSE_MILLIS = 200;

    private final Router router;

    /** The slots in use, by database. Guarded by the monitor. */
    private final Map<Integer, BitSet> slots = new HashMap<>();

    public RecordProducer(Router router) {
        this.router = router;
    }

    /**
     * Appends all records or none, after checking the user's rights and creating topics automatically. It throws what
     * {@link KafkaErrors} translates. Only REQUEST_TIMED_OUT leaves open whether they were appended.
     *
     * @param mayWait whether the client still waits for the outcome
     */
    public List<Produced> produce(TopicAdmin admin, List<NewRecord> records, BooleanSupplier mayWait) {
        int database = admin.session().access().databaseId();
        int slot = acquireSlot(database);
        try {
            long nonce = ThreadLocalRandom.current().nextLong();
            return produce(admin, records, new AppendAll.Id(router.self(), slot, nonce), mayWait);
        } finally {
            releaseSlot(database, slot);
        }
    }

    /** The same with an id that the client can repeat. It must not name a node. */
    public List<Produced> produce(TopicAdmin admin, List<NewRecord> records, AppendAll.Id id, BooleanSupplier mayWait) {
        if (records.isEmpty()) {
            return List.of();
        }
        Map<String, Topic> topics = topicsOf(
                admin, records.stream().map(NewRecord::topic).distinct().toList());
        RecordBatches batches =
                new RecordBatches(TimeUnit.MICROSECONDS.toMillis(router.host().epochMicros()));
        records.forEach(record -> batches.add(Objects.requireNonNull(topics.get(record.topic())), record));
        return batches.producedBy(appendUntilKnown(admin.session(), new AppendAll(id, batches.build()), mayWait));
    }

    private Map<String, Topic> topicsOf(TopicAdmin admin, List<String> names) {
        for (String name : names) {
            if (!Topic.isValidName(name)) {
                throw Topic.invalidName();
            }
            if (!admin.session().rights().mayProduce(name)) {
                throw Errors.TOPIC_AUTHORIZATION_FAILED.exception("the user may not produce to topic " + name);
            }
        }
        Confirmed<ReadTopics.Result> found = new TopicLookup(admin.session())
                .find(names.stream().map(Topic.Ref::of).toList());
        Map<String, Topic> topics = new HashMap<>();
        found.result().topics().forEach(topic -> topics.put(topic.name(), topic));
        for (String name : names) {
            topics.computeIfAbsent(name, _ -> {
                found.confirmationError().ifPresent(error -> {
                    throw error.exception();
                });
                if (!admin.mayCreateAutomatically(name)) {
                    throw Topic.Ref.of(name).unknown();
                }
                return admin.createAutomatically(name).join();
            });
        }
        return topics;
    }

    /** Retries after an unknown outcome until the engine accepts or rejects the append. */
    private static List<Append.Result> appendUntilKnown(
            TopicSession session, AppendAll append, BooleanSupplier mayWait) {
        long deadlineNanos = session.clock().nanos() + RETRY_NANOS_MAX;
        boolean mayBeApplied = false;
        while (true) {
            try {
                return session.write(append);
            } catch (CommandException failed) {
                mayBeApplied |= KafkaErrors.of(failed).error() == Errors.REQUEST_TIMED_OUT;
                if (!mayBeApplied || TopicError.Refusal.of(failed.reply()).isPresent()) {
                    throw failed;
                }
            }
            if (!mayWait.getAsBoolean() || session.clock().nanos() - deadlineNanos >= 0) {
                throw Errors.REQUEST_TIMED_OUT.exception(
                        "the outcome is unknown: either all records were appended or none");
            }
            GroupCalls.pause(RETRY_PAUSE_MILLIS, session.clock());
        }
    }

    private synchronized int acquireSlot(int database) {
        BitSet used = slots.computeIfAbsent(database, _ -> new BitSet());
        int slot = used.nextClearBit(0);
        used.set(slot);
        return slot;
    }

    private synchronized void releaseSlot(int database, int slot) {
        slots.computeIfPresent(database, (_, used) -> {
            used.clear(slot);
            return used.isEmpty() ? null : used;
        });
    }
}
