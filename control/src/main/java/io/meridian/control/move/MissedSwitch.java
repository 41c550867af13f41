// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.controller.MoveCoordinator;
import io.meridian.control.migration.RdbOutput;
import io.meridian.control.move.CleanupQueue.Partition;
import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.RequestPolicy;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.EntryReader;
import io.meridian.engine.entry.ItemReader;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.dump.RdbExport;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.rdb.RdbFile;
import io.meridian.engine.topic.RecordDivergence;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.metadata.GroupId;
import io.meridian.router.route.InternalProposer;
import io.meridian.router.route.Layouts;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.files.FileErrors;
import io.meridian.store.log.Folders;
import io.meridian.store.log.LogRecord;
import io.meridian.store.lost.LostWrite;
import io.meridian.store.lost.LostWriter;
import io.meridian.store.state.DatabaseWalk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves, as lost writes, what a group acknowledged for already moved keys before its {@link LateFence}. Not
 * thread-safe.
 */
record MissedSwitch(
        Store store, CommandTable commands, Layouts layouts, InternalProposer proposer, MoveCoordinator moves) {
    private static final Logger LOG = LoggerFactory.getLogger(MissedSwitch.class);

    /** This many earlier entries are read too, to recognize retried batches, which were applied only once. */
    private static final int EARLIER_ENTRIES = 4_096;

    private static final int CHUNK_BYTES = 1 << 20;

    /** A failover is dated by the clock of the node that started it, which may have been ahead of the group's. */
    private static final long CLOCK_MARGIN_MILLIS = 1_000;

    /**
     * The log position of a group's fence.
     *
     * @param behind the entry's batches from the fence on, whose writes to the moved keys were rejected
     */
    private record Fenced(long index, List<Section.Writes> behind) {
        boolean hasRefused(LostWrite write) {
            return behind.stream()
                    .anyMatch(batch -> batch.origin() == write.id().origin()
                            && batch.sequence() == write.id().sequence());
        }
    }

    /** Writes the files from the local replica, then removes the group's mark, if any. Throws {@link MoveException}. */
    void save(Partition partition) throws InterruptedException {
        GroupSteps steps = new GroupSteps(proposer, partition.group(), partition.database());
        KeyOwnership ownership = steps.query(moves);
        Layout.Fence mark = LateFence.of(ownership).orElse(null);
        if (mark == null) {
            return;
        }
        Replica replica = store.replica(partition.group())
                .orElseThrow(() ->
                        MoveException.retryable("group " + partition.group() + " has yet to save its lost writes"));
        steps.awaitAppliedLocally();
        Path folder = replica.members()
                .lostWritesParent()
                .resolve(partition.group().replace('/', '-') + "-moved-" + partition.database() + "-" + mark.epoch()
                        + "-" + mark.index());
        try {
            Optional<Fenced> fenced = mark.index() == LateFence.UNKNOWN
                    ? Optional.empty()
                    : findFence(
                            replica,
                            partition,
                            ownership,
                            mark.index(),
                            steps.entry().index());
            boolean isSaved =
                    fenced.isPresent() && saveWrites(replica, partition, ownership, mark.index(), fenced.get(), folder);
            // A group that a restore left out starts empty, and has usually accepted nothing.
            boolean hasNothing =
                    mark.index() == LateFence.UNKNOWN && replica.moveSource().size(partition.database()) == 0;
            if (!isSaved && !hasNothing) {
                saveMessages(replica, partition, ownership, folder);
                saveRecords(replica, partition, ownership, folder);
                saveKeys(replica, partition, ownership, folder);
            }
        } catch (IOException failed) {
            throw MoveException.retryable("lost writes cannot be saved in " + folder + ": " + FileErrors.text(failed));
        }
        if (hasLeft(Bytes.EMPTY, ownership)
                && replica.moveSource().topics(partition.database()).topics() > 0) {
            reportDivergence(replica, partition);
        }
        LateFence.clearMark(steps);
    }

    /**
     * Tells the new owner which offsets this group has assigned to other records. That also raises its leader epoch:
     * Kafka clients have seen the epoch of this group's failover, and would ignore a lower one.
     */
    private void reportDivergence(Replica replica, Partition partition) throws InterruptedException {
        OldEpochs epochs;
        try (DatabaseWalk walk = walkOf(replica, partition)) {
            epochs = new OldEpochs(walk);
        } catch (IllegalStateException interrupted) {
            throw MoveException.retryable(
                    "the leader epochs of group " + partition.group() + " were not read: " + interrupted.getMessage());
        }
        int currentEpoch = replica.moveSource().topics(partition.database()).epoch();
        for (RecordDivergence operation : epochs.toOperations(currentEpoch)) {
            proposeToOwner(partition.database(), TopicCommands.lineOf(operation, TopicLimits.DEFAULT));
        }
    }

    private void proposeToOwner(int database, Args line) throws InterruptedException {
        String main = layouts.now(database).main();
        try {
            Reply reply =
                    proposer.run(main, database, List.of(line), Long.MAX_VALUE).reply();
            if (reply instanceof Reply.Failure refusal) {
                throw MoveException.retryable("group " + main + " answered: " + refusal.line());
            }
        } catch (TimeoutException unanswered) {
            throw MoveException.retryable(String.valueOf(unanswered.getMessage()));
        }
    }

    /** Empty if the fence's entry has been compacted away. */
    private static Optional<Fenced> findFence(
            Replica replica, Partition partition, KeyOwnership ownership, long after, long last) {
        for (long index = last; index > after; index--) {
            LogRecord record = replica.source().entry(index).orElse(null);
            if (record == null) {
                break;
            }
            List<Section.Writes> behind = batchesOf(record)
                    .dropWhile(batch -> !hasFence(batch, partition, ownership))
                    .toList();
            if (!behind.isEmpty()) {
                return Optional.of(new Fenced(index, behind));
            }
        }
        return Optional.empty();
    }

    private static Stream<Section.Writes> batchesOf(LogRecord record) {
        if (record.isRaftInternal()) {
            return Stream.empty();
        }
        byte[] entry = new byte[record.content().remaining()];
        record.content().duplicate().get(entry);
        return EntryReader.open(Bytes.of(entry)).sections().stream()
                .filter(Section.Writes.class::isInstance)
                .map(Section.Writes.class::cast);
    }

    private static boolean hasFence(Section.Writes batch, Partition partition, KeyOwnership ownership) {
        Args fence = MoveCommands.line(
                MoveCommands.Step.LEAVE, partition.group(), ownership.revision() - 1, ownership.next());
        ByteReader in = new ByteReader(batch.bytes());
        ItemReader items = new ItemReader();
        while (in.remaining() > 0) {
            if (items.next(in) instanceof ItemReader.Line line
                    && items.database() == partition.database()
                    && line.args().bytesFrom(0).equals(fence.bytesFrom(0))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the log still had all of the writes. */
    private boolean saveWrites(
            Replica replica, Partition partition, KeyOwnership ownership, long after, Fenced fenced, Path folder)
            throws IOException {
        boolean isComplete = true;
        try (LostWriter lost = new LostWriter(
                folder,
                commands,
                write -> write.database() == partition.database()
                        && !fenced.hasRefused(write)
                        && write.commands().stream().anyMatch(queued -> hasMoved(queued.args(), ownership)))) {
            for (long index = Math.max(1, after - EARLIER_ENTRIES); index <= fenced.index(); index++) {
                Optional<LogRecord> record = replica.source().entry(index);
                if (record.isPresent()) {
                    lost.take(record.get(), index > after);
                }
                isComplete &= record.isPresent() || index <= after;
            }
            long writes = lost.finish();
            if (writes > 0) {
                LOG.warn(
                        "group {} accepted writes to keys that had moved away. {} has {} writes that "
                                + "the database lacks: see 'admin replay-lost'",
                        partition.group(),
                        folder,
                        writes);
            }
        }
        return isComplete;
    }

    /** Whether a command touches keys that the group has released. A keyless command belongs to the main group. */
    private boolean hasMoved(Args line, KeyOwnership ownership) {
        Spec spec = commands.requireAgain(line).spec();
        boolean[] hasKeys = {false};
        boolean[] hasMovedKey = {false};
        RequestPolicy.forEachKey(spec, line, at -> {
            hasKeys[0] = true;
            hasMovedKey[0] |= hasLeft(line.bytesAt(at), ownership);
        });
        return hasKeys[0] ? hasMovedKey[0] : spec.requestPolicy().coversAllKeys() || hasLeft(Bytes.EMPTY, ownership);
    }

    private static boolean hasLeft(Bytes key, KeyOwnership ownership) {
        return ownership.layout().groupOf(key).equals(ownership.group()) && !ownership.serves(key);
    }

    /** An RDB file has no place for the queue, so its messages get a file of their own. */
    private static void saveMessages(Replica replica, Partition partition, KeyOwnership ownership, Path folder)
            throws IOException {
        if (!hasLeft(Bytes.EMPTY, ownership)) {
            return;
        }
        Path file = Files.createDirectories(folder).resolve("database-" + partition.database() + "-old-messages.jsonl");
        try (DatabaseWalk walk = walkOf(replica, partition)) {
            if (walk.cursor().hasQueue()) {
                LOG.warn(
                        "group {} may have accepted messages for a queue that had moved away. {} lists the {} messages that the group last had",
                        partition.group(),
                        file,
                        OldMessages.save(walk, file));
            }
        } catch (IllegalStateException interrupted) {
            throw MoveException.retryable(
                    "the old messages of group " + partition.group() + " were not saved: " + interrupted.getMessage());
        }
    }

    private void saveRecords(Replica replica, Partition partition, KeyOwnership ownership, Path folder)
            throws IOException {
        if (!hasLeft(Bytes.EMPTY, ownership)
                || replica.moveSource().topics(partition.database()).segments() == 0) {
            return;
        }
        long failoverMillis = moves.topology()
                .group(GroupId.parse(partition.group()))
                .lineage()
                .getEpoch()
                .getStartedMillis();
        OldRecords records;
        try (DatabaseWalk walk = walkOf(replica, partition)) {
            records = new OldRecords(walk, failoverMillis - CLOCK_MARGIN_MILLIS);
        } catch (IllegalStateException interrupted) {
            throw MoveException.retryable(
                    "the old records of group " + partition.group() + " were not saved: " + interrupted.getMessage());
        }
        if (!records.isEmpty()) {
            Path file =
                    Files.createDirectories(folder).resolve("database-" + partition.database() + "-old-records.jsonl");
            records.save(store.segments(), partition, file);
            LOG.warn(
                    "group {} accepted records for topics that had moved away. {} lists them", partition.group(), file);
        }
    }

    private static DatabaseWalk walkOf(Replica replica, Partition partition) {
        return replica.walk(partition.database())
                .orElseThrow(() -> MoveException.retryable("group " + partition.group() + " is busy with a snapshot"));
    }

    /** Dumps the old keys: if the log lacks some of the writes, only these values still reflect them. */
    private static void saveKeys(Replica replica, Partition partition, KeyOwnership ownership, Path folder)
            throws IOException {
        Path file = Files.createDirectories(folder).resolve("database-" + partition.database() + "-old-keys.rdb");
        RdbExport rdb = new RdbExport(ownership.next(), CHUNK_BYTES);
        try (RdbOutput output = new RdbOutput(file)) {
            // Iterates by current owner, so that the keys that this group still serves are skipped.
            for (String owner : ownership.next().groups()) {
                try (DatabaseWalk walk = walkOf(replica, partition)) {
                    rdb.write(owner, walk.cursor(), () -> !owner.equals(partition.group()) && walk.take(), chunk -> {
                        try {
                            output.body().write(chunk.array(), chunk.offset(), chunk.length());
                        } catch (IOException failed) {
                            throw new UncheckedIOException(failed);
                        }
                    });
                }
            }
            output.finish(RdbFile.head(rdb.version()).toArray());
        } catch (UncheckedIOException failed) {
            throw new IOException(failed.getMessage(), failed);
        } catch (IllegalStateException interrupted) {
            throw MoveException.retryable(
                    "the old keys of group " + partition.group() + " were not saved: " + interrupted.getMessage());
        }
        Folders.sync(folder.resolve(".."));
        LOG.warn(
                "group {} may have accepted writes to keys that had moved away, and its log lacks "
                        + "some of them. {} has these {} keys as the group last had them",
                partition.group(),
                file,
                rdb.keys());
    }
}
