// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Threshold;
import io.meridian.engine.cold.ColdSource;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.part.OutboundMove;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.value.Patchable;
import io.meridian.engine.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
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
public final class OutboundKeys implements NumberedKeys.Copy {
    /** The approximate batch size, which bounds how long the group's lock is held. */
    private static final Threshold BATCH_BYTES = new Threshold("move batch bytes", 192 << 10, 4 << 10);

    /** What a scanned key that does not move counts towards the batch size. */
    private static final int SKIPPED_KEY_BYTES = 32;

    /**
     * Limit (moves): Names of keys changed since they were copied (a move keeps no old values) | {CHANGED_BYTES_MAX} |
     * The copy restarts
     */
    private static final long CHANGED_BYTES_MAX = 64L << 20;

    /** Above this, changed keys are also read during the scan. */
    private static final Threshold MANY_CHANGED_BYTES =
            new Threshold("changed name bytes of a move's scan", (int) (CHANGED_BYTES_MAX / 4), 256);

    private static final int NAME_BYTES = 128;

    /** A smaller value is sent whole. */
    private static final Threshold PATCHED_BYTES_MIN =
            new Threshold("least bytes that a move patches", 256 << 10, 1 << 10);

    private final GroupKeys keys;
    private final int database;
    private final OutboundMove move;
    // In order of first change.
    private final Set<Effects.Name> changed = new LinkedHashSet<>();
    private long changedBytes;
    // What the target has of each large value that can be patched.
    private final Map<Effects.Name, Value> sent = new LinkedHashMap<>();
    private boolean hasTakenChanged;
    private boolean hasTakenHidden;
    // The scan position.
    private int number;
    private long tag;
    private String failure = "";

    /** The data captured under one hold of the lock. */
    public static final class Batch {
        private final long aheadMillis;
        private final ColdSource disk;
        private final int database;
        private final List<Consumer<ByteWriter>> items = new ArrayList<>();
        private long bytes;
        private Bytes largest = Bytes.EMPTY;
        private long largestBytes;
        private boolean hasFirstHidden;

        private Batch(GroupKeys keys, int database) {
            this.aheadMillis = keys.aheadMillis();
            this.disk = keys.coldValues().storage();
            this.database = database;
        }

        private long add(int number, Object slot) {
            Object frozen = Slot.frozen(slot);
            items.add(out -> MovedBatch.write(out, number, Slot.loadedOrFetched(database, number, frozen, disk)));
            long size = Slot.memoryBytes(slot);
            bytes += size;
            // The name is shown to operators, and that of a hidden key means nothing to them.
            if (size > largestBytes && number != HiddenKeyspace.NUMBER) {
                largest = Slot.key(frozen);
                largestBytes = size;
            }
            return size;
        }

