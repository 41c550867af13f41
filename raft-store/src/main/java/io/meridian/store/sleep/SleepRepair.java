// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import com.google.protobuf.ByteString;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.proto.SleepFileChunk;
import io.meridian.proto.SleepFileRequest;
import io.meridian.store.common.Callbacks;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a damaged or missing file of a sleeping database with a peer's copy, and sends copies to peers. Thread-safe.
 *
 * <p>A file is named after its content, so any replica that has the same keys, asleep or not, can supply it.
 */
public final class SleepRepair {
    private static final Logger LOG = LoggerFactory.getLogger(SleepRepair.class);

    /** After a failed repair, commands fail at once for this long. */
    private static final long GIVEN_UP_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** How long an entry that needs the file waits for peers, which may be starting too. */
    private static final long ENTRY_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final NodeClock clock;
    private final String group;
    private final ReplicaFolder replicaFolder;
    private final ReplicaSleep sleep;
    private final SleepScheduler node;
    private final SleepFileSource peers;
    private final Map<Integer, Damage> damaged = new ConcurrentHashMap<>();
    private final AtomicBoolean isRepairing = new AtomicBoolean();

    /** @param triedNanos when a repair last failed */
    private record Damage(SleepingKeys stub, String problem, long triedNanos) {}

    SleepRepair(
            String group, ReplicaFolder replicaFolder, ReplicaSleep sleep, SleepScheduler node, SleepFileSource peers) {
        this.clock = node.clock;
        this.group = group;
        this.replicaFolder = replicaFolder;
        this.sleep = sleep;
        this.node = node;
        this.peers = peers;
    }

    public int damagedCount() {
        return damaged.size();
    }

    /** What is wrong with a sleeping database's file, as far as is known. Never blocks. */
    public Optional<String> problemOf(int database) {
        return Optional.ofNullable(damaged.get(database))
                .filter(damage -> damage.stub.equals(sleep.stubOf(database)))
                .map(Damage::problem);
    }

    /** Records that a file is unusable, so that it is replaced in the background. */
    public void report(SleepingKeys stub, String problem) {
        Damage known = damaged.get(stub.database());
        if (known == null || !known.stub.equals(stub)) {
            record(stub, problem, clock.nanos() - RETRY_NANOS);
        }
    }

    private void record(SleepingKeys stub, String problem, long triedNanos) {
        Damage before = damaged.put(stub.database(), new Damage(stub, problem, triedNanos));
        if (before == null || !before.stub.equals(stub)) {
            LOG.error(
                    "group {}: {} of sleeping database {} is unusable: {}. This node will keep asking its peers for a copy",
                    group,
                    sleep.folder().pathOf(stub.fileName()),
                    stub.database(),
                    problem);
        }
    }

    /** Records that a file is unusable and was not replaced, and returns the exception to throw. */
    WakeException giveUp(SleepingKeys stub, String problem) {
        if (stub.equals(sleep.stubOf(stub.database()))) {
            record(stub, problem, clock.nanos());
        }
        return failure(stub, problem);
    }

    private WakeException failure(SleepingKeys stub, String problem) {
        return new WakeException(FailureKind.MISCONF.failure("the database is asleep, and node " + node.self
                + " cannot use its file " + stub.fileName() + ": " + problem + ", and no other node has sent a copy"));
    }

    /** Throws {@link WakeException} if a repair of this file has just failed. */
    void requireNotGivenUp(SleepingKeys stub) {
        Damage known = damaged.get(stub.database());
        if (known != null && known.stub.equals(stub) && clock.nanos() - known.triedNanos < GIVEN_UP_NANOS) {
            throw failure(stub, known.problem);
        }
    }

    /** Waits until a repair that an entry needs may be tried again; returns false if there is no point in that. */
    boolean awaitRetry(int database, long startedNanos) {
        long sinceNanos = clock.nanos();
        if (peers.nodes().isEmpty() || problemOf(database).isEmpty() || sinceNanos - startedNanos > ENTRY_NANOS) {
            return false;
        }
        while (!sleep.isStopped() && clock.nanos() - sinceNanos < GIVEN_UP_NANOS) {
            clock.park(PAUSE_NANOS);
        }
        return !sleep.isStopped();
    }

    /** Retries the repairs that are due, in the background. */
    void tick() {
        if (damaged.isEmpty() || sleep.folder().isHeld()) {
            // A snapshot that is being loaded reports its missing files before its stubs are in place.
            return;
        }
        damaged.values().removeIf(damage -> !damage.stub.equals(sleep.stubOf(damage.stub.database())));
        List<Damage> due = damaged.values().stream()
                .filter(damage -> clock.nanos() - damage.triedNanos >= RETRY_NANOS)
                .toList();
        if (!due.isEmpty() && isRepairing.compareAndSet(false, true)) {
            node.repairer.execute(() -> {
                Callbacks.run(() -> due.forEach(damage -> {
                    var _ = checkAndRepair(damage.stub);
                }));
                isRepairing.set(false);
            });
        }
    }

    /**
     * Reads all files of sleeping databases and replaces unusable ones, without waking any database. Blocks meanwhile.
     *
     * @return a description of each file that stays unusable
     */
    public List<String> checkAll() {
        List<String> problems = new ArrayList<>();
        for (SleepingKeys stub : sleep.sleepers()) {
            checkAndRepair(stub)
                    .ifPresent(problem ->
                            problems.add("the file of sleeping database " + stub.database() + ": " + problem));
        }
        return problems;
    }

