// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.LeaderTasks;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.database.RestoreLock.Stage;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.engine.family.queue.QueueCommands;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.queue.QueuePart;
import io.meridian.engine.queue.RestoreOperations;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.topic.GroupTopics;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.engine.topic.saved.SavedTopics;
import io.meridian.proto.BackupListRecord;
import io.meridian.proto.BackupPartRecord;
import io.meridian.proto.BackupRecord;
import io.meridian.proto.RestoreRecord;
import io.meridian.store.Replica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to finish a database's pending restore, from wherever its groups are. Attempts may overlap.
 *
 * <p>It verifies the backup, locks all groups, and stages the backup beside their contents, which sleep if memory
 * is short. Once all have prepared it,
 * each swaps it in. The main group decides the outcome: it is both the first to swap and the first to be cancelled, and
 * accepts only one of the two. Below feature level 4 the groups are emptied instead, and loaded in place. They are
 * then loaded from a local copy of the verified files, because nothing would be left to serve if the target failed.
 */
final class RestoreAttempt {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreAttempt.class);

    /** See {@link RestoreRecord#getDiscardedMessages}. */
    private static final long UNKNOWN = -1;

    private static final String INTERRUPTED = "the restore was interrupted";

    private static final String WAY_OUT = "; the database stays locked until a restore completes: fix this problem, or"
            + " restore another backup. To start empty, restore the backup of an empty database of the same owner";

    private static final long WAKE_SECONDS = 10;

    /** A database that evicts exceeds its limit by up to 1/N. */
    private static final int SLACK_DIVISOR = 32;

    /** Scripts may take a database up to 1/N past its limit, and it must be able to take its own backup back. */
    private static final int OVERDRAFT_DIVISOR = 4;

    private final JobContext context;
    private final Replica main;
    private final int database;
    private final Layout layout;
    private final RestoreRecord job;
    private final LeaderTasks.Tenure tenure;
    private final long id;
    private final Map<String, LockCalls> calls = new LinkedHashMap<>();
    private @Nullable BackupStorage spooled;

    /** Whether the backup fits only once the database's contents are on disk. */
    private boolean mustSleep;

    /** @param main the local replica of the layout's main group */
    RestoreAttempt(
            JobContext context,
            Replica main,
            int database,
            Layout layout,
            RestoreRecord job,
            LeaderTasks.Tenure tenure) {
        this.context = context;
        this.main = main;
        this.database = database;
        this.layout = layout;
        this.job = job;
        this.tenure = tenure;
        this.id = job.getId();
    }

    void run() {
        try {
            restore();
        } finally {
            if (spooled != null) {
                spooled.close();
            }
        }
    }

    private BackupStorage storage() {
        return spooled == null ? context.storage() : spooled;
    }

    private void restore() {
        // By group, the main group first.
        Map<String, RestoreLock> locks = new LinkedHashMap<>();
        layout.groups().forEach(group -> locks.put(group, callsTo(group).status()));
        // After the locks: if a later restore has started by then, this sees it. Otherwise their revisions fence it.
        RestoreRecord current = currentJob().orElse(null);
        if (current == null) {
            return;
        }
        // A node that has just started may not know the groups' levels yet.
        int level = locks.values().stream().anyMatch(this::hasStaged)
                ? FeatureLevels.LEVEL_4
                : layout.groups().stream()
                        .mapToInt(group -> callsTo(group).featureLevel())
                        .min()
                        .orElseThrow();
        boolean stages = level >= FeatureLevels.LEVEL_4;
        if (locks.values().stream().noneMatch(this::hasBegun)) {
            checkBeforeFirstChange(current, locks.values(), level);
        }
        // Once clients may have been admitted, a group without a trace of this restore may have their later writes.
        if (!current.getIsLoaded() && !current.getIsRecovered()) {
            locks.replaceAll(this::lock);
        }
        if (!stages) {
            locks.replaceAll((group, lock) -> lock.isAt(id, Stage.LOCKED) ? flush(group) : lock);
        }
        if (mustSleep) {
            // Otherwise the applier writes the file at the memory limit, and the group's other databases wait for it.
            main.sleep().sleep(database).ifPresent(why -> LOG.debug("database #{} stays awake: {}", database, why));
        }
        Map<String, GroupLoader> loaders = new LinkedHashMap<>();
        locks.forEach((group, lock) -> {
            if (lock.isAt(id, Stage.LOCKED) || lock.isAt(id, Stage.LOADING)) {
                loaders.put(group, new GroupLoader(callsTo(group), lock, tenure));
            }
        });
        // A request that is repeated much later has the same id, but not the same revision.
        long salt = EntryContext.mix(id)
                + Objects.requireNonNull(locks.get(layout.main())).revision();
        // During an upgrade, the groups may have been locked at different levels.
        Map<Integer, Map<String, GroupLoader>> byLevel = new TreeMap<>();
        loaders.forEach((group, loader) -> byLevel.computeIfAbsent(loader.commandsLevel(), _ -> new LinkedHashMap<>())
                .put(group, loader));
        byLevel.forEach((commandsLevel, some) -> load(some, salt, commandsLevel));
        locks.replaceAll((group, lock) -> lock.isAt(id, Stage.LOCKED)
                ? Objects.requireNonNull(loaders.get(group)).prepare()
                : lock);
        update(restore -> restore.setIsLoaded(true));
        locks.replaceAll((group, lock) -> lock.isAt(id, Stage.LOADING)
                ? Objects.requireNonNull(loaders.get(group)).unlock()
                : lock.isAt(id, Stage.PREPARED) ? swap(group) : lock);
        end(locks.values(), INTERRUPTED);
    }

    /** Throws unless a restore that has not changed any group may continue. */
    private void checkBeforeFirstChange(RestoreRecord current, Collection<RestoreLock> locks, int level) {
        // The owner of a recovered restore may have been told that it has failed.
        if (current.getIsRecovered()
                || locks.stream().anyMatch(lock -> lock.isAt(id, Stage.CANCELLED))
                || (current.getIsLoaded() && !locks.stream().allMatch(this::holds))) {
            throw JobException.permanent(current.getError().isEmpty() ? INTERRUPTED : current.getError());
        }
        // What is staged has been verified, and would count twice against the free memory.
        if (locks.stream().noneMatch(this::hasStaged)) {
            verify(
                    level,
                    level < FeatureLevels.LEVEL_4 || locks.stream().anyMatch(lock -> lock.stage() == Stage.LOADING));
        }
        if (locks.stream().noneMatch(RestoreLock::isHeld)) {
            recordDiscardedMessages();
            recordReplacedTopics();
        }
    }

    private LockCalls callsTo(String group) {
        return calls.computeIfAbsent(group, _ -> context.calls(group, database));
    }

    private Optional<RestoreRecord> currentJob() {
        context.records().sync();
        return Optional.of(context.lists().of(database)).filter(this::isCurrent).map(BackupListRecord::getRestore);
    }

    private boolean isCurrent(BackupListRecord list) {
        return BackupLists.isRestoring(list) && list.getRestore().getId() == id;
    }

    private boolean hasBegun(RestoreLock lock) {
        return lock.isAt(id, Stage.LOADING) || lock.isAt(id, Stage.RESTORED);
    }

    private boolean holds(RestoreLock lock) {
        return lock.id() == id && lock.isHeld();
    }

    private boolean hasStaged(RestoreLock lock) {
        return lock.isCancellable(id) && (lock.commands() > 0 || lock.stage() == Stage.PREPARED);
    }

    /** The limits apply in each group. With other prefixes than the backup's, any group may get all keys. */
    private long inOneGroup(BackupRecord backup, ToLongFunction<BackupPartRecord> size) {
        LongStream parts = backup.getPartsList().stream().mapToLong(size);
        return JobContext.layoutOf(backup).filter(layout::hasSamePlacement).isPresent()
                ? parts.max().orElse(0)
                : parts.sum();
    }

    /**
     * @param level the groups' feature level
     * @param isInPlace whether the database is emptied first
     */
    private void verify(int level, boolean isInPlace) {
        BackupRecord backup = job.getBackup();
        long bytes = inOneGroup(backup, BackupPartRecord::getMemoryBytes);
        long limit = context.store().memoryRules().bytesMaxOf(database);
        boolean isOwn = context.databases()
                .find(database)
                .filter(record -> record.getUuid().equals(backup.getDatabase()))
                .isPresent();
        int slackDivisor = isOwn ? OVERDRAFT_DIVISOR : SLACK_DIVISOR;
        if (bytes - limit > limit / slackDivisor) {
            throw JobException.permanent(
                    "the backup needs " + bytes + " bytes of memory, and the database's limit is " + limit);
        }
        long free = Math.max(0, main.moveSource().freeBytes());
        long pinned =
                level >= FeatureLevels.LEVEL_4 && context.store().memoryRules().hasColdValues(database)
                        ? inOneGroup(backup, part -> part.getMemoryBytes() - part.getEligibleBytes())
                        : bytes;
        long freed = main.sleep().bytesFreedByReplacing(database, pinned);
        if (pinned - freed > free) {
            throw JobException.permanent("the nodes lack the memory for the backup's " + pinned + " bytes");
        }
        mustSleep = !isInPlace && pinned > free;
        // The keys are written twice: to the log, and to the snapshot that replaces it.
        long diskBytes = (mustSleep ? freed : 0)
                + backup.getPartsList().stream()
                        .mapToLong(part -> 2 * part.getBytes()
                                + part.getSegmentBytes()
                                + (isInPlace ? part.getBytes() + part.getSegmentBytes() : 0))
                        .sum();
        if (!context.store().hasDiskSpaceFor(diskBytes)) {
            throw JobException.permanent("the nodes lack " + diskBytes + " bytes of disk space for the restore");
        }
        if (isInPlace) {
            spooled = context.storage().spooled();
        }
        SavedTopics topics = new SavedTopics();
        backup.getPartsList()
                .forEach(part -> storage().verify(backup, part, level, (number, args) -> {
                    if (number == HiddenKeyspace.NUMBER) {
                        topics.accept(args.get(0), args.get(1));
                    }
                }));
        verifyTopics(topics, slackDivisor);
    }

    /** The disk quota has the slack of the memory limit, because transaction markers and feeds may exceed it. */
    private void verifyTopics(SavedTopics topics, int slackDivisor) {
        TopicLimits limits = context.groups().topicLimitsOf(database);
        if (topics.partitions() > limits.partitions()) {
            throw JobException.permanent("the backup has " + topics.partitions()
                    + " partitions, and the database's quota is " + limits.partitions());
        }
        long quota = limits.diskBytes();
        if (quota > 0 && topics.usedDiskBytes() - quota > quota / slackDivisor) {
            throw JobException.permanent("the backup's topics need " + topics.usedDiskBytes()
                    + " bytes of disk space, and the database's quota is " + quota);
        }
        if (topics.hasChangeFeed() && layout.isSplit()) {
            throw JobException.permanent("the backup has a change feed, which needs all keys in one group:"
                    + " restore it into a database that has no prefix with another home");
        }
    }

    /** The backup's queue replaces the database's, whose owner must learn what that has cost. */
    private void recordDiscardedMessages() {
        long count = countUnfinishedMessages();
        if (count != job.getDiscardedMessages()) {
            update(restore -> restore.setDiscardedMessages(count));
            LOG.warn(
                    "the restore into database #{} replaces a queue with {} undelivered messages",
                    database,
                    count == UNKNOWN ? "an unknown number of" : count);
        }
    }

    private void recordReplacedTopics() {
        int[] topics = {0};
        main.readCounters(database, keys -> {
            topics[0] = keys.part(GroupTopics.class).totals(database).topics();
            return Reply.OK;
        });
        if (topics[0] != job.getReplacedTopics()) {
            update(restore -> restore.setReplacedTopics(topics[0]));
            LOG.warn("the restore into database #{} replaces {} topics", database, topics[0]);
        }
    }

    private long countUnfinishedMessages() {
        long[] queueBytes = {0};
        main.readCounters(database, keys -> {
            queueBytes[0] = keys.part(QueuePart.class).memoryBytes(database);
            return Reply.OK;
        });
        if (queueBytes[0] == 0) {
            return 0;
        }
        CompletableFuture<Boolean> isAwake = new CompletableFuture<>();
        main.sleepers().whenAwake(database, failure -> isAwake.complete(failure == null));
        // A database that cannot wake is a reason to restore it.
        if (!isAwake.completeOnTimeout(false, WAKE_SECONDS, TimeUnit.SECONDS).join()) {
            return UNKNOWN;
        }
        RestoreOperations.CountUnfinished count = new RestoreOperations.CountUnfinished();
        try {
            return QueueCommands.resultOf(
                    count,
                    context.groups()
                            .read(layout.main(), database, QueueCommands.lineOf(count, QueueLimits.INITIAL))
                            .reply());
        } catch (CommandException | ControlException unreadable) {
            LOG.debug("the queue of database #{} cannot be read", database, unreadable);
            return UNKNOWN;
        }
    }

    private RestoreLock lock(String group, RestoreLock seen) {
        RestoreLock lock = seen.id() == id && seen.stage() != Stage.CANCELLED
                ? seen
                : callsTo(group).send(RestoreCommands.lockLine(id, seen.revision(), group, layout, jobFor(group)));
        if (lock.id() != id || lock.stage() == Stage.CANCELLED) {
            throw JobException.retryable("group " + group + " has another restore");
        }
        return lock;
    }

    private Bytes jobFor(String group) {
        return Bytes.of(job.toBuilder()
                .clearError()
                .setCommandsLevel(callsTo(group).featureLevel())
                .build()
                .toByteArray());
    }

    private RestoreLock flush(String group) {
        RestoreLock lock = callsTo(group).send(RestoreCommands.flushLine(id));
        if (!hasBegun(lock)) {
            throw JobException.retryable("group " + group + " has another restore");
        }
        return lock;
    }

    private RestoreLock swap(String group) {
        return callsTo(group).advance(RestoreCommands.swapLine(id), id, Stage.RESTORED);
    }

    private void load(Map<String, GroupLoader> loaders, long salt, int level) {
        BackupStorage.Commands commands = new BackupStorage.Commands() {
            @Override
            public void accept(int number, List<Bytes> args) {
                // Every group has the functions. Each other command names its key first.
                boolean isHidden = number >= HiddenKeyspace.NUMBER;
                if (!isHidden && args.getFirst().isWord("FUNCTION")) {
                    loaders.values().forEach(loader -> loader.add(number, args));
                } else {
                    Optional.ofNullable(loaders.get(isHidden ? layout.main() : layout.groupOf(args.get(1))))
                            .ifPresent(loader -> loader.add(number, args));
                }
            }

            @Override
            public void expectLarge() {
                loaders.values().forEach(GroupLoader::flush);
            }
        };
        for (BackupPartRecord part : job.getBackup().getPartsList()) {
            storage().read(job.getBackup(), part, salt, level, commands);
        }
        loaders.values().forEach(GroupLoader::flush);
    }

    /**
     * Admits clients to the old contents again, and ends the restore as failed. A database that was emptied below
     * feature level 4 stays locked instead, and its restore pending, because clients must not see part of a backup.
     */
    void giveUp(String error) {
        RestoreLock seen = callsTo(layout.main()).status();
        // A lock is released even if the metadata group is unavailable.
        if (!holds(seen) && currentJob().isEmpty()) {
            return;
        }
        RestoreLock decision = callsTo(layout.main()).send(RestoreCommands.cancelLine(id, seen.revision()));
        List<RestoreLock> locks = new ArrayList<>(List.of(decision));
        if (!decision.isAt(id, Stage.LOADING)) {
            locks.addAll(releaseOtherGroups(decision));
        }
        if (locks.stream().anyMatch(lock -> lock.isAt(id, Stage.LOADING))) {
            update(restore -> restore.setError(error + WAY_OUT));
        } else {
            end(locks, error);
        }
    }

    /** Has each reachable group follow the main group's decision, and then throws if one was not reachable. */
    private List<RestoreLock> releaseOtherGroups(RestoreLock decision) {
        List<RestoreLock> locks = new ArrayList<>();
        ControlException unreachable = null;
        for (String group : layout.groups().subList(1, layout.groups().size())) {
            try {
                RestoreLock seen = callsTo(group).status();
                if (seen.isAt(id, Stage.PREPARED) && decision.isAt(id, Stage.RESTORED)) {
                    locks.add(swap(group));
                } else if (seen.isCancellable(id)) {
                    locks.add(callsTo(group).send(RestoreCommands.cancelLine(id, seen.revision())));
                } else {
                    locks.add(seen);
                }
            } catch (ControlException failed) {
                unreachable = failed;
            }
        }
        if (unreachable != null) {
            throw unreachable;
        }
        return locks;
    }

    /** Records the outcome, given the last lock of each group, and the error in case one of them lacks the backup. */
    private void end(Collection<RestoreLock> locks, String error) {
        long restored =
                locks.stream().filter(lock -> lock.isAt(id, Stage.RESTORED)).count();
        boolean isComplete = restored == locks.size();
        if (isComplete) {
            // The owner may learn of the outcome in any region, and then read there.
            context.groups()
                    .awaitEverywhere(
                            calls.values().stream()
                                    .flatMap(group -> group.lastEntry().stream())
                                    .toList(),
                            database);
        }
        String reason = restored == 0
                ? error
                : error + "; a failover has undone it in some of the database's groups, so restore the backup again";
        update(restore -> restore.setState(isComplete ? RestoreRecord.State.COMPLETED : RestoreRecord.State.FAILED)
                .setError(isComplete ? "" : reason)
                .getBackupBuilder()
                .clearParts()
                .clearLayout());
    }

    private void update(Consumer<RestoreRecord.Builder> change) {
        var _ = context.lists().change(database, list -> {
            BackupListRecord.Builder next = list.toBuilder();
            if (isCurrent(list)) {
                change.accept(next.getRestoreBuilder());
            }
            return next.build();
        });
    }
}
