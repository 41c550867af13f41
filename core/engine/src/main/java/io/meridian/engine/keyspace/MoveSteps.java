// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.part.HistoryChange.Cause;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.KeyOwnership.Stage;
import io.meridian.engine.placement.KeyOwnerships;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.usage.StorageLedger;
import io.meridian.engine.value.ValueTypes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * The replicated steps by which a group receives or gives away a database's keys (ADR 0059).
 *
 * <p>Each step returns the resulting ownership, or throws without changing anything. Moved keys cause no keyspace
 * notifications. An instance serves one mutation, under the group's exclusive lock.
 */
public final class MoveSteps {
    /** The error for a step after another mover, or a client's FLUSHDB, has changed the move's state. */
    public static final Reply.Failure SUPERSEDED = new Reply.Failure("ERR the move is not where its mover left it");

    /** How many keys one sweep step examines, which takes a millisecond or two. */
    private static final Threshold SWEPT_KEYS = new Threshold("swept keys per step", 4_096, 16);

    private final GroupKeys keys;
    private final KeyOwnerships ownerships;
    private final StorageLedger storage;
    private final Flushes flushes;
    private final DatabaseContents contents;
    private final int database;
    private final long nowMillis;
    private final long version;

    MoveSteps(GroupKeys keys, int database, long nowMillis, long version) {
        this.keys = keys;
        this.ownerships = keys.context().ownerships();
        this.storage = keys.core().storage();
        this.flushes = new Flushes(keys);
        this.contents = new DatabaseContents(keys);
        this.database = database;
        this.nowMillis = nowMillis;
        this.version = version;
    }

    /**
     * Adopts the current layout, unless the group already has or is leaving for a later one.
     *
     * <p>Any incoming move is abandoned, and keys that the layout assigns elsewhere are swept. Throws if the layout
     * assigns the group keys that it never received.
     */
    public KeyOwnership adopt(String group, Layout current) {
        KeyOwnership now = ownerships.all().get(database);
        if (now == null) {
            return begin(group, current);
        }
        if (now.next().generation() > current.generation()) {
            return now;
        }
        if (current.assignsMoreTo(group, now.next())) {
            throw new CommandException("ERR group " + group + " is to have keys that never arrived there");
        }
        boolean isClean = now.stage() == Stage.SETTLED && !now.next().assignsMoreTo(group, current);
        return put(now.at(isClean ? Stage.SETTLED : Stage.SWEEPING, current, current));
    }

    /** A group's first step for this database; until now it served every key that it was asked for. */
    private KeyOwnership begin(String group, Layout current) {
        boolean hasKeys = keys.memoryBytes(database) > 0;
        if (hasKeys && current.generation() == 0 && !current.has(group)) {
            throw new CommandException("ERR group " + group
                    + " has keys of the database, which is configured for group " + current.main());
        }
        return put(new KeyOwnership(
                group, current, current, current.generation() == 0 ? Stage.SETTLED : Stage.SWEEPING, 1, 0));
    }

    /** Removes more of the keys that the group does not serve, if it is in the SWEEPING stage. */
    public KeyOwnership sweep() {
        KeyOwnership now = ownership();
        if (now.stage() != Stage.SWEEPING) {
            return now;
        }
        int number = (int) (now.sweptTo() >>> Integer.SIZE);
        long tag = Integer.toUnsignedLong((int) now.sweptTo());
        if (!now.servesAny()) {
            keys.databases().dropAll(database);
            number = GroupKeys.NUMBERS;
        }
        while (number < GroupKeys.NUMBERS && keys.at(database, number).table.size() == 0) {
            flushes.drop(database, number++);
            tag = 0;
        }
        if (number == GroupKeys.NUMBERS) {
            long foreignBytes = now.isMain() ? 0 : keys.databases().hiddenBytes(database);
            if (foreignBytes > 0) {
                flushes.drop(database, HiddenKeyspace.NUMBER);
                storage.removedForeign(database, foreignBytes, keys.wallSecond(nowMillis));
            }
            keys.parts().dropMoved(database, now);
            return put(now.swept(Stage.SETTLED, 0));
        }
        NumberedKeys held = keys.at(database, number);
        List<Bytes> foreignKeys = new ArrayList<>();
        long next = held.visitFrom(tag, SWEPT_KEYS.get(), slot -> {
            if (!now.serves(Slot.key(slot))) {
                foreignKeys.add(Slot.key(slot));
            }
            return 1;
        });
        long bytesBefore = keys.memoryBytes(database);
        assert foreignKeys.stream().noneMatch(key -> keys.serves(database, key)) : "a served key is swept";
        assert next > tag : "the sweep makes no progress";
        foreignKeys.forEach(held::remove);
        storage.removedForeign(database, bytesBefore - keys.memoryBytes(database), keys.wallSecond(nowMillis));
        // The end tag carries over into the next numbered database.
        return put(now.swept(Stage.SWEEPING, ((long) number << Integer.SIZE) + next));
    }

