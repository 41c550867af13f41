// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.usage;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.KeyOwnership.Stage;
import io.meridian.engine.placement.KeyOwnerships;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The storage history of the keys that a group serves, by database. Replicated, and empty below feature level 3.
 *
 * <p>A database's history is the sum over the groups of its layout. A group that gives away its last keys hands its
 * history to the receiver. While a move leaves <em>foreign</em> keys in a group, which it holds but does not serve,
 * they are not counted twice: arriving keys are left out as they arrive, and old keys, whose size is known only when
 * they are removed, are refunded then.
 *
 * <p>Changed under the group's exclusive lock, read under its shared lock.
 */
public final class StorageLedger {

    /** An awake database removes its expired keys sooner than this. */
    private static final long REFUND_SECONDS_MIN = 2;

    /** A sleeping database's expired keys are removed after an hour. */
    private static final long REFUND_SECONDS_MAX = 2 * 3_600;

    private static final int TOUCHED_INITIAL = 16;

    private final KeyOwnerships ownerships;
    private final DatabaseMap<Account> accounts = new DatabaseMap<>();
    // The databases whose size the current entry may have changed. Empty between entries.
    private int[] touched = new int[TOUCHED_INITIAL];
    private int touchedCount;

    private static final class Account {
        final StorageByDay history;
        // The size of the foreign keys that arrived in the current move, and since when the group may have others.
        // Outside a move, the time before which nothing is refunded.
        long arrivedBytes;
        long unsettledSecond;
        // The history of the group whose keys are arriving. It counts only once the move succeeds.
        @Nullable
        StorageByDay arrivedHistory;

        Account(StorageByDay history) {
            this.history = history;
        }
    }

    public StorageLedger(KeyOwnerships ownerships) {
        this.ownerships = ownerships;
    }

    /** Announces that the current entry may change a database's size. Must be called alike on every replica. */
    public void touch(int database) {
        if (touchedCount == 0 || touched[touchedCount - 1] != database) {
            if (touchedCount == touched.length) {
                touched = Arrays.copyOf(touched, 2 * touchedCount);
            }
            touched[touchedCount++] = database;
        }
    }

    /**
     * Records the sizes of the databases that the entry has touched.
     *
     * @param heldBytes the size of all keys of a database in this group, foreign ones included
     */
    public void endEntry(int featureLevel, long nowSecond, IntToLongFunction heldBytes) {
        for (int i = 0; i < touchedCount && featureLevel >= FeatureLevels.LEVEL_3; i++) {
            record(touched[i], heldBytes.applyAsLong(touched[i]), nowSecond);
        }
        touchedCount = 0;
    }

    private void record(int database, long heldBytes, long nowSecond) {
        KeyOwnership partial = ownerships.partial(database);
        Account account = accounts.get(database);
        // A group that serves nothing keeps its last size, so that the pause of a move is counted whichever way it
        // ends.
        if ((partial != null && !partial.servesAny()) || (account == null && heldBytes == 0)) {
            return;
        }
        if (account == null) {
            account = open(database, nowSecond);
        }
        long servedBytes = Math.max(0, heldBytes - account.arrivedBytes);
        if (servedBytes != account.history.bytes()) {
            account.history.resize(servedBytes, nowSecond);
        }
    }

    private Account open(int database, long nowSecond) {
        Account account = accounts.get(database);
        if (account == null) {
            account = new Account(new StorageByDay(nowSecond));
            account.unsettledSecond = nowSecond;
            accounts.put(database, account);
        }
        return account;
    }

    /** Follows a move step, before the new ownership is stored. */
    public void beforeStep(int database, KeyOwnership next, long nowSecond) {
        Account account = accounts.get(database);
        if (account == null) {
            return;
        }
        KeyOwnership before = ownerships.all().get(database);
        if (before == null || before.stage() == Stage.SETTLED) {
            account.unsettledSecond = nowSecond;
        }
        if (next.stage() == Stage.SETTLED) {
            account.arrivedBytes = 0;
        }
        if (next.stage() != Stage.ARRIVING) {
            account.arrivedHistory = null;
        }
    }

    /** Records by how much a batch of moved keys has changed the size. */
    public void arrived(int database, long moreBytes, long nowSecond) {
        Account account = open(database, nowSecond);
        account.arrivedBytes = Math.max(0, account.arrivedBytes + moreBytes);
    }

    /** Keeps the history of the group whose keys are arriving, in place of any earlier copy. */
    public void historyArrived(int database, StorageByDay history, long nowSecond) {
        open(database, nowSecond).arrivedHistory = history;
    }

    /** Takes over the history that has arrived, because the group now serves the keys. */
    public void startServing(int database, long nowSecond) {
        Account account = accounts.get(database);
        if (account != null && account.arrivedHistory != null) {
            account.history.add(account.arrivedHistory, nowSecond);
        }
    }

    /** Records the removal of foreign keys. It matters only to a group that serves other keys of their database. */
    public void removedForeign(int database, long bytes, long nowSecond) {
        Account account = accounts.get(database);
        KeyOwnership partial = ownerships.partial(database);
        if (account != null && bytes > 0 && partial != null && partial.servesAny()) {
            long uncounted = Math.min(bytes, account.arrivedBytes);
            account.arrivedBytes -= uncounted;
            account.history.refund(bytes - uncounted, account.unsettledSecond, nowSecond);
        }
    }

    /** Takes back what was counted for a key between its expiry and its removal, which sleep delays. */
    public void removedExpired(int database, long bytes, long expirySecond, long nowSecond) {
        Account account = nowSecond - expirySecond < REFUND_SECONDS_MIN ? null : accounts.get(database);
        if (account != null && ownerships.partial(database) == null) {
            long earliestSecond = Math.max(account.unsettledSecond, nowSecond - REFUND_SECONDS_MAX);
            account.history.refund(bytes, Math.max(expirySecond, earliestSecond), nowSecond);
        }
    }

    /** Records that an import or restore stores keys. They may have expired already, and were not counted until now. */
    public void imported(int database, long nowSecond) {
        Account account = accounts.get(database);
        if (account != null && ownerships.partial(database) == null) {
            account.unsettledSecond = nowSecond;
        }
    }

    public void drop(int database) {
        var _ = accounts.remove(database);
    }

    /** This group's part of a database's history, for reading only; empty if it has never stored anything. */
    public Optional<StorageByDay> find(int database) {
        return Optional.ofNullable(accounts.get(database)).map(account -> account.history);
    }

    /**
     * Captures each database's state as an action that serializes it later.
     *
     * <pre>
     * storage = history arrivedBytes:varint unsettled:i64 (0 | 1 history)       see StorageByDay
     * </pre>
     */
    public void freeze(ObjIntConsumer<Consumer<ByteWriter>> frozen) {
        accounts.forEach((account, database) -> {
            StorageByDay history = account.history.copy();
            long arrivedBytes = account.arrivedBytes;
            long unsettledSecond = account.unsettledSecond;
            StorageByDay arrived = account.arrivedHistory;
            frozen.accept(
                    out -> {
                        history.writeTo(out);
                        out.varint(arrivedBytes);
                        out.i64(unsettledSecond);
                        out.u8(arrived == null ? 0 : 1);
                        if (arrived != null) {
                            arrived.writeTo(out);
                        }
                    },
                    database);
        });
    }

    public void readFrom(int database, ByteReader in) {
        Account account = new Account(StorageByDay.readFrom(in));
        account.arrivedBytes = in.varint();
        account.unsettledSecond = in.i64();
        account.arrivedHistory = in.u8() == 0 ? null : StorageByDay.readFrom(in);
        accounts.put(database, account);
    }
}
