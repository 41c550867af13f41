// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.survival;

import io.meridian.bench.client.RespClient;
import io.meridian.bench.client.Target;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** Background clients that write a new key each time, and record the acknowledged ones. */
final class RecordedWrites implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long PAUSE_MILLIS = 20;

    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final List<Thread> clients;

    /** Starts one client for each target. */
    RecordedWrites(List<Target> targets) {
        // Interrupting a virtual thread also ends its wait for a reply.
        clients = targets.stream()
                .map(target -> Thread.startVirtualThread(() -> write(target)))
                .toList();
    }

    private void write(Target target) {
        try (RespClient client = RespClient.open(target, TIMEOUT)) {
            while (true) {
                String key = "recorded:" + target.port() + ":" + System.nanoTime();
                client.call("SET", key, "x");
                acknowledged.add(key);
                Thread.sleep(PAUSE_MILLIS); // paces the load
            }
        } catch (IOException | InterruptedException _) {
            // The fault has reached this client, or the trial is over.
        }
    }

    void await(int writes) throws InterruptedException {
        Await.retry(writes + " acknowledged writes", TIMEOUT, () -> acknowledged.size() >= writes);
    }

    /** How many of the writes acknowledged so far a reader does not find. */
    double missingAt(Target reader) throws IOException {
        String[] exists =
                Stream.concat(Stream.of("EXISTS"), acknowledged.stream()).toArray(String[]::new);
        try (RespClient client = RespClient.open(reader, TIMEOUT)) {
            return exists.length - 1 - Integer.parseInt(client.call(exists).orElseThrow());
        }
    }

    @Override
    public void close() {
        clients.forEach(Thread::interrupt);
    }
}
