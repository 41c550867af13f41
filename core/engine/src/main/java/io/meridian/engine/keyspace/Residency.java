// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Digest;
import io.meridian.engine.DueHeap;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.SipHash;
import io.meridian.engine.Threshold;
import io.meridian.engine.cold.ColdSource;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.eviction.AccessClock;
import io.meridian.engine.lock.ReaderGate;
import io.meridian.engine.part.PartContext;
import io.meridian.engine.value.ValueTypes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Which of a group's databases are in memory on this replica, and the steps by which they sleep and wake (ADR 0078).
 *
 * <p>None of this is replicated, and no result of an entry may depend on it. An entry that touches a sleeping database
 * wakes it; a query outside an entry fails with {@code Errors.ASLEEP}. Methods need the group's shared lock unless they
 * say otherwise.
 */
public final class Residency {
    /** A smaller database stays in memory: its stub and its file would cost about as much. */
    public static final Threshold SLEEP_BYTES_MIN = new Threshold("least bytes that sleep", 4 << 10, 256);

    private static final int NONE = -1;

    /** The replica's disk and policy. Its methods are called under the group's lock. */
    public interface Host {
        /** Reads a sleeping database's file; throws an unchecked exception if it cannot. */
        Loaded load(SleepingKeys stub);

        /** The size up to which a database may sleep; 0 if it may not. */
        default long sleepBytesMax(int database) {
            return 0;
        }

        /**
         * Reports that the state no longer refers to a file.
         *
         * @param isDropped whether the keys were removed, as opposed to changed
         */
        default void released(SleepingKeys file, boolean isDropped) {}

        /** Reports that the leader is about to write to a sleeping database. */
        default void expectWrite(int database) {}

        /** See {@link Residency#prepareLoad}. */
        default void prepareLoad(int database, long partsBytes, long bytes) {}
    }

    /**
     * A resident database that may sleep.
     *
     * @param usedMillis when a command last used its keys; see {@code AccessClock.millis}
     * @param isUnused whether its keys came from another group at that time, and have not been used since
     */
    public record Candidate(int database, long bytes, long usedMillis, boolean isUnused) {}

    private final PartContext context;
    private final AccessClock useClock;
    private final Supplier<ReaderGate> readers;
    private final Databases databases;
    private final SipHash hash;

    /** The sleeping databases in which a key or a hash field has an expiry. */
    final DueHeap<DatabaseKeys> expiring = new DueHeap<>();

    private Host host = stub -> {
        throw new IllegalStateException("database " + stub.database() + " is asleep, and its file is not at hand");
    };

    private final AtomicInteger sleepingCount = new AtomicInteger();
    private long sleepingBytes;
    private long sleepableBytes;
    // The largest database that may sleep, among those that have changed or been reviewed since the previous one
    // shrank.
    private @Nullable DatabaseKeys largest;

    // The database that the applier works on, which must not fall asleep, and the same once no reader can touch it.
    private int pinned = NONE;
    private int applying = NONE;
    private @Nullable RuntimeException failedWake;

    Residency(Databases databases, NumberedKeys.Common common, PartContext context, Supplier<ReaderGate> readers) {
        this.context = context;
        this.useClock = common.useClock();
        this.readers = readers;
        this.databases = databases;
        this.hash = common.hash();
    }

    /** Sets the host, and counts all resident databases as just used. Needs the exclusive lock. */
    public void host(Host files) {
        host = files;
        for (DatabaseKeys database : databases.resident) {
            database.usedMillis = useClock.millis();
            review(database);
        }
    }

    Host host() {
        return host;
    }

    /** A database's stub; null unless it is asleep. Needs no lock. */
    public @Nullable SleepingKeys stubOf(int database) {
        DatabaseKeys keys = sleepingCount.get() == 0 ? null : databases.find(database);
        return keys == null ? null : keys.stub;
    }

    /** The file that holds exactly a database's keys, asleep or not; null if none does. Needs no lock. */
    public @Nullable SleepingKeys fileOf(int database) {
        DatabaseKeys keys = databases.find(database);
        return keys == null ? null : keys.file;
    }

    /** The stubs of all sleeping databases, in ascending order of id. */
    public List<SleepingKeys> sleepers() {
        List<SleepingKeys> all = new ArrayList<>();
        databases.byId.forEach((database, _) -> {
            SleepingKeys stub = database.stub;
            if (stub != null) {
                all.add(stub);
            }
        });
        return all;
    }

    /** Needs no lock. */
    public int sleepingCount() {
        return sleepingCount.get();
    }