    /**
     * Resumes serving any keys that the group gave away, and fences out earlier movers.
     *
     * @param current the layout in effect, with a recent fence of the other group if that may have been failed over
     */
    public KeyOwnership resume(long revision, Layout current) {
        KeyOwnership now = at(revision);
        KeyOwnership resumed = put(now.at(now.stage() == Stage.LEFT ? Stage.SETTLED : now.stage()));
        if (resumed.isMain() && !now.isMain() && mayHaveLostWrites(now, current)) {
            historyChanged(Cause.RESUMED);
        }
        return resumed;
    }

    /** Whether the group that was to become the main group may have served, and then lost that in a failover. */
    private static boolean mayHaveLostWrites(KeyOwnership left, Layout current) {
        String target = left.next().main();
        return current.generation() > left.layout().generation()
                || epochOf(target, current) > epochOf(target, left.next());
    }

    private static long epochOf(String group, Layout layout) {
        return layout.fences().stream()
                .filter(fence -> fence.group().equals(group))
                .mapToLong(Layout.Fence::epoch)
                .max()
                .orElse(0);
    }

    /** Stops serving the keys that the next layout assigns to another group. */
    public KeyOwnership leave(long revision, Layout next) {
        KeyOwnership now = at(revision, Stage.SETTLED);
        if (keys.context().restoreLocks().isHeld(database)) {
            throw new CommandException("ERR a backup is being restored into the database");
        }
        if (keys.core().imports().of(database).isActive(nowMillis)) {
            throw new CommandException("ERR an import into the database is under way");
        }
        KeyOwnership left = put(now.at(Stage.LEFT, now.layout(), next));
        if (now.isMain() && !left.isMain()) {
            historyChanged(Cause.MOVED_OUT);
        }
        return left;
    }

    /** Records that the other group serves the keys that this one has given away, so that expiry may resume. */
    public KeyOwnership keep(long revision) {
        KeyOwnership kept = at(revision, Stage.LEFT).swept(Stage.LEFT, 1);
        ownerships.put(database, kept);
        return kept;
    }

    /** Makes a restored state stop serving the database; see {@link KeyOwnership#contestedBy}. */
    public KeyOwnership contest(String group, List<String> contenders) {
        KeyOwnership now = ownerships.all().getOrDefault(database, KeyOwnership.initial(group, Layout.first(group)));
        // The group will resume as settled, so it must have no foreign keys.
        while (now.stage() == Stage.SWEEPING) {
            now = sweep();
        }
        return put(now.contestedBy(contenders));
    }

    /** Starts receiving keys, without serving them yet. */
    public KeyOwnership startReceiving(long revision) {
        return put(at(revision, Stage.SETTLED).at(Stage.ARRIVING));
    }