    private Optional<String> checkAndRepair(SleepingKeys stub) {
        try (var _ = sleep.folder().hold(stub.database())) {
            if (sleep.isStopped() || !stub.equals(sleep.stubOf(stub.database()))) {
                return Optional.empty();
            }
            Optional<String> problem = sleep.folder().problemWith(stub);
            if (problem.isPresent() && !tryReplace(stub, problem.get())) {
                return problem;
            }
            damaged.computeIfPresent(stub.database(), (_, damage) -> damage.stub.equals(stub) ? null : damage);
            return Optional.empty();
        }
    }

    /** Like {@link #replace}; returns whether the file is intact now. */
    public boolean tryReplace(SleepingKeys stub, String problem) {
        try {
            replace(stub, problem);
            return true;
        } catch (WakeException _) {
            return false;
        }
    }

    /** Replaces an unusable file, here and in the newest snapshot; throws {@link WakeException} if no copy is found. */
    void replace(SleepingKeys stub, String problem) {
        SleepFolder folder = sleep.folder();
        try (var _ = folder.hold(stub.database())) {
            Path inSnapshot = inNewestSnapshot(stub);
            String source = "its snapshot";
            if (SleepFolder.problemWith(inSnapshot, stub).isEmpty()) {
                folder.adopt(stub, inSnapshot);
            } else {
                source = "node " + fetch(stub).orElseThrow(() -> giveUp(stub, problem));
                if (Files.exists(inSnapshot)) {
                    folder.replaceWithLink(stub, inSnapshot, folder.pathOf(stub.fileName()));
                }
            }
            // In case the database has changed or gone meanwhile.
            folder.release(stub, false);
            damaged.remove(stub.database());
            node.repairs.increment();
            LOG.warn(
                    "group {}: {} was replaced with a copy from {}, because {}",
                    group,
                    folder.pathOf(stub.fileName()),
                    source,
                    problem);
        } catch (IOException failed) {
            LOG.warn("group {}: a copy of {} cannot be stored: {}", group, stub.fileName(), failed.toString());
            throw giveUp(stub, problem);
        }
    }

    /**
     * Fetches a file that a peer's snapshot refers to, unless it is here and intact. The caller must hold the files.
     *
     * @throws IOException if no peer sends it, unless the current state lacks the same file
     */
    public void obtain(SleepingKeys stub) throws IOException {
        if (sleep.folder().problemWith(stub).isEmpty()) {
            return;
        }
        // In case the snapshot is not used.
        sleep.folder().release(stub, false);
        if (fetch(stub).isEmpty() && !stub.equals(sleep.stubOf(stub.database()))) {
            throw new IOException("no node sends " + stub.fileName());
        }
    }

    private Path inNewestSnapshot(SleepingKeys stub) {
        return replicaFolder.newestSnapshotFolder().resolve(stub.fileName());
    }

    /** Asks one peer after another, and returns the one whose intact copy is now in the folder. */
    private Optional<String> fetch(SleepingKeys stub) throws IOException {
        SleepFolder folder = sleep.folder();
        for (String peer : peers.nodes()) {
            if (!sleep.isStopped()
                    && folder.write(stub.database(), out -> Optional.of(stub).filter(_ -> peers.fetch(peer, stub, out)))
                            .isPresent()
                    && folder.problemWith(stub).isEmpty()) {
                return Optional.of(peer);
            }
        }
        return Optional.empty();
    }

    /** Answers a peer's request, on another thread. */
    public void serve(SleepFileRequest request, Consumer<SleepFileChunk> answer) {
        node.sender.execute(() -> {
            SleepFileChunk chunk = SleepFileChunk.getDefaultInstance();
            try {
                chunk = read(
                        SleepingKeys.readFrom(
                                new ByteReader(Bytes.of(request.getStub().toByteArray()))),
                        request.getOffset());
            } catch (IOException | CorruptBytesException failed) {
                LOG.info("group {}: a file of a sleeping database cannot be sent: {}", group, failed.toString());
            } finally {
                answer.accept(chunk);
            }
        });
    }

    private SleepFileChunk read(SleepingKeys stub, long offset) throws IOException {
        SleepFolder folder = sleep.folder();
        try (var _ = folder.hold(stub.database())) {
            if (offset == 0 && !provide(stub)) {
                return SleepFileChunk.getDefaultInstance();
            }
            try (InputStream in = folder.open(stub)) {
                in.skipNBytes(offset);
                return SleepFileChunk.newBuilder()
                        .setIsFound(true)
                        .setData(ByteString.copyFrom(in.readNBytes(SleepFileSource.CHUNK_BYTES.get())))
                        .build();
            }
        }
    }

    /** Tries to have an intact file with these keys in the folder, without asking peers. */
    private boolean provide(SleepingKeys stub) throws IOException {
        SleepFolder folder = sleep.folder();
        Optional<String> problem = folder.problemWith(stub);
        if (problem.isEmpty()) {
            return true;
        }
        if (SleepFolder.problemWith(inNewestSnapshot(stub), stub).isEmpty()) {
            folder.adopt(stub, inNewestSnapshot(stub));
            folder.release(stub, true);
            return true;
        }
        SleepingKeys own = sleep.stubOf(stub.database());
        if (own != null && SleepFileClient.standForSameKeys(own, stub)) {
            report(own, problem.get());
            return false;
        }
        sleep.writeCopy(stub);
        return folder.problemWith(stub).isEmpty();
    }
}
