// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import static io.meridian.kafka.differential.JsonBatches.NOW;
import static io.meridian.kafka.differential.Requests.EARLIEST;
import static io.meridian.kafka.differential.Requests.LATEST;
import static io.meridian.kafka.differential.Requests.MAX_TIMESTAMP;
import static io.meridian.kafka.differential.Requests.READ_UNCOMMITTED;
import static io.meridian.kafka.differential.Requests.commit;
import static io.meridian.kafka.differential.Requests.createTopic;
import static io.meridian.kafka.differential.Requests.deleteRecords;
import static io.meridian.kafka.differential.Requests.fetch;
import static io.meridian.kafka.differential.Requests.fetchOffsets;
import static io.meridian.kafka.differential.Requests.listOffset;
import static io.meridian.kafka.differential.Requests.produce;

import io.meridian.kafka.differential.Requests.TestTopic;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A random mix of producers, transactions, consumers and deletions. It avoids the {@link Intended} differences, so
 * transactions and deletions have topics of their own.
 */
final class RandomRequests {
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4");
    private static final int TIME_SPAN_MILLIS = 1_000;

    private final Brokers both;
    private final Random random;
    private final TestTopic plain;
    private final TestTopic trimmed;
    private final TestTopic transactional;
    private final List<Transactor> transactors;

    /** The transactional ids that have an open transaction. */
    private final Set<String> open = new HashSet<>();

    /** The next sequence, by producer and partition. */
    private final Map<String, Integer> sequences = new HashMap<>();

    RandomRequests(Brokers both, Random random) {
        this.both = both;
        this.random = random;
        this.plain = createTopic(both, "~plain");
        this.trimmed = createTopic(both, "~trimmed");
        this.transactional = createTopic(both, "~transactional");
        this.transactors =
                Stream.of("~x", "~y", "~z").map(id -> Transactor.init(both, id)).toList();
    }

    /** Sends a few requests about one partition. */
    void step() {
        int partition = random.nextInt(2);
        TestTopic any = pick(List.of(plain, trimmed, transactional));
        switch (random.nextInt(12)) {
            case 0, 1 -> produce(both, any, partition, "{%s}".formatted(contents(1 + random.nextInt(4))));
            case 2, 3 -> both.allowing(Intended.NO_APPEND_TIME_FOR_DUPLICATE, () -> produceIdempotently(partition));
            case 4, 5 -> transact(pick(transactors), partition);
            case 6, 7 -> fetch(both, any, partition, offsetIn(any, partition), random.nextInt(2));
            case 8 ->
                fetch(
                        both,
                        "maxBytes: " + random.nextInt(2_000),
                        plain,
                        "{partition: %d, fetchOffset: %d, partitionMaxBytes: %d}"
                                .formatted(partition, offsetIn(plain, partition), random.nextInt(2_000)));
            case 9 -> {
                listOffset(both, plain, partition, pick(List.of(MAX_TIMESTAMP, time(), time())), random.nextInt(2));
                listOffset(both, any, partition, pick(List.of(EARLIEST, LATEST)), random.nextInt(2));
            }
            case 10 -> deleteRecords(both, trimmed, partition, offsetIn(trimmed, partition) / 2);
            default -> {
                commit(both, "groupId: '~g'", plain, random.nextInt(3), random.nextInt(100));
                fetchOffsets(both, "~g", any, random.nextBoolean());
            }
        }
    }

    /** A producer's first batch is in order; later ones may be duplicates, overlap or leave a gap. */
    private void produceIdempotently(int partition) {
        int producer = 5_000_000 + random.nextInt(3);
        String key = producer + "/" + partition;
        int next = sequences.getOrDefault(key, 0);
        int sequence = next == 0 || random.nextBoolean() ? next : Math.max(0, next + random.nextInt(-12, 3));
        int count = 1 + random.nextInt(2);
        produce(
                both,
                plain,
                partition,
                "{producerId: %d, sequence: %d, %s}".formatted(producer, sequence, contents(count)));
        if (sequence == next) {
            sequences.put(key, next + count);
        }
    }

    private void transact(Transactor producer, int partition) {
        if (open.contains(producer.transactionalId()) && random.nextInt(3) == 0) {
            producer.end(random.nextBoolean());
            open.remove(producer.transactionalId());
            return;
        }
        open.add(producer.transactionalId());
        producer.addPartitions(transactional, "[" + partition + "]");
        int sent = sequences.merge(producer.transactionalId() + "/" + partition, 1, Integer::sum);
        producer.produce(transactional, partition, sent - 1);
        // Only one producer commits offsets, because the brokers resolve competing commits differently.
        if (producer.equals(transactors.getFirst())) {
            producer.addOffsets();
            producer.commitOffset(transactional, partition, sent);
        }
    }

    private String contents(int count) {
        return "codec: '%s', valueBytes: %d, keyless: %b, timestamps: %s"
                .formatted(
                        pick(CODECS),
                        random.nextInt(200),
                        random.nextBoolean(),
                        Stream.generate(this::time).limit(count).toList());
    }

    private long time() {
        return NOW + random.nextInt(TIME_SPAN_MILLIS);
    }

    /** An offset up to just beyond a partition's end. */
    private long offsetIn(TestTopic topic, int partition) {
        return random.nextLong(2
                + listOffset(both, topic, partition, LATEST, READ_UNCOMMITTED)
                        .at("/topics/0/partitions/0/offset")
                        .asLong());
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
