// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.Bytes;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.queue.Publish;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Origin;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.Target;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Prints the heap bytes per delayed message, and the time to load them from a snapshot. This is a program, not a test.
 *
 * <p>Run it like {@link MemoryPerKey}, with the number of messages as its argument.
 */
public final class MemoryPerMessage {
    private static final int BODY_BYTES = 100;
    private static final int BATCH = 100;

    private MemoryPerMessage() {}

    public static void main(String[] args) throws IOException {
        int messages = args.length > 0 ? Integer.parseInt(args[0]) : 1_000_000;
        // Warm-up: loads the classes.
        var _ = filled(BATCH);
        long before = MemoryPerKey.usedBytes();
        GroupState state = filled(messages);
        long used = MemoryPerKey.usedBytes() - before;
        System.out.printf(
                "%,d messages in %,d rows: %d bytes each beyond the body, accounted as %d%n",
                messages, state.size(), used / messages - BODY_BYTES, state.memoryBytes() / messages - BODY_BYTES);
        byte[] snapshot = SnapshotTest.save(state).toArray();
        long startNanos = System.nanoTime();
        GroupState loaded = SnapshotReader.read(new ByteArrayInputStream(snapshot), AllCommands.TABLE, Runnable::run);
        System.out.printf(
                "a snapshot of %,d bytes and %,d rows loads in %,d ms on one thread%n",
                snapshot.length, loaded.size(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    }

    /** A database with delayed messages that have an ordinary URL, content type and caller. */
    static GroupState filled(int messages) {
        TestQueue queue = new TestQueue();
        Target target = Target.of("https://shop.example.com/api/jobs/send-reminder")
                .withHeaders(List.of(new Header("Content-Type", "application/json")));
        MessageSpec spec =
                MessageSpec.of(target, Bytes.of("x".repeat(BODY_BYTES))).withOrigin(Origin.ofCaller("203.0.113.117"));
        for (int first = 0; first < messages; first += BATCH) {
            queue.run(new Publish(IntStream.range(first, first + BATCH)
                    .mapToObj(i -> new Publication(
                            spec,
                            TimeUnit.HOURS.toMillis(1) + i * 7_919L % TimeUnit.DAYS.toMillis(1),
                            0,
                            Optional.empty()))
                    .toList()));
            queue.redis.pass(1);
        }
        return queue.redis.state();
    }
}
