// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.controller.MoveCoordinator;
import io.meridian.control.move.CleanupQueue.Partition;
import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.RequestPolicy;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.EntryReader;
import io.meridian.engine.entry.ItemReader;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentReader.Location;
import io.meridian.engine.segment.SegmentReader.Range;
import io.meridian.engine.topic.RecordDivergence;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.engine.topic.saved.OldEpochs;
import io.meridian.metadata.GroupId;
import io.meridian.router.route.InternalProposer;
import io.meridian.router.route.Layouts;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.files.FileErrors;
import io.meridian.store.log.LogRecord;
import io.meridian.store.lost.LostFolder;
import io.meridian.store.lost.LostWrite;
import io.meridian.store.lost.LostWriter;
import io.meridian.store.state.DatabaseWalk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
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

    private static final Threshold CHUNK_BYTES = new Threshold("missed switch chunk bytes", 1 << 20, 1 << 10);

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
        Replica replica = replicaOf(partition);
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
                export(replica, partition, ownership, folder);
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

    private Replica replicaOf(Partition partition) {
        return store.replica(partition.group())
                .orElseThrow(() -> MoveException.retryable("this node has no replica of group " + partition.group()));
    }

    /**
     * Whether the local log may have a write to the keys that an ownership releases, after one index and up to another.
     * Throws {@link MoveException}.
     */
    boolean mayHaveWritten(Partition partition, KeyOwnership released, long after, long last) {
        Replica replica = replicaOf(partition);
        boolean[] isFound = {false};
        Predicate<LostWrite> finder = write -> {
            isFound[0] |= write.database() == partition.database() && changesMovedKeys(write, released);
            return false; // so that no file is written
        };
        try (LostWriter scan = new LostWriter(replica.members().lostWritesParent(), commands, finder)) {
            for (long index = after + 1; index <= last && !isFound[0]; index++) {
                Optional<LogRecord> record = replica.source().entry(index);
                if (record.isEmpty()) {
                    return true;
                }
                scan.take(record.get(), true);
            }
        } catch (IOException failed) {
            throw MoveException.retryable(
                    "the log of group " + partition.group() + " was not read: " + FileErrors.text(failed));
        }
        return isFound[0];
    }

    private boolean changesMovedKeys(LostWrite write, KeyOwnership released) {
        return switch (write.replay(commands)) {
            case IGNORED -> false;
            case BARRIER -> true;
            case REPLAYED, MANUAL ->
                write.commands().stream()
                        .anyMatch(queued -> runsScript(queued.args()) || hasMoved(queued.args(), released));
        };
    }

    /** A script may write any key of its group, not only those that it declares. */
    private boolean runsScript(Args line) {
        return commands.requireAgain(line).spec().has(Flag.RUNS_COMMANDS);
    }

    /**
     * Tells the new owner which offsets this group has assigned to other records. That also raises its leader epoch:
     * Kafka clients have seen the epoch of this group's failover, and would ignore a lower one.
     */
    private void reportDivergence(Replica replica, Partition partition) throws InterruptedException {
        OldEpochs epochs = new OldEpochs();
        try (DatabaseWalk walk = beginWalk(replica, partition)) {
            while (walk.take()) {
                walk.cursor().visitHidden(epochs);
            }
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

    /**
     * Returns whether all of the writes were saved. The log may lack some, and a script that declares no moved key may
     * have written one, but cannot be replayed without repeating its other writes.
     */
    private boolean saveWrites(
            Replica replica, Partition partition, KeyOwnership ownership, long after, Fenced fenced, Path folder)
            throws IOException {
        boolean isComplete = true;
        boolean[] hasOtherScript = {false};
        Predicate<LostWrite> isLost = write -> {
            if (write.database() != partition.database() || fenced.hasRefused(write)) {
                return false;
            }
            boolean hasMovedKey = write.commands().stream().anyMatch(queued -> hasMoved(queued.args(), ownership));
            hasOtherScript[0] |=
                    !hasMovedKey && write.commands().stream().anyMatch(queued -> runsScript(queued.args()));
            return hasMovedKey;
        };
        try (LostWriter lost = new LostWriter(folder, commands, isLost)) {
            for (long index = Math.max(1, after - EARLIER_ENTRIES); index <= fenced.index(); index++) {
                Optional<LogRecord> record = replica.source().entry(index);
                if (record.isPresent()) {
                    lost.take(record.get(), index > after);
                }
                isComplete &= record.isPresent() || index <= after;
            }
            if (isComplete && Files.exists(folder)) {
                keepOldReplica(replica, after, fenced.index(), folder);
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
        return isComplete && !hasOtherScript[0];
    }

    /** Lets the node find the writes that the group refused, which must not be replayed. */
    private static void keepOldReplica(Replica replica, long after, long last, Path folder) throws IOException {
        Path copy = folder.resolve(LostFolder.REPLICA);
        Path partial = folder.resolve(LostFolder.REPLICA + ".tmp");
        if (!Files.exists(copy) && replica.source().copyLogTo(partial, after, last)) {
            Files.move(partial, copy, StandardCopyOption.ATOMIC_MOVE);
        }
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

    /** Exports what has moved away, as the group last had it. */
    private void export(Replica replica, Partition partition, KeyOwnership ownership, Path folder) throws IOException {
        new LostFolder(Files.createDirectories(folder)).recordCoverage(false);
        OldState old = new OldState(folder, partition.database(), () -> walkOf(replica, partition));
        try {
            if (hasLeft(Bytes.EMPTY, ownership)) {
                long failoverMillis = moves.topology()
                        .group(GroupId.parse(partition.group()))
                        .lineage()
                        .getEpoch()
                        .getStartedMillis();
                old.saveMessages();
                // The failover's leader epoch has extended no earlier segment.
                old.saveRecords(
                        failoverMillis - CLOCK_MARGIN_MILLIS, (segment, each) -> read(partition, segment, each));
            }
            old.saveKeys(ownership.next(), owner -> !owner.equals(partition.group()));
        } catch (IllegalStateException interrupted) {
            throw MoveException.retryable(
                    "the old state of group " + partition.group() + " was not saved: " + interrupted.getMessage());
        }
        LOG.warn(
                "group {} may have accepted writes to keys that had moved away, and not all of them can be replayed. {} is "
                        + "incomplete, and has the keys, messages and records as the group last had them",
                partition.group(),
                folder);
    }

    private void read(Partition source, Segment segment, OldState.Sink each) throws IOException {
        Location location = new Location(source.group(), source.database(), segment);
        for (long offset = segment.baseOffset(); offset < segment.endOffset(); ) {
            Bytes rest = store.segments().read(location, new Range(offset, Long.MAX_VALUE, CHUNK_BYTES.get(), true));
            do {
                BatchHeader header = BatchHeader.of(rest);
                each.accept(rest.slice(0, header.totalBytes()));
                offset = header.endOffset();
                rest = rest.slice(header.totalBytes(), rest.length());
            } while (!rest.isEmpty());
        }
    }

    private static OldState.Walk walkOf(Replica replica, Partition partition) {
        DatabaseWalk walk = beginWalk(replica, partition);
        return new OldState.Walk(walk.cursor(), walk::take, walk::close);
    }

    private static DatabaseWalk beginWalk(Replica replica, Partition partition) {
        return replica.walk(partition.database())
                .orElseThrow(() -> MoveException.retryable("group " + partition.group() + " is busy with a snapshot"));
    }
}