    /** The part of the memory account that is not on this node's heap. */
    public long sleepingBytes() {
        return sleepingBytes;
    }

    /** The bytes of the resident databases that may sleep. */
    public long sleepableBytes() {
        return sleepableBytes;
    }

    /** The bytes that restores have staged. They cannot sleep. */
    public long stagedBytes() {
        return databases.stagedBytes;
    }

    /**
     * Whether a restore has locked a database's keys to replace them. No command uses them, so they may sleep whatever
     * their rule says, and leave their memory to the backup. Needs no lock.
     */
    public boolean isBeingReplaced(int database) {
        DatabaseKeys keys = databases.find(database);
        return keys != null && keys.isBeingReplaced;
    }

    /** The bytes of the largest database that may sleep and is in use. A larger idle one may be overlooked. */
    public long largestSleepableBytes() {
        return largest == null ? 0 : largest.sleepableBytes;
    }

    /** Asks the host again whether a database may sleep; null if it may not. One thread at a time. */
    public @Nullable Candidate review(int database) {
        DatabaseKeys keys = databases.find(database);
        if (keys == null) {
            return null;
        }
        review(keys);
        return candidateOf(keys);
    }

    void review(DatabaseKeys database) {
        database.isColdEnabled = databases.cold.isEnabled(database.id);
        RestoreLock lock = context.restoreLocks().of(database.id);
        database.isBeingReplaced = lock.isCancellable(lock.id());
        if (database.isBeingReplaced) {
            database.sleepBytesMax = Long.MAX_VALUE;
            largest = database.equals(largest) ? null : largest;
        } else {
            database.sleepBytesMax =
                    context.featureLevel() >= FeatureLevels.LEVEL_3 ? host.sleepBytesMax(database.id) : 0;
        }
        recount(database);
    }

    void recount(DatabaseKeys database) {
        long bytes = database.bytes;
        boolean maySleep = bytes >= SLEEP_BYTES_MIN.get()
                && bytes <= database.sleepBytesMax
                && database.stub == null
                && !database.mustStayAwake();
        long now = maySleep ? bytes - database.coldBytes : 0;
        database.recountSpillable(maySleep);
        sleepableBytes += now - database.sleepableBytes;
        database.sleepableBytes = now;
        if (now > largestSleepableBytes() && !database.isBeingReplaced) {
            largest = database;
        }
    }

    private static @Nullable Candidate candidateOf(DatabaseKeys keys) {
        return keys.sleepableBytes == 0
                ? null
                : new Candidate(keys.id, keys.sleepableBytes, keys.usedMillis, keys.isUnused);
    }

    /** Visits the resident databases that may sleep now. */
    public void forEachCandidate(Consumer<Candidate> action) {
        for (DatabaseKeys database : databases.resident) {
            Candidate candidate = candidateOf(database);
            if (candidate != null && !isPinned(database)) {
                action.accept(candidate);
            }
        }
    }

    /** Whether a command of this database is being applied, although readers may be admitted. */
    boolean isInUseByEntry(DatabaseKeys database) {
        return database.id == pinned;
    }

    private boolean isPinned(DatabaseKeys database) {
        return database.id == pinned || databases.isBeingCopied(database.id);
    }

    /**
     * Starts copying a database's keys for its file; null if it is asleep, has no keys, must stay awake, or the level
     * is too low.
     */
    public @Nullable Departure beginSleep(int database) {
        DatabaseKeys keys = databases.find(database);
        boolean isPossible = keys != null
                && keys.stub == null
                && keys.size > 0
                && database != pinned
                && !keys.mustStayAwake()
                && !keys.hasLostValues();
        return isPossible && context.featureLevel() >= FeatureLevels.LEVEL_3
                ? new Departure(
                        Objects.requireNonNull(keys), databases.hidden.summarize(keys), databases.cold.storage())
                : null;
    }

    /**
     * A database's keys on their way into a file. Unlike a snapshot it retains no old values and excludes no other
     * walk: any change of the keys makes it void.
     */
    public static final class Departure {
        private final DatabaseKeys database;
        private final long changes;
        private final long bytes;
        private final long firstExpiry;
        private final SleepingKeys.Hidden hidden;
        private final @Nullable SleepingKeys file;
        private final List<SleepingKeys.Counts> counts = new ArrayList<>();
        private final KeysSnapshot keys;

