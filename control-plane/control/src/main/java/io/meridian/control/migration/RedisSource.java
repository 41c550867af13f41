// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.migration;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.family.dump.ImportBatch;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Replicates from a running Redis with PSYNC: an RDB file, then the stream of later commands, each at a replication
 * offset (replication.c). Not thread-safe.
 */
final class RedisSource implements AutoCloseable {
    /** Redis drops a replica that is silent for a minute, and pings it every ten seconds. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Shorter, because querying the offset blocks the import. */
    private static final Duration INFO_TIMEOUT = Duration.ofSeconds(5);

    private static final long ACK_MILLIS = 1_000;

    private static final List<String> CHANGE_NOTHING = List.of("PING", "SELECT", "REPLCONF", "PUBLISH", "SPUBLISH");

    private static final Pattern FULL = Pattern.compile("\\+FULLRESYNC (\\w+) ([0-9]{1,18})");
    private static final Pattern PARTIAL = Pattern.compile("\\+CONTINUE(?: (\\w+))?");
    private static final Pattern MARKED = Pattern.compile("\\$EOF:(\\w{40})");

    private final NodeClock clock;
    private final boolean mustBeMaster;
    private final ScheduledExecutorService acknowledging = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("import-ack").factory());

    private RedisAddress address;
    private volatile @Nullable RedisLink link;
    private @Nullable RedisLink infoLink;
    // The source's replication id, and the offset of the last byte of the last complete command read.
    private String replicationId = "?";
    private long offset;
    // The offset after the last command that may have changed data.
    private long changeOffset;
    // Null while commands are arriving.
    private @Nullable Long silentSinceNanos;
    private volatile long acknowledged;

    /** Observes a transfer, and may abort it by throwing. */
    @FunctionalInterface
    interface Watcher {
        /** Reports the bytes received; the total is 0 if unknown. */
        void received(long bytes, long total);
    }

    /** @param mustBeMaster whether a replica's offset does not count as the newest */
    RedisSource(RedisAddress address, boolean mustBeMaster, NodeClock clock) {
        this.mustBeMaster = mustBeMaster;
        this.clock = clock;
        this.address = address;
    }

    @Override
    public String toString() {
        return address.toString();
    }

    RedisAddress address() {
        return address;
    }

    /** The offset up to which the stream has been read. */
    long offset() {
        return offset;
    }

    /** Performs a full sync, and writes the source's RDB file to the stream. */
    void copyTo(OutputStream file, Watcher watcher) throws IOException {
        RedisLink fresh = connect(address);
        try {
            fresh.send(RedisLink.args("PSYNC", "?", "-1"));
            String answer = nextLine(fresh, () -> watcher.received(0, 0));
            Matcher full = FULL.matcher(answer);
            if (!full.matches()) {
                throw notReplicated(answer);
            }
            replicationId = full.group(1);
            offset = Long.parseLong(full.group(2));
            changeOffset = offset;
            String length = nextLine(fresh, () -> watcher.received(0, 0));
            Matcher marked = MARKED.matcher(length);
            if (marked.matches()) {
                copyUpTo(Bytes.of(marked.group(1)), fresh, file, watcher);
            } else {
                copy(RedisLink.length(length, '$', Long.MAX_VALUE), fresh, file, watcher);
            }
            file.flush();
        } catch (IOException | RuntimeException failed) {
            fresh.close();
            throw failed;
        }
        link = fresh;
        // Not earlier: after a diskless sync, the source starts streaming at the first acknowledgement.
        var _ = acknowledging.scheduleWithFixedDelay(this::acknowledge, 0, ACK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static RedisLink connect(RedisAddress to) throws IOException {
        RedisLink fresh = RedisLink.open(to, TIMEOUT);
        try {
            var _ = fresh.require("REPLCONF", "capa", "eof", "capa", "psync2");
            // Without this, Valkey sends no hash fields with an expiry. Redis rejects the option, which is harmless.
            var _ = fresh.call(RedisLink.args("REPLCONF", "version", "9.0.0"));
            return fresh;
        } catch (IOException failed) {
            fresh.close();
            throw failed;
        }
    }

    private static IOException notReplicated(String answer) {
        return new RedisLink.RefusedException("PSYNC", Printable.of(Bytes.of(answer.substring(1))));
    }

    /** The next non-empty line; the source sends empty lines as keepalives. */
    private static String nextLine(RedisLink from, Runnable meanwhile) throws IOException {
        String line = from.line();
        while (line.isEmpty()) {
            meanwhile.run();
            line = from.line();
        }
        return line;
    }

    private static void copy(long length, RedisLink from, OutputStream file, Watcher watcher) throws IOException {
        long copied = 0;
        while (copied < length) {
            Bytes some = from.readSome(length - copied);
            file.write(some.array(), some.offset(), some.length());
            copied += some.length();
            watcher.received(copied, length);
        }
    }

    /** Copies a diskless sync up to, but not including, its EOF mark. */
    private static void copyUpTo(Bytes mark, RedisLink from, OutputStream file, Watcher watcher) throws IOException {
        ByteWriter held = new ByteWriter(mark.length());
        long copied = 0;
        while (!held.toBytes().equals(mark)) {
            Bytes some = from.readSome(Long.MAX_VALUE);
            held.raw(some.array(), some.offset(), some.length());
            int sure = Math.max(0, held.length() - mark.length());
            file.write(held.array(), 0, sure);
            byte[] last = held.toBytes().slice(sure, held.length()).toArray();
            held.clear();
            held.raw(last, 0, last.length);
            copied += sure;
            watcher.received(copied, 0);
        }
    }

    /**
     * Reconnects with a partial resync after the last complete command, to the same server or to its successor. Aborts
     * the import if that refuses.
     */
    void resume(RedisAddress to) throws IOException {
        link().close();
        closeInfoLink();
        RedisLink fresh = connect(to);
        try {
            long from = commonOffset(to, fresh.info("replication"));
            fresh.send(RedisLink.args("PSYNC", replicationId, Long.toString(from + 1)));
            String answer = nextLine(fresh, () -> {
                // A partial resync is confirmed immediately. Keepalives mean that the source is preparing a full sync.
                throw cannotResume(to);
            });
            Matcher partial = PARTIAL.matcher(answer);
            if (!partial.matches()) {
                if (FULL.matcher(answer).matches()) {
                    throw cannotResume(to);
                }
                throw notReplicated(answer);
            }
            replicationId = Objects.requireNonNullElse(partial.group(1), replicationId);
            offset = from;
        } catch (IOException | RuntimeException failed) {
            fresh.close();
            throw failed;
        }
        applied(Math.min(acknowledged, offset));
        address = to;
        link = fresh;
        silentSinceNanos = null;
    }

    /**
     * How much of the stream that was read a server has too. A promoted replica lacks what its old master sent later,
     * which is harmless as long as that is only pings and messages.
     */
    private long commonOffset(RedisAddress server, Map<String, String> info) throws IOException {
        if (!replicationId.equals(info.get("master_replid2"))) {
            return offset;
        }
        long promotedAt = RedisLink.number(info.get("second_repl_offset")) - 1;
        if (promotedAt < changeOffset) {
            throw MigrationException.unavailable("a failover of Redis has lost writes that are already imported: "
                    + server + " took over at offset " + promotedAt + ", but " + address + " wrote up to offset "
                    + changeOffset);
        }
        return Math.min(offset, promotedAt);
    }

    private MigrationException cannotResume(RedisAddress server) {
        return MigrationException.unavailable(server + " no longer has its commands after offset " + offset
                + ": it was restarted, or its repl-backlog-size or client-output-buffer-limit is too small");
    }

    private RedisLink link() {
        return Objects.requireNonNull(link, "nothing was copied yet");
    }

    /** Whether unread input is available. */
    boolean hasInput() throws IOException {
        return link().hasInput();
    }

    /**
     * The next command; empty if none starts within the wait.
     *
     * @param bytesMax a longer command, as measured by {@link ImportBatch#bytesOf}, aborts the import
     */
    List<Bytes> next(int bytesMax, int waitMillis) throws IOException {
        RedisLink from = link();
        if (!from.awaitInput(waitMillis)) {
            if (silentSinceNanos == null) {
                silentSinceNanos = clock.nanos();
            } else if (clock.nanos() - silentSinceNanos > TIMEOUT.toNanos()) {
                throw new SocketTimeoutException("it has sent nothing for " + TIMEOUT.toSeconds() + " s");
            }
            return List.of();
        }
        silentSinceNanos = null;
        long begin = from.position();
        String first = from.line();
        List<Bytes> args = new ArrayList<>();
        long count = first.isEmpty() ? 0 : RedisLink.length(first, '*', Integer.MAX_VALUE);
        long bytes = ImportBatch.bytesOf(args);
        for (int i = 0; i < count; i++) {
            long length = RedisLink.length(from.line(), '$', Integer.MAX_VALUE);
            bytes += ImportBatch.bytesOfArg(length);
            if (bytes > bytesMax || i == ImportBatch.ARGS_MAX) {
                throw MigrationException.ofData(address + " ran " + Printable.line(args) + " with more than " + bytesMax
                        + " bytes or " + ImportBatch.ARGS_MAX + " arguments, which exceeds the limit for a command");
            }
            args.add(from.string((int) length));
        }
        offset += from.position() - begin;
        if (!args.isEmpty() && CHANGE_NOTHING.stream().noneMatch(args.getFirst()::isWord)) {
            changeOffset = offset;
        }
        return args;
    }

    /** Records the applied offset, which is acknowledged to the source within a second. */
    void applied(long upTo) {
        acknowledged = upTo;
    }

    /** Acknowledges the applied offset, which the source's WAIT relies on. Thread-safe. */
    void acknowledge() {
        RedisLink to = link();
        try {
            to.send(RedisLink.args("REPLCONF", "ACK", Long.toString(acknowledged)));
        } catch (IOException _) {
            // The reading thread finds the connection closed and reconnects.
            to.close();
        }
    }

    /** Queries the source's current replication offset. */
    long newestOffset() throws IOException {
        try {
            if (infoLink == null) {
                infoLink = RedisLink.open(address, INFO_TIMEOUT);
            }
            Map<String, String> info = infoLink.info("replication");
            if (!replicationId.equals(info.get("master_replid"))) {
                throw new IOException("its INFO does not show the replication id that is being followed");
            }
            if (mustBeMaster && !"master".equals(info.get("role"))) {
                throw new IOException(address + " has become a replica");
            }
            return RedisLink.number(info.get("master_repl_offset"));
        } catch (IOException failed) {
            closeInfoLink();
            throw failed;
        }
    }

    /** The same over a new connection, because the previous one may have been closed in the meantime. */
    long newestOffsetAfterReconnect() throws IOException {
        closeInfoLink();
        return newestOffset();
    }

    /** Whether the server is a node of a Redis Cluster. */
    boolean isInCluster() throws IOException {
        try (RedisLink asked = RedisLink.open(address, INFO_TIMEOUT)) {
            return "1".equals(asked.info("cluster").get("cluster_enabled"));
        }
    }

    private void closeInfoLink() {
        if (infoLink != null) {
            infoLink.close();
            infoLink = null;
        }
    }

    @Override
    public void close() {
        acknowledging.shutdownNow();
        closeInfoLink();
        RedisLink open = link;
        if (open != null) {
            open.close();
        }
    }
}
