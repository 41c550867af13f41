// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.part;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.FailureKind;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.placement.KeyOwnership;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;

/** What ACL commands have changed about each database's users. The other groups of a split database have copies. */
public final class UsersPart implements DatabasePart {
    private static final int TAG = 2;
    private static final int MOVE_TAG = 3;

    /** In a move: a copy, which replaces only an earlier one. */
    private static final int COPY_TAG = 28;

    private static final PartSpec SPEC =
            PartSpec.of("users", PartSpec.Scope.MAIN_GROUP, TAG).movedAs(MOVE_TAG, COPY_TAG);

    private final PartContext group;
    // Concurrent, because INFO reads the sizes without the lock.
    private final Map<Integer, AclUsers> users = new ConcurrentSkipListMap<>();
    private Map<Integer, AclUsers> published = Collections.emptyMap();
    // The databases whose users changed after the last call of immutableCopy.
    private final TreeSet<Integer> changed = new TreeSet<>();

    UsersPart(PartContext group) {
        this.group = group;
    }

    /** A database's user changes on top of the configuration, for reading only. */
    public AclUsers of(int database) {
        return users.getOrDefault(database, AclUsers.NONE);
    }

    /** A database's users, for modification by a log entry. Watchers are notified as for a changed key. */
    public AclUsers toChange(int database) {
        group.effects().usersChanged(database);
        changed.add(database);
        return users.computeIfAbsent(database, _ -> charged(database, new AclUsers()));
    }

    public void replace(int database, AclUsers others) {
        Optional.ofNullable(users.put(database, charged(database, others))).ifPresent(AclUsers::release);
        changed.add(database);
    }

    /** Forgets what ACL commands have changed about some users. */
    public void reset(int database, List<Bytes> names) {
        if (users.containsKey(database)) {
            names.forEach(toChange(database)::reset);
        }
    }

    /** The users of other databases are not in the memory account, because changing it needs a feature level. */
    private AclUsers charged(int database, AclUsers own) {
        if (DatabaseIds.isCreated(database)) {
            own.chargeTo(group.memory()::add, bytes -> checkBytes(database, bytes));
        }
        return own;
    }

    private void checkBytes(int database, long bytes) {
        group.budget().checkNotOverdrawn();
        long limit = group.limitsOf(database).userBytes();
        if (bytes > limit) {
            throw new CommandException(FailureKind.OOM.failure(
                    "the users of this database may take " + limit + " bytes: ACL DELUSER removes some"));
        }
    }

    /** All databases' user changes, readable without a lock. This call needs the exclusive lock. */
    public Map<Integer, AclUsers> immutableCopy() {
        if (!changed.isEmpty()) {
            Map<Integer, AclUsers> next = new TreeMap<>(published);
            for (int database : changed) {
                next.compute(
                        database,
                        (_, _) -> of(database).isEmpty() ? null : of(database).copy());
            }
            changed.clear();
            published = Collections.unmodifiableMap(next);
        }
        return published;
    }

    /** Makes the users of each split database supersede all copies that its other groups have. */
    public void startTerms(long wallSecond) {
        group.ownerships().all().forEach((database, ownership) -> {
            if (ownership.sharesUsers()) {
                toChange(database).startTerm(wallSecond);
            }
        });
    }

    @Override
    public PartSpec spec() {
        return SPEC;
    }

    @Override
    public void freeze(SnapshotItems out) {
        users.values().removeIf(AclUsers::isEmpty);
        users.forEach((database, own) -> out.add(TAG, database, own.copy()::writeTo));
    }

    @Override
    public void load(int tag, int database, ByteReader in) {
        replace(database, AclUsers.readFrom(in));
    }

    @Override
    public void send(OutboundMove move, MoveItems out) {
        AclUsers own = of(move.database());
        boolean allowsCopies = move.allows(FeatureLevels.LEVEL_4);
        if (move.movesMain()) {
            // While ACL commands run here, they may send the target a later copy than this batch has.
            boolean isCopy = allowsCopies && move.isTargetServing() && !move.hasLeft();
            out.add(isCopy ? COPY_TAG : MOVE_TAG, own.copy()::writeTo);
        } else if (allowsCopies && own.version() > 0) {
            out.add(COPY_TAG, own.copy()::writeTo);
        }
    }

    @Override
    public void receive(int tag, Arrival batch, ByteReader in) {
        if (tag == COPY_TAG) {
            var _ = batch.steps().copyUsers(batch.database(), AclUsers.readFrom(in));
        } else {
            replace(batch.database(), AclUsers.readFrom(in));
        }
    }

    /** Users with a version stay as a copy while the group serves any keys. */
    @Override
    public boolean staysAfterMove(int database, KeyOwnership now) {
        return now.isMain() || (now.servesAny() && of(database).version() != 0);
    }

    @Override
    public void drop(int database) {
        AclUsers old = users.remove(database);
        if (old != null) {
            old.release();
            changed.add(database);
        }
    }

    @Override
    public long chargedBytes(int database) {
        return of(database).memoryBytes();
    }

    @Override
    public Runnable checkpoint(int database) {
        AclUsers saved = of(database).copy();
        return () -> replace(database, saved);
    }

    @Override
    public void historyChanged(HistoryChange change) {
        if (change.cause() == HistoryChange.Cause.SPLITTING && group.featureLevel() >= FeatureLevels.LEVEL_4) {
            // The copies may be from another main group, or from a history that this one has lost.
            toChange(change.database()).startTerm(change.wallSecond());
        }
    }

    @Override
    public void groupHistoryChanged(long groupEpoch, long wallSecond) {
        if (group.featureLevel() >= FeatureLevels.LEVEL_4) {
            startTerms(wallSecond);
        }
    }
}