        private Departure(DatabaseKeys database, SleepingKeys.Hidden hidden, ColdSource disk) {
            this.database = database;
            this.changes = database.changes;
            this.bytes = database.bytes;
            this.firstExpiry = database.dueMillis();
            this.hidden = hidden;
            this.file = database.file;
            List<SnapshotPart> parts = new ArrayList<>();
            KeysSnapshot.RetainedBytes none = new KeysSnapshot.RetainedBytes();
            for (int number = 0; number < NumberedKeys.TABLES; number++) {
                NumberedKeys held = database.numbered[number];
                if (held != null && held.table.size() > 0) {
                    parts.add(new SnapshotPart(database.id, number, held, Long.MAX_VALUE, none));
                    counts.add(new SleepingKeys.Counts(
                            number,
                            held.table.size(),
                            held.memoryBytes(),
                            held.expiries.size(),
                            held.fieldExpiries.size(),
                            held.expiries.meanTtlMillis(0)));
                }
            }
            this.keys = new KeysSnapshot(parts, List.of(), none, disk);
        }

        /** The file that already holds these keys, because they were only read since they woke; otherwise null. */
        public @Nullable SleepingKeys file() {
            return file;
        }

        /** The keys. Take from them only while holding the lock under which {@link #isValid} was true. */
        public KeysSnapshot keys() {
            return keys;
        }

        /** Whether the keys are unchanged and still in memory. */
        public boolean isValid() {
            return database.changes == changes;
        }

        /** The heap bytes of the keys. Needs no lock. */
        public long bytes() {
            return bytes;
        }

        /** Whether no command has used the keys after this time, and no snapshot, digest or export is reading them. */
        public boolean canLeaveIfIdleSince(long usedMillis) {
            return database.usedMillis == usedMillis
                    && Arrays.stream(database.numbered).allMatch(held -> held == null || held.part == null);
        }

        /** The stub, given the digest of all keys. Needs no lock. */
        public SleepingKeys stub(Digest digest) {
            return new SleepingKeys(database.id, digest, firstExpiry, hidden, counts);
        }
    }

    /**
     * Replaces a database's keys with a stub whose file is complete. Needs the exclusive lock.
     *
     * @return false, with nothing changed, if the keys have changed or must stay in memory now
     */
    public boolean finishSleep(Departure departure, SleepingKeys stub) {
        DatabaseKeys database = departure.database;
        if (databases.find(database.id) != database || !departure.isValid() || isPinned(database)) {
            return false;
        }
        replaceWithStub(database, stub);
        return true;
    }

    private void replaceWithStub(DatabaseKeys database, SleepingKeys stub) {
        assert database.stub == null && !database.isStaged : "the database is asleep or staged";
        assert database.id != applying : "a database falls asleep under its own command";
        assert stub.database() == database.id && stub.size() == database.size : "the stub stands for other keys";
        sleepingCount.incrementAndGet();
        sleepingBytes += database.bytes;
        database.changes++;
        database.file = stub;
        database.stub = stub;
        for (int number = 0; number < NumberedKeys.TABLES; number++) {
            databases.detach(database, number);
        }
        databases.hidden.replaced(database);
        databases.unlist(database);
        databases.expiring.schedule(database, DueHeap.NEVER);
        expiring.schedule(database, stub.firstExpiry());
        recount(database);
    }

    /** Adds a sleeping database to a state that is being loaded from a snapshot. */
    public void addSleeper(SleepingKeys stub) {
        if (databases.find(stub.database()) != null) {
            throw new CorruptBytesException("database " + stub.database() + " appears twice");
        }
        DatabaseKeys database = databases.findOrAdd(stub.database());
        database.count(stub.size(), stub.bytes());
        database.firstAlarm = stub.hidden().firstAlarm();
        replaceWithStub(database, stub);
    }

    /** Prepares to load a sleeping database's keys. Needs no lock. */
    public Loaded beginWake(SleepingKeys stub, ValueTypes types) {
        return new Loaded(stub, hash, types);
    }

    /** A sleeping database's keys, which are loaded without the lock and are not part of the state yet. */
    public static final class Loaded {
        private final SleepingKeys stub;
        private final List<KeysLoader.Table> tables = new ArrayList<>();
        private final KeysLoader loader;

        private Loaded(SleepingKeys stub, SipHash hash, ValueTypes types) {
            this.stub = stub;
            this.loader = new KeysLoader(hash, types, Long.MAX_VALUE, tables::add);
        }

        public SleepingKeys stub() {
            return stub;
        }

        public KeysLoader loader() {
            return loader;
        }