    /**
     * Receives the next chunk of a batch that {@link OutboundKeys} wrote; the last chunk applies the batch.
     *
     * @param isCompressed with the last chunk, whether all are {@link io.meridian.engine.codec.ZlibChunks}
     */
    public KeyOwnership receive(long revision, Bytes chunk, boolean isLast, boolean isCompressed, ValueTypes types) {
        KeyOwnership now = at(revision, Stage.ARRIVING);
        Optional<CommandException> unpatched = Optional.empty();
        if (isLast) {
            Queue<Bytes> batch = new ArrayDeque<>(ownerships.takeChunks(database));
            batch.add(chunk);
            long bytesBefore = keys.memoryBytes(database);
            unpatched = MovedBatch.apply(batch, isCompressed, keys, database, version, types, nowMillis);
            if (!now.isMain()) {
                historyChanged(Cause.ARRIVING);
            }
            if (keys.featureLevel() >= FeatureLevels.LEVEL_3) {
                storage.arrived(database, keys.memoryBytes(database) - bytesBefore, keys.wallSecond(nowMillis));
            }
        } else {
            ownerships.addChunk(database, chunk);
        }
        // The revision advances in any case. The mover does not learn it, so it must start again, whereas the replay of
        // a move that once succeeded continues without that value.
        KeyOwnership next = put(now.at(Stage.ARRIVING));
        if (unpatched.isPresent()) {
            throw unpatched.get();
        }
        return next;
    }

    /** Starts serving the received keys. */
    public KeyOwnership startServing(long revision, Layout next) {
        KeyOwnership now = at(revision, Stage.ARRIVING);
        keys.effects().usersChanged(database);
        storage.startServing(database, keys.wallSecond(nowMillis));
        keys.residency().arrived(database);
        KeyOwnership serving = put(now.at(Stage.SETTLED, next, next));
        if (serving.isMain() && !now.isMain() && hasIncompleteHiddenKeys()) {
            // The source was lost during the copy. Hidden keys refer to each other, so a part of them is unusable.
            contents.keepingSecrets(database, version, nowMillis, () -> flushes.drop(database, HiddenKeyspace.NUMBER));
        }
        if (serving.isMain() && !now.isMain()) {
            historyChanged(Cause.MOVED_IN);
        }
        return serving;
    }

    private boolean hasIncompleteHiddenKeys() {
        return keys.databases().hiddenBytes(database) > 0
                && keys.at(database, HiddenKeyspace.NUMBER).find(MovedBatch.INCOMPLETE) != null;
    }

    private KeyOwnership ownership() {
        KeyOwnership now = ownerships.all().get(database);
        if (now == null) {
            throw new CommandException(SUPERSEDED);
        }
        return now;
    }

    private KeyOwnership at(long revision) {
        if (ownership().revision() != revision) {
            throw new CommandException(SUPERSEDED);
        }
        return ownership();
    }

    private KeyOwnership at(long revision, Stage stage) {
        if (ownership().stage() != stage) {
            throw new CommandException(SUPERSEDED);
        }
        return at(revision);
    }

    private KeyOwnership put(KeyOwnership now) {
        storage.beforeStep(database, now, keys.wallSecond(nowMillis));
        KeyOwnership before = ownerships.all().get(database);
        assert now.stage() == Stage.LEFT || now.next().equals(now.layout()) : "two layouts outside a switch";
        assert before == null || now.revision() >= before.revision() : "the revision goes back";
        assert before == null || now.layout().generation() >= before.layout().generation() : "the layout goes back";
        assert before == null || mayFollow(before.stage(), now.stage()) : "a stage is skipped";
        ownerships.put(database, now);
        if (isMainOfSplit(now) && (before == null || !isMainOfSplit(before))) {
            historyChanged(Cause.SPLIT);
        }
        if (now.sharesUsers() && (before == null || !before.sharesUsers())) {
            historyChanged(Cause.SPLITTING);
        }
        return now;
    }

    /** Keys arrive only in a group that has no foreign ones, and none leave during a sweep. */
    private static boolean mayFollow(Stage before, Stage now) {
        return switch (now) {
            case ARRIVING -> before == Stage.SETTLED || before == Stage.ARRIVING;
            case LEFT -> before != Stage.SWEEPING;
            case SETTLED, SWEEPING -> true;
        };
    }

    private void historyChanged(Cause cause) {
        contents.historyChanged(database, cause, version, nowMillis);
    }

    private static boolean isMainOfSplit(KeyOwnership ownership) {
        return ownership.isMain() && ownership.layout().isSplit();
    }
}