        private void addPart(int kind, Consumer<ByteWriter> content) {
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
                MovedBatch.write(out, HiddenKeyspace.NUMBER, Slot.ofHidden(MovedBatch.INCOMPLETE, Bytes.EMPTY, 1));
            }
            items.forEach(item -> item.accept(out));
        }
    }

    private OutboundKeys(GroupKeys keys, OutboundMove move) {
        this.keys = keys;
        this.database = move.database();
        this.move = move;
    }

    /** Starts reading the keys that the new layout assigns to the target group; aborts any earlier copy. */
    public static OutboundKeys begin(GroupKeys keys, int database, Layout from, Layout to, String target) {
        OutboundKeys started = new OutboundKeys(keys, new OutboundMove(keys.context(), database, from, to, target));
        keys.databases().beginCopy(started);
        return started;
    }

    @Override
    public int database() {
        return database;
    }

    private boolean leaves(int keyNumber, Bytes key) {
        return keyNumber == HiddenKeyspace.NUMBER ? move.movesMain() : move.moves(key);
    }

    private long take(Batch batch, int keyNumber, Object slot) {
        if (keyNumber == HiddenKeyspace.NUMBER && !hasTakenHidden) {
            hasTakenHidden = true;
            batch.hasFirstHidden = true;
        }
        if (sent.isEmpty() && patchable(slot) == null) {
            return batch.add(keyNumber, slot);
        }
        Bytes key = Slot.key(slot).copy();
        Effects.Name name = new Effects.Name(database, keyNumber, key);
        Optional<Patchable.Patch> patch = patchOf(name, slot);
        Patchable value = patchable(slot);
        var _ = value == null ? sent.remove(name) : sent.put(name, value.frozen());
        if (patch.isEmpty()) {
            return batch.add(keyNumber, slot);
        }
        batch.items.add(out -> MovedBatch.write(out, keyNumber, key, patch.get()));
        batch.bytes += patch.get().bytes();
        return patch.get().bytes();
    }

    /** A slot's value if it is worth patching. A patch has no expiry, and the target could have removed the key. */
    private static @Nullable Patchable patchable(Object slot) {
        return slot instanceof KeyEntry entry
                        && !entry.isAbsent()
                        && entry.value instanceof Patchable value
                        && entry.expiry == KeyspaceView.NEVER
                        && value.memoryBytes() >= PATCHED_BYTES_MIN.get()
                ? value
                : null;
    }

    private Optional<Patchable.Patch> patchOf(Effects.Name name, Object slot) {
        Value older = sent.get(name);
        Patchable value = patchable(slot);
        return older == null || value == null ? Optional.empty() : value.patchFrom(older);
    }

    @Override
    public void beforeChange(int keyNumber, int keyTag, Bytes key) {
        if (keyNumber == HiddenKeyspace.NUMBER && move.initialLevel() < FeatureLevels.LEVEL_3 && move.movesMain()) {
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

    @Override
    public void fail(String reason) {
        failure = reason;
        changed.clear();
        sent.clear();
    }

    /** Why the copy must be restarted, or empty if it can continue. Take no more batches after a failure. */
    public Optional<String> failure() {
        return Optional.of(failure).filter(reason -> !reason.isEmpty());
    }

    /** Whether the initial scan is complete. */
    public boolean isScanComplete() {
        return number == (move.movesMain() ? NumberedKeys.TABLES : GroupKeys.NUMBERS);
    }

    /** Takes the next batch of the scan, which may be empty, or a batch of changed keys if many have piled up. */
    public Batch takeNext() {
        // Alternate, so that keys that keep changing cannot starve the scan.
        hasTakenChanged = !hasTakenChanged && hasManyChanges();
        if (hasTakenChanged) {
            return takeChanged();
        }
        Batch batch = new Batch(keys, database);
        int walked = number;
        tag = keys.at(database, number)
                .visitFrom(
                        tag,
                        BATCH_BYTES.get(),
                        slot -> leaves(walked, Slot.key(slot)) ? take(batch, walked, slot) : SKIPPED_KEY_BYTES);
        if (tag == KeyTable.TAG_END) {
            number++;
            tag = 0;
        }
        return batch;
    }

    /** Whether changed keys must be taken soon, before their names exceed the memory limit. */
    public boolean hasManyChanges() {
        return changedBytes > MANY_CHANGED_BYTES.get();
    }

    /** How many keys changed after they were read. */
    public int changedCount() {
        return changed.size();
    }

    /** Takes a batch of changed keys, oldest change first. After the first round, it would tear the copy. */
    public Batch takeChanged() {
        return takeChanged(BATCH_BYTES.get());
    }

    private Batch takeChanged(long bytesMax) {
        Batch batch = new Batch(keys, database);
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
            long size = slot == null
                    ? name.key().length()
                    : patchOf(name, slot).map(Patchable.Patch::bytes).orElse(Slot.memoryBytes(slot));
            bytes += size;
            largestBytes = Math.max(largestBytes, size);
            if (bytes - largestBytes > bytesMax) {
                return true;
            }
        }
        return false;
    }

    /**
     * Takes all changed keys and the state of the parts that the target group may not have yet, in one batch. Once the
     * scan is complete, that makes the copy complete.
     *
     * @param epochMillis the time of the last applied entry
     */
    public Batch takeRound(long epochMillis) {
        Batch batch = takeChanged(Long.MAX_VALUE);
        assert changed.isEmpty() && (changedBytes == 0 || !failure.isEmpty()) : "a round leaves changes behind";
        record Item(int tag, Runnable addition) {}
        List<Item> items = new ArrayList<>();
        if (hasTakenHidden && isScanComplete()) {
            items.add(new Item(
                    MovedBatch.DELETED,
                    () -> batch.add(HiddenKeyspace.NUMBER, KeyEntry.absent(MovedBatch.INCOMPLETE))));
        }
        keys.parts()
                .send(move, epochMillis, (tag, content) -> items.add(new Item(tag, () -> batch.addPart(tag, content))));
        items.sort(Comparator.comparingInt(item -> MovedBatch.positionOf(item.tag)));
        items.forEach(item -> item.addition.run());
        return batch;
    }

    /** Stops tracking changes, whether or not the copy is complete. */
    public void close() {
        keys.databases().endCopy(this);
    }
}
