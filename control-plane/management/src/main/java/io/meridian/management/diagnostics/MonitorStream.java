// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.diagnostics;

import io.meridian.management.json.Json;
import io.meridian.router.diagnostics.MergedMonitor;
import io.meridian.router.diagnostics.MergedMonitor.Batch;
import io.meridian.time.NodeClock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a monitor's batches into server-sent events, on a thread of its own. It keeps polling while its client is slow,
 * so that it can tell how many commands the client missed.
 */
final class MonitorStream {
    private static final Logger LOG = LoggerFactory.getLogger(MonitorStream.class);

    private static final String STOPPING = "the node is stopping";
    private static final long KEEPALIVE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final NodeClock clock;
    private final MergedMonitor monitor;
    private final BooleanSupplier isPermitted;
    private final BooleanSupplier isStopping;
    private final EventOutbox outbox = new EventOutbox();

    /** The data of one event; {@code dropped} counts the commands that were lost since the previous one. */
    record Event(List<Command> commands, long dropped, List<String> nodes, List<String> missingNodes) {}

    /** One command; its arguments are in base64. */
    record Command(String node, long timeMicros, int db, String address, List<String> arguments) {
        static Command of(MergedMonitor.Line line) {
            return new Command(
                    line.node(),
                    line.command().getEpochMicros(),
                    line.command().getNumber(),
                    line.command().getAddress(),
                    Base64Text.of(line.command().getArgsList()));
        }
    }

    private MonitorStream(
            MergedMonitor monitor, BooleanSupplier isPermitted, BooleanSupplier isStopping, NodeClock clock) {
        this.clock = clock;
        this.monitor = monitor;
        this.isPermitted = isPermitted;
        this.isStopping = isStopping;
    }

    /** Streams until the body is closed, the permission ends or the node stops, and then closes the monitor. */
    static EventOutbox start(
            MergedMonitor monitor, BooleanSupplier isPermitted, BooleanSupplier isStopping, NodeClock clock) {
        MonitorStream stream = new MonitorStream(monitor, isPermitted, isStopping, clock);
        Thread.ofVirtual().name("monitor").start(stream::run);
        return stream.outbox;
    }

    private void run() {
        try (monitor) {
            relay();
        } catch (InterruptedException _) {
            end(STOPPING);
        } catch (RuntimeException failure) {
            LOG.error("a monitor failed", failure);
            end("internal error");
        }
    }

    private void relay() throws InterruptedException {
        Batch sent = new Batch(List.of(), 0, List.of(), List.of());
        long sentNanos = clock.nanos();
        long dropped = 0;
        while (!outbox.isEnded()) {
            Batch batch = monitor.next();
            if (isStopping.getAsBoolean()) {
                end(STOPPING);
                return;
            }
            if (!isPermitted.getAsBoolean()) {
                end("access has ended: the credential was revoked, its user may no longer run MONITOR, or the database"
                        + " was deleted");
                return;
            }
            dropped += batch.dropped();
            boolean hasNews = !batch.lines().isEmpty()
                    || dropped > 0
                    || !batch.nodes().equals(sent.nodes())
                    || !batch.missingNodes().equals(sent.missingNodes());
            if (!hasNews && clock.nanos() - sentNanos < KEEPALIVE_NANOS) {
                continue;
            }
            List<Command> commands = batch.lines().stream().map(Command::of).toList();
            if (outbox.offer(encode("data: ", new Event(commands, dropped, batch.nodes(), batch.missingNodes())))) {
                sent = batch;
                sentNanos = clock.nanos();
                dropped = 0;
            } else {
                dropped += commands.size();
            }
        }
    }

    private void end(String reason) {
        outbox.end(encode("event: error\ndata: ", Map.of("error", reason)));
    }

    private static byte[] encode(String prefix, Object data) {
        byte[] head = prefix.getBytes(StandardCharsets.US_ASCII);
        byte[] json = Json.write(data);
        return ByteBuffer.allocate(head.length + json.length + 2)
                .put(head)
                .put(json)
                .put((byte) '\n')
                .put((byte) '\n')
                .array();
    }
}