        /** Ends the loading; throws CorruptBytesException unless the keys are those that the stub counts. */
        public void finish() {
            loader.finish();
            boolean isComplete = tables.size() == stub.numbered().size();
            for (int i = 0; isComplete && i < tables.size(); i++) {
                KeysLoader.Table table = tables.get(i);
                SleepingKeys.Counts counts = stub.numbered().get(i);
                isComplete = table.database() == stub.database()
                        && table.number() == counts.number()
                        && table.keys().size() == counts.size();
            }
            if (!isComplete) {
                throw new CorruptBytesException("it does not hold the keys of database " + stub.database());
            }
        }
    }

    /**
     * Puts loaded keys in place of their stub. Needs the exclusive lock.
     *
     * @return false, with nothing changed, if the database no longer sleeps with these keys
     */
    public boolean finishWake(Loaded loaded) {
        DatabaseKeys database = databases.find(loaded.stub.database());
        if (database == null || !loaded.stub.equals(database.stub)) {
            return false;
        }
        assert database.hasNoTable() : "a sleeping database has keys in memory";
        long bytes = 0;
        for (KeysLoader.Table table : loaded.tables) {
            databases.install(database, table);
            bytes += table.bytes();
        }
        database.stub = null;
        uncountSleeper(database);
        databases.list(database);
        database.reschedule();
        database.usedMillis = useClock.millis();
        database.isUnused = false;
        if (bytes != database.bytes) {
            // As after loading a snapshot, the account follows what the values now report.
            database.count(0, bytes - database.bytes);
        }
        assert database.hasExactSums() : "a database wakes with other keys than it had";
        review(database);
        return true;
    }

    private void uncountSleeper(DatabaseKeys database) {
        sleepingCount.decrementAndGet();
        sleepingBytes -= database.bytes;
        assert sleepingCount.get() > 0 ? sleepingBytes >= 0 : sleepingBytes == 0 : "sleeping bytes have drifted";
        expiring.schedule(database, DueHeap.NEVER);
    }

    /** Gives up the file of a database whose keys are all about to be removed. */
    void discardFile(DatabaseKeys database) {
        SleepingKeys file = database.file;
        if (database.stub != null) {
            uncountSleeper(database);
        }
        if (file != null) {
            database.file = null;
            released(file, true);
        }
    }

    void released(SleepingKeys file, boolean isDropped) {
        host.released(file, isDropped);
    }

    /** Records that a database's keys have come from another group, so that they sleep soon unless they are used. */
    void arrived(int database) {
        DatabaseKeys keys = databases.find(database);
        if (keys != null) {
            keys.usedMillis = useClock.millis();
            keys.isUnused = true;
        }
    }

    /**
     * Lets the host make room for a value that the next command decodes from parts. It may block, and the caller must
     * not hold the group's lock.
     *
     * @param partsBytes the size of its parts, which are released as it is decoded
     * @param bytes about the most that the database grows
     */
    public void prepareLoad(int database, long partsBytes, long bytes) {
        host.prepareLoad(database, partsBytes, bytes);
    }

    /** Lets the host start waking a database that a later entry will write to. */
    public void expectWrite(int database) {
        if (stubOf(database) != null) {
            host.expectWrite(database);
        }
    }

    /**
     * Starts a step of an entry that works on one database; end it with {@link #leave}. Needs the exclusive lock.
     *
     * @param wakesFirst whether to wake the database now, while readers may still be admitted. Otherwise it wakes,
     *     under the lock, only if the step touches its keys
     */
    public void enter(int database, boolean wakesFirst) {
        pinned = database;
        if (wakesFirst && stubOf(database) != null) {
            readers.get().wake(database);
        }
        applying = database;
    }

    /** Ends a step; throws if it could not wake its database, even if a command has turned that into a reply. */
    public void leave() {
        pinned = NONE;
        applying = NONE;
        if (failedWake != null) {
            throw failedWake;
        }
    }

    boolean isApplying(int database) {
        return applying == database;
    }

    /** Wakes the current step's database, if it sleeps, because readers are about to be admitted. */
    void wakeCurrent() {
        if (applying != NONE && stubOf(applying) != null) {
            wakeInPlace(applying);
        }
    }

    /** Wakes a sleeping database without releasing the lock. Only the step of an entry that entered it may do so. */
    void wakeInPlace(int database) {
        if (applying != database) {
            throw new IllegalStateException("database " + database + " is asleep, and nothing has woken it");
        }
        try {
            if (failedWake != null) {
                throw failedWake;
            }
            if (!finishWake(host.load(Objects.requireNonNull(stubOf(database))))) {
                throw new IllegalStateException("other keys were loaded than those of database " + database);
            }
        } catch (RuntimeException failed) {
            failedWake = failed;
            throw failed;
        }
    }
}
