// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.ImportProgress;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.script.ScriptCache;
import io.meridian.engine.usage.QueueUsage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys that are moving out of a group while clients keep changing them.
 *
 * <p>It scans all keys once, then repeatedly returns those that changed after they were read. The target applies a
 * batch as a whole, so after each {@linkplain #takeRound round} its copy is the source's state at one instant. It is
 * not replicated, and does not block snapshots.
 *
 * <p>One thread calls every method except {@link Batch#writeTo} under the group's shared lock. The applier reports
 * changes under the exclusive lock.
 */
public final class OutboundKeys {
    /** The approximate batch size, which bounds how long the group's lock is held. */
    private static final int BATCH_BYTES = 192 << 10;

    /** What a scanned key that does not move counts towards the batch size. */
    private static final int SKIPPED_KEY_BYTES = 32;

    /**
     * The memory limit for the names of changed keys. Above a quarter of it, changed keys are also read during the
     * scan.
     */
    private static final long CHANGED_BYTES_MAX = 64L << 20;

    private static final int NAME_BYTES = 128;

    private final GroupKeys keys;
    private final int database;
    private final Layout from;
    private final Layout to;
    private final String target;
    private final int initialLevel;
    private final long epoch;
    // In order of first change.
    private final Set<Effects.Name> changed = new LinkedHashSet<>();
    private long changedBytes;
    private boolean hasTakenChanged;
    private boolean hasTakenHidden;
    // The scan position.
    private int number;
    private long tag;
    private String failure = "";
    private ScriptCache.@Nullable Frozen takenScripts;
    private long takenAnswersMillis = Long.MIN_VALUE;

    /** The data captured under one hold of the lock. */
    public static final class Batch {
        private final long aheadMillis;
        private final List<Consumer<ByteWriter>> items = new ArrayList<>();
        private long bytes;
        private Bytes largest = Bytes.EMPTY;
        private long largestBytes;
        private boolean hasFirstHidden;

        private Batch(long aheadMillis) {
            this.aheadMillis = aheadMillis;
        }

        private long add(int number, Object slot) {
            Object frozen = Slot.frozen(slot);
            items.add(out -> MovedBatch.write(out, number, frozen));
            long size = Slot.memoryBytes(slot);
            bytes += size;
            // The name is shown to operators, and that of a hidden key means nothing to them.
            if (size > largestBytes && number != HiddenKeyspace.NUMBER) {
                largest = Slot.key(frozen);
                largestBytes = size;
            }
            return size;
        }

        private void add(int kind, Consumer<ByteWriter> content) {
            items.add(out -> {
                out.u8(kind);
                content.accept(out);
            });
        }

        /** The number of keys and other items. */
        public int size() {
            return items.size();
        }

        /** The heap bytes of the batch's keys and values. */
        public long memoryBytes() {
            return bytes;
        }

        /** The name of the largest key; empty if there are no keys. */
        public Bytes largestKey() {
            return largest;
        }

        public long largestBytes() {
            return largestBytes;
        }

        /** Serializes the batch in the format of {@link MovedBatch}; needs no lock. */
        public void writeTo(ByteWriter out) {
            out.varint(aheadMillis);
            if (hasFirstHidden) {
                MovedBatch.write(out, HiddenKeyspace.NUMBER, HiddenKeys.slotOf(HiddenKeys.INCOMPLETE, Bytes.EMPTY, 1));
            }
            items.forEach(item -> item.accept(out));
        }
    }

    OutboundKeys(GroupKeys keys, int database, Layout from, Layout to, String target, long epoch) {
        this.epoch = epoch;
        this.keys = keys;
        this.database = database;
        this.from = from;
        this.to = to;
        this.target = target;
        this.initialLevel = keys.featureLevel();
    }

    int database() {
        return database;
    }

    private boolean leaves(int keyNumber, Bytes key) {
        return keyNumber == HiddenKeyspace.NUMBER
                ? movesMain()
                : to.groupOf(key).equals(target);
    }

    private boolean movesMain() {
        return !from.main().equals(to.main());
    }

    private long take(Batch batch, int keyNumber, Object slot) {
        if (keyNumber == HiddenKeyspace.NUMBER && !hasTakenHidden) {
            hasTakenHidden = true;
            batch.hasFirstHidden = true;
        }
        return batch.add(keyNumber, slot);
    }

    /** Records that a key is about to be changed or removed. */
    void beforeChange(int keyNumber, int keyTag, Bytes key) {
        if (keyNumber == HiddenKeyspace.NUMBER && initialLevel < FeatureLevels.LEVEL_3 && movesMain()) {
            // The target's nodes may be too old to read hidden keys. The next attempt compares the levels.
            fail("the group's feature level has risen");
        }
        boolean isRead = keyNumber < number || (keyNumber == number && Integer.toUnsignedLong(keyTag) < tag);
        if (isRead
                && failure.isEmpty()
                && leaves(keyNumber, key)
                && !changed.contains(new Effects.Name(database, keyNumber, key))) {
            changed.add(new Effects.Name(database, keyNumber, key.copy()));
            changedBytes += NAME_BYTES + key.length();
            if (changedBytes > CHANGED_BYTES_MAX) {
                fail("keys change faster than they are copied");
            }
        }
    }

    /** Aborts the copy, because some changes can no longer be tracked. */
    void fail(String reason) {
        failure = reason;
        changed.clear();
    }

    /** Why the copy must be restarted, or empty if it can continue. Take no more batches after a failure. */
    public Optional<String> failure() {
        return Optional.of(failure).filter(reason -> !reason.isEmpty());
    }

    /** Whether the initial scan is complete. */
    public boolean isScanComplete() {
        return number == (movesMain() ? GroupKeys.TABLES : GroupKeys.NUMBERS);
    }

    /** Takes the next batch of the scan, which may be empty, or a batch of changed keys if many have piled up. */
    public Batch takeNext() {
        // Alternate, so that keys that keep changing cannot starve the scan.
        hasTakenChanged = !hasTakenChanged && hasManyChanges();
        if (hasTakenChanged) {
            return takeChanged();
        }
        Batch batch = new Batch(keys.aheadMillis());
        int walked = number;
        tag = keys.at(database, number)
                .visitFrom(
                        tag,
                        BATCH_BYTES,
                        slot -> leaves(walked, Slot.key(slot)) ? take(batch, walked, slot) : SKIPPED_KEY_BYTES);
        if (tag == KeyTable.TAG_END) {
            number++;
            tag = 0;
        }
        return batch;
    }

    /** Whether changed keys must be taken soon, before their names exceed the memory limit. */
    public boolean hasManyChanges() {
        return changedBytes > CHANGED_BYTES_MAX / 4;
    }

    /** How many keys changed after they were read. */
    public int changedCount() {
        return changed.size();
    }

    /** Takes a batch of changed keys, oldest change first. After the first round, it would tear the copy. */
    public Batch takeChanged() {
        return takeChanged(BATCH_BYTES);
    }

    private Batch takeChanged(long bytesMax) {
        Batch batch = new Batch(keys.aheadMillis());
        for (Iterator<Effects.Name> names = changed.iterator(); names.hasNext() && batch.bytes < bytesMax; ) {
            Effects.Name name = names.next();
            names.remove();
            changedBytes -= NAME_BYTES + name.key().length();
            Object slot = keys.at(database, name.number()).find(name.key());
            take(batch, name.number(), slot == null ? KeyEntry.absent(name.key()) : slot);
        }
        return batch;
    }

    /** Whether the next round has more heap bytes than this besides its largest key, which is copied in any case. */
    public boolean isRoundLargerThan(long bytesMax) {
        long bytes = 0;
        long largestBytes = 0;
        for (Effects.Name name : changed) {
            Object slot = keys.at(database, name.number()).find(name.key());
            long size = slot == null ? name.key().length() : Slot.memoryBytes(slot);
            bytes += size;
            largestBytes = Math.max(largestBytes, size);
            if (bytes - largestBytes > bytesMax) {
                return true;
            }
        }
        return false;
    }

    /**
     * Takes all changed keys and the auxiliary state that the target group may not have yet, in one batch. Once the
     * scan is complete, that makes the copy complete.
     *
     * @param epochMillis the time of the last applied entry
     */
    public Batch takeRound(long epochMillis) {
        Batch batch = takeChanged(Long.MAX_VALUE);
        AuxiliaryState auxiliary = keys.auxiliary();
        ScriptCache.Frozen scripts = auxiliary.scripts(database).frozen();
        // A group that already has keys of this database has received every loaded script and function.
        if (!from.has(target) && !scripts.equals(takenScripts)) {
            takenScripts = scripts;
            batch.add(MovedBatch.SCRIPTS, scripts::writeTo);
        }
        // The mover compares the groups' feature levels when the copy starts, and again once the keys were released.
        boolean hasLevel3 =
                initialLevel >= FeatureLevels.LEVEL_3 || auxiliary.ownerships().isAt(database, KeyOwnership.Stage.LEFT);
        boolean hasLevel4 = initialLevel >= FeatureLevels.LEVEL_4;
        if (hasLevel3 && !from.groups().stream().allMatch(to::has)) {
            auxiliary
                    .storage()
                    .find(database)
                    .ifPresent(history -> batch.add(MovedBatch.STORAGE, history.copy()::writeTo));
        }
        if (hasTakenHidden && isScanComplete()) {
            batch.add(HiddenKeyspace.NUMBER, KeyEntry.absent(HiddenKeys.INCOMPLETE));
        }
        if (movesMain()) {
            // While ACL commands run here, they may send the target a later copy than this batch has.
            boolean isCopy =
                    hasLevel4 && from.has(target) && !auxiliary.ownerships().isAt(database, KeyOwnership.Stage.LEFT);
            batch.add(
                    isCopy ? MovedBatch.COPY_OF_USERS : MovedBatch.USERS,
                    auxiliary.users(database).copy()::writeTo);
            UsageByDay usage = auxiliary.usage(database).copy();
            batch.add(MovedBatch.USAGE, usage::writeTo);
            if (hasLevel3 && usage.hasExtras()) {
                batch.add(MovedBatch.USAGE_EXTRAS, usage::writeExtrasTo);
            }
            QueueUsage queue = auxiliary.queueUsage(database);
            if (hasLevel3 && !queue.isEmpty()) {
                batch.add(MovedBatch.QUEUE_USAGE, queue::writeTo);
            }
            if (hasLevel3) {
                auxiliary.topicUsage(database).ifPresent(topics -> batch.add(MovedBatch.TOPIC_USAGE, topics::writeTo));
            }
            ImportProgress last = auxiliary.importProgress(database);
            if (hasLevel4 && last.id() != 0) {
                // It has ended, because an active import prevents the switch.
                batch.add(MovedBatch.IMPORT, new ImportProgress(last.id(), last.commands(), 0)::writeTo);
            }
        } else if (hasLevel4 && auxiliary.users(database).version() > 0) {
            batch.add(MovedBatch.COPY_OF_USERS, auxiliary.users(database).copy()::writeTo);
        }
        KeyOwnership own = auxiliary.ownerships().partial(database);
        if (movesMain() || (hasLevel4 && own != null && !own.group().equals(from.main()))) {
            int kind = hasLevel4 ? MovedBatch.MORE_NONCES : MovedBatch.NONCES;
            auxiliary.nonces(database).ifPresent(nonces -> batch.add(kind, nonces.frozen()));
        } else if (hasLevel4) {
            Consumer<ByteWriter> header = out -> out.i64(epoch);
            auxiliary
                    .nonces(database)
                    .ifPresent(nonces -> batch.add(MovedBatch.MAIN_NONCES, header.andThen(nonces.frozen())));
        }
        DatabaseCopy copy = auxiliary.databases().find(database);
        if (copy != null) {
            batch.add(MovedBatch.RECORD, out -> {
                out.u8(movesMain() ? 1 : 0);
                copy.writeTo(out);
            });
        }
        long since = takenAnswersMillis;
        auxiliary
                .idempotencyTable(database)
                .ifPresent(kept -> batch.add(MovedBatch.IDEMPOTENCY_KEYS, kept.frozenSince(since)::writeTo));
        takenAnswersMillis = epochMillis;
        return batch;
    }

    /** Stops tracking changes, whether or not the copy is complete. */
    public void close() {
        keys.outboundKeys().end(this);
    }

    /**
     * Connects a group's keys to its current {@link OutboundKeys}, of which there is at most one.
     *
     * <p>Not replicated. The reader calls this under the group's shared lock, the applier under the exclusive lock.
     */
    public static final class Tracker {
        private final GroupKeys keys;
        private @Nullable OutboundKeys current;

        Tracker(GroupKeys keys) {
            this.keys = keys;
        }

        /**
         * Starts reading the keys that the new layout assigns to the target group; aborts any earlier copy.
         *
         * @param epoch the number of the group's last failover
         */
        public OutboundKeys begin(int database, Layout from, Layout to, String target, long epoch) {
            if (current != null) {
                current.fail("another move has started");
                end(current);
            }
            OutboundKeys started = new OutboundKeys(keys, database, from, to, target, epoch);
            current = started;
            attachAll(database);
            return started;
        }

        void end(OutboundKeys ended) {
            if (ended.equals(current)) {
                current = null;
                attachAll(ended.database());
            }
        }

        boolean isReading(int database) {
            return current != null && current.database() == database;
        }

        void fail(String reason) {
            if (current != null) {
                current.fail(reason);
            }
        }

        /** Records that a numbered database was flushed or swapped. */
        void onFlush(int database) {
            if (current != null && current.database() == database) {
                current.fail("a client flushed or swapped a numbered database");
            }
        }

        /** Attaches the current copy to the key table that now backs a numbered database. */
        void attach(int database, int number, NumberedKeys placed) {
            placed.outbound = current != null && current.database() == database ? current : null;
            placed.outboundNumber = number;
        }

        private void attachAll(int database) {
            for (int number = 0; number < GroupKeys.TABLES; number++) {
                if (keys.has(database, number)) {
                    attach(database, number, keys.at(database, number));
                }
            }
        }
    }
}
