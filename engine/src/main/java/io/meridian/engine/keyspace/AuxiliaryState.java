// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.keyspace;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.FailureKind;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.database.AuxiliaryLimits;
import io.meridian.engine.database.DatabaseCopy;
import io.meridian.engine.database.DatabaseSteps;
import io.meridian.engine.database.IdempotencyTable;
import io.meridian.engine.database.ImportProgress;
import io.meridian.engine.database.LeaderEpochs;
import io.meridian.engine.database.MetadataDocument;
import io.meridian.engine.database.NonceTable;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.database.RecordTable;
import io.meridian.engine.database.RestoreLock;
import io.meridian.engine.database.RestoreLocks;
import io.meridian.engine.database.UsageByDay;
import io.meridian.engine.memory.EntryBudget;
import io.meridian.engine.memory.MemoryAccount;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.KeyOwnerships;
import io.meridian.engine.pubsub.SubscriberTable;
import io.meridian.engine.script.ScriptCache;
import io.meridian.engine.usage.GroupUsage;
import io.meridian.engine.usage.QueueUsage;
import io.meridian.engine.usage.StorageByDay;
import io.meridian.engine.usage.StorageLedger;
import io.meridian.engine.usage.TopicUsage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A group's replicated state other than keys.
 *
 * <p>Per database this is scripts, users, idempotency keys, usage, subscriber counts, import progress, key
 * ownership and the copy of its record; the metadata group also has the cluster metadata and the records. Changed under
 * the group's exclusive lock, read under its shared lock.
 */
public final class AuxiliaryState {
    private static final int SCRIPTS = 1;
    private static final int USERS = 2;
    private static final int IDEMPOTENCY_KEYS = 3;
    private static final int USAGE = 4;
    private static final int METADATA = 5;
    private static final int IMPORT = 6;
    private static final int OWNERSHIP = 7;
    private static final int SUBSCRIBERS = 8;
    private static final int RECORDS = 9;
    private static final int RECORD_COPY = 10;
    private static final int DROPPED_IDS = 11;
    private static final int NONCES = 20;
    private static final int USAGE_EXTRAS = 21;
    private static final int STORAGE = 22;
    private static final int QUEUE_USAGE = 23;
    private static final int TOPIC_USAGE = 24;
    private static final int RESTORE_LOCK = 30;
    private static final int LEADER_EPOCHS = 31;

    /** A restore suspends expiry, eviction and moves as an import does, but never times out. */
    private static final ImportProgress RESTORING = new ImportProgress(0, 0, Long.MAX_VALUE);

    /** The kinds that the digest of a single database leaves out. */
    private static final List<Integer> CATALOG_KINDS =
            List.of(METADATA, RECORDS, RECORD_COPY, DROPPED_IDS, RESTORE_LOCK, LEADER_EPOCHS);

    private final MemoryAccount memory;
    private final EntryBudget budget;
    private final Effects effects;
    private final KeyOwnerships ownerships;
    private final StorageLedger storage;
    private final SubscriberTable subscribers;
    private final RecordTable records;
    private final OpenDatabases databases;
    private final RestoreLocks restoreLocks;
    private final LeaderEpochs leaderEpochs = new LeaderEpochs();
    // By database, with no entry for a database that has nothing. Some maps are concurrent because INFO reads their
    // sizes without the lock.
    private final Map<Integer, ScriptCache> scripts = new ConcurrentSkipListMap<>();
    private final Map<Integer, AclUsers> users = new ConcurrentSkipListMap<>();
    private final Map<Integer, IdempotencyTable> idempotencyTables = new ConcurrentSkipListMap<>();
    private final TreeMap<Integer, UsageByDay> usages = new TreeMap<>();
    private final TreeMap<Integer, QueueUsage> queueUsages = new TreeMap<>();
    private final TreeMap<Integer, TopicUsage> topicUsages = new TreeMap<>();
    private final Map<Integer, NonceTable> nonceTables = new ConcurrentSkipListMap<>();
    private MetadataDocument metadata = MetadataDocument.NONE;
    private final TreeMap<Integer, ImportProgress> imports = new TreeMap<>();
    private Map<Integer, AclUsers> frozenUsers = Collections.emptyMap();
    // The databases whose users changed after the last {@link #frozenUsers}.
    private final TreeSet<Integer> changedUsers = new TreeSet<>();

    /** A point-in-time copy of one kind of state of one database. */
    private record Frozen(int kind, int database, Consumer<ByteWriter> content) {
        void writeTo(ByteWriter out) {
            out.u8(kind);
            out.varint(database);
            content.accept(out);
        }
    }

    /**
     * Creates empty state.
     *
     * @param memory is charged for scripts and stored replies
     * @param budget decides whether scripts and users may grow
     * @param effects is notified when users change
     * @param onServing is told of a database whose ownership or restore lock has changed
     */
    AuxiliaryState(MemoryAccount memory, EntryBudget budget, Effects effects, IntConsumer onServing) {
        this.memory = memory;
        this.budget = budget;
        this.effects = effects;
        this.ownerships = new KeyOwnerships(memory, onServing);
        this.restoreLocks = new RestoreLocks(onServing);
        this.storage = new StorageLedger(ownerships);
        this.subscribers =
                new SubscriberTable(memory::add, database -> limitsOf(database).subscriberBytes());
        this.records = new RecordTable(memory);
        this.databases = new OpenDatabases(memory);
    }

    private AuxiliaryLimits limitsOf(int database) {
        DatabaseCopy copy = DatabaseIds.isCreated(database) ? databases.find(database) : null;
        return copy == null ? AuxiliaryLimits.NONE : AuxiliaryLimits.of(copy.memoryBytesMax());
    }

    /**
     * The heap bytes of a created database's scripts, functions, users, idempotency keys, signatures and subscriber
     * counts, which count as its memory together with its keys. For any other database they do not, and this is 0.
     */
    public long chargedBytes(int database) {
        if (!DatabaseIds.isCreated(database)) {
            return 0;
        }
        ScriptCache texts = scripts(database);
        IdempotencyTable requests = idempotencyTables.get(database);
        NonceTable nonces = nonceTables.get(database);
        return texts.memoryBytes()
                + texts.libraries().memoryBytes()
                + users(database).memoryBytes()
                + (requests == null ? 0 : requests.memoryBytes())
                + (nonces == null ? 0 : nonces.memoryBytes())
                + subscribers.memoryBytes(database);
    }

    SubscriberTable subscribers() {
        return subscribers;
    }

    public StorageLedger storage() {
        return storage;
    }

    /** See {@link KeyspaceView#usageOf}. */
    GroupUsage usageOf(int database, Databases held, long nowSecond, long firstDay, long lastDay) {
        StorageByDay history = storage.find(database).orElseGet(() -> new StorageByDay(nowSecond));
        return new GroupUsage(
                databases.isWritable(database),
                Optional.ofNullable(ownerships.all().get(database)),
                held.keyCount(database),
                history.bytes(),
                usage(database).between(firstDay, lastDay),
                history.until(nowSecond).between(firstDay, lastDay),
                queueUsage(database).between(firstDay, lastDay),
                topicUsage(database)
                        .orElse(TopicUsage.NONE)
                        .report(held.topics.totals(database), nowSecond, firstDay, lastDay));
    }

    RecordTable records() {
        return records;
    }

    /** The managed databases that are open or dropped here; only {@link DatabaseSteps} changes them. */
    public OpenDatabases databases() {
        return databases;
    }

    public RestoreLocks restoreLocks() {
        return restoreLocks;
    }

    public LeaderEpochs leaderEpochs() {
        return leaderEpochs;
    }

    public KeyOwnerships ownerships() {
        return ownerships;
    }

    /**
     * Drops a database's state after its keys have moved away or were dropped.
     *
     * @param mainOnly whether to drop the state that only the main group has
     * @param shared whether to drop the state that every group of the database has
     * @param signatures whether to drop the used signatures
     */
    void drop(int database, boolean mainOnly, boolean shared, boolean signatures) {
        // Users with a version stay as a copy while the group serves any keys.
        if (mainOnly
                && users.containsKey(database)
                && (shared || users(database).version() == 0)) {
            users(database).release();
            users.remove(database);
            changedUsers.add(database);
        }
        if (mainOnly) {
            usages.remove(database);
            queueUsages.remove(database);
            topicUsages.remove(database);
            imports.remove(database);
        }
        if (signatures) {
            Optional.ofNullable(nonceTables.remove(database)).ifPresent(NonceTable::clear);
        }
        if (shared) {
            dropScripts(database);
            Optional.ofNullable(idempotencyTables.remove(database)).ifPresent(IdempotencyTable::clear);
            subscribers.clear(database);
            storage.drop(database);
            databases.close(database);
        }
    }

    void dropScripts(int database) {
        Optional.ofNullable(scripts.remove(database)).ifPresent(ScriptCache::clearAll);
    }

    /** The steps that open and drop managed databases, for one mutation. */
    DatabaseSteps databaseSteps(GroupKeys keys) {
        return new DatabaseSteps(records, databases, effects, new DatabaseSteps.Contents() {
            @Override
            public boolean hasLeft(int database) {
                KeyOwnership ownership = ownerships.partial(database);
                return ownership != null
                        && !ownership.servesAny()
                        && (ownership.stage() == KeyOwnership.Stage.SETTLED
                                || ownership.stage() == KeyOwnership.Stage.SWEEPING);
            }

            @Override
            public void resetUsers(int database, List<Bytes> names) {
                if (users.containsKey(database)) {
                    names.forEach(usersToChange(database)::reset);
                }
            }

            @Override
            public @Nullable AclUsers copyOfUsers(int database) {
                return keys.databases().isMain(database) ? null : users(database);
            }

            @Override
            public void replaceUsers(int database, AclUsers copy) {
                users(database, copy);
            }

            @Override
            public boolean isUnused(int database) {
                // The storage history lacks what the current entry has written.
                return keys.usedBytes(database) == 0
                        && storage.find(database).isEmpty()
                        && !usages.containsKey(database)
                        && !ownerships.all().containsKey(database)
                        && !restoreLocks.isHeld(database);
            }

            @Override
            public void free(int database) {
                keys.flushes().dropDatabase(database);
                restoreLocks.remove(database);
                drop(database, true, true, true);
            }
        });
    }

    void users(int database, AclUsers moved) {
        Optional.ofNullable(users.put(database, charged(database, moved))).ifPresent(AclUsers::release);
        changedUsers.add(database);
    }

    /** The users of other databases are not in the memory account, because changing it needs a feature level. */
    private AclUsers charged(int database, AclUsers own) {
        if (DatabaseIds.isCreated(database)) {
            own.chargeTo(memory::add, bytes -> checkUserBytes(database, bytes));
        }
        return own;
    }

    private void checkUserBytes(int database, long bytes) {
        budget.checkNotOverdrawn();
        long limit = limitsOf(database).userBytes();
        if (bytes > limit) {
            throw new CommandException(FailureKind.OOM.failure(
                    "the users of this database may take " + limit + " bytes: ACL DELUSER removes some"));
        }
    }

    /** Copies a part of a database's state, and returns the action that restores it from that copy. */
    Runnable restorer(int database, Savepoint.Auxiliary part) {
        return switch (part) {
            case SCRIPTS -> {
                ScriptCache.Frozen saved = scripts(database).frozen();
                yield () -> scriptsToChange(database).restore(saved);
            }
            case USERS -> {
                AclUsers saved = users(database).copy();
                yield () -> users(database, saved);
            }
            case USAGE -> {
                QueueUsage queue = queueUsage(database);
                TopicUsage topics = topicUsages.get(database);
                yield () -> {
                    queueUsage(database, queue);
                    topicUsages.compute(database, (_, _) -> topics);
                };
            }
        };
    }

    void usage(int database, UsageByDay moved) {
        usages.put(database, moved);
    }

    Optional<IdempotencyTable> idempotencyTable(int database) {
        return Optional.ofNullable(idempotencyTables.get(database));
    }

    /** A database's script cache, for reading only. */
    ScriptCache scripts(int database) {
        return scripts.getOrDefault(database, ScriptCache.NONE);
    }

    /** A database's script cache, for modification by a log entry. */
    public ScriptCache scriptsToChange(int database) {
        ScriptCache texts = scripts.computeIfAbsent(database, _ -> new ScriptCache(memory, budget::reserve));
        // A restore must not fail once it has emptied the database.
        texts.limit(
                restoreLocks.isHeld(database)
                        ? Long.MAX_VALUE
                        : limitsOf(database).scriptBytes());
        return texts;
    }

    /** A database's ACL user changes on top of the configuration, for reading only. */
    public AclUsers users(int database) {
        return users.getOrDefault(database, AclUsers.NONE);
    }

    /** A database's users, for modification by a log entry. Watchers are notified as for a changed key. */
    public AclUsers usersToChange(int database) {
        effects.usersChanged(database);
        changedUsers.add(database);
        return users.computeIfAbsent(database, _ -> charged(database, new AclUsers()));
    }

    /**
     * An immutable copy of all databases' user changes, readable without a lock. This call needs the exclusive lock.
     */
    public Map<Integer, AclUsers> frozenUsers() {
        if (!changedUsers.isEmpty()) {
            Map<Integer, AclUsers> next = new TreeMap<>(frozenUsers);
            for (int database : changedUsers) {
                next.compute(
                        database,
                        (_, _) -> users(database).isEmpty()
                                ? null
                                : users(database).copy());
            }
            changedUsers.clear();
            frozenUsers = Collections.unmodifiableMap(next);
        }
        return frozenUsers;
    }

    /** A database's idempotency keys, for modification by a log entry. */
    public IdempotencyTable idempotencyTableToChange(int database) {
        return idempotencyTables.computeIfAbsent(database, _ -> new IdempotencyTable(memory));
    }

    /** The signatures of a database's recent signed requests; empty if it has never had one. */
    Optional<NonceTable> nonces(int database) {
        return Optional.ofNullable(nonceTables.get(database)).filter(table -> !table.isEmpty());
    }

    NonceTable noncesToChange(int database) {
        NonceTable table = nonceTables.computeIfAbsent(database, _ -> new NonceTable(memory));
        table.limit(limitsOf(database).nonceBytes());
        return table;
    }

    /** A database's usage counters, for reading only. */
    UsageByDay usage(int database) {
        return usages.getOrDefault(database, UsageByDay.NONE);
    }

    /** A database's usage counters, for modification by a log entry. */
    UsageByDay usageToChange(int database) {
        return usages.computeIfAbsent(database, _ -> new UsageByDay());
    }

    QueueUsage queueUsage(int database) {
        return queueUsages.getOrDefault(database, QueueUsage.NONE);
    }

    void queueUsage(int database, QueueUsage now) {
        queueUsages.compute(database, (_, _) -> now.isEmpty() ? null : now);
    }

    /** Empty if the database has never had a record. */
    Optional<TopicUsage> topicUsage(int database) {
        return Optional.ofNullable(topicUsages.get(database));
    }

    void topicUsage(int database, TopicUsage now) {
        topicUsages.put(database, now);
    }

    void forEachQueue(IntPredicate isWanted, ObjIntConsumer<QueueUsage> visitor) {
        queueUsages.forEach((database, usage) -> {
            if (isWanted.test(database)) {
                visitor.accept(usage, database);
            }
        });
    }

    public MetadataDocument metadata() {
        return metadata;
    }

    /** Replaces the cluster metadata without comparing versions. */
    public void metadata(MetadataDocument document) {
        metadata = document;
    }

    /** The progress of the last import into a database. */
    public ImportProgress importProgress(int database) {
        return restoreLocks.isHeld(database) ? RESTORING : imports.getOrDefault(database, ImportProgress.NONE);
    }

    /** Records an import's progress; only a log entry may call this. */
    public void importProgress(int database, ImportProgress now) {
        imports.put(database, now);
    }

    /**
     * Captures the current state, and returns an action that serializes it later; empty state writes nothing. Needs
     * the exclusive lock, and copies no script source.
     *
     * <pre>
     * auxiliary = (kind:u8 database:varint content)*
     * kind      = 1 scripts | 2 users | 3 idempotency keys | 4 usage | 5 metadata | 6 import | 7 ownership
     *           | 8 subscribers | 9 records | 10 copy of a record | 11 dropped ids | 20 nonces
     *           | 21 extras of the usage | 22 storage history | 23 usage of the queue | 24 usage of the topics
     *           | 30 restore lock | 31 leader epochs
     * </pre>
     */
    public Consumer<ByteWriter> frozen() {
        List<Frozen> all = freeze();
        return out -> all.forEach(one -> one.writeTo(out));
    }

    /** Like {@link #frozen()}, for a single database. */
    public Consumer<ByteWriter> frozen(int database) {
        List<Frozen> own = freeze().stream()
                .filter(one -> !CATALOG_KINDS.contains(one.kind) && one.database == database)
                .toList();
        return out -> own.forEach(one -> one.writeTo(out));
    }

    /**
     * The databases that have any of this state, which from feature level 3 are all that have keys. The metadata and
     * the records count as {@link OpenDatabases#SYSTEM_ID}. Needs the exclusive lock.
     */
    public IntStream databaseIds() {
        return freeze().stream()
                .filter(one -> one.kind != DROPPED_IDS && one.kind != LEADER_EPOCHS)
                .mapToInt(one -> one.kind == METADATA || one.kind == RECORDS ? OpenDatabases.SYSTEM_ID : one.database)
                .map(DatabaseIds::ownerOf)
                .distinct();
    }

    private List<Frozen> freeze() {
        // Drop empty ones, because a replica that loaded a snapshot would not have them.
        scripts.values().removeIf(ScriptCache::isEmpty);
        users.values().removeIf(AclUsers::isEmpty);
        idempotencyTables.values().removeIf(IdempotencyTable::isEmpty);
        nonceTables.values().removeIf(NonceTable::isEmpty);
        List<Frozen> all = new ArrayList<>();
        scripts.forEach((database, texts) -> all.add(new Frozen(SCRIPTS, database, texts.frozen()::writeTo)));
        users.forEach((database, changed) -> all.add(new Frozen(USERS, database, changed.copy()::writeTo)));
        idempotencyTables.forEach(
                (database, kept) -> all.add(new Frozen(IDEMPOTENCY_KEYS, database, kept.frozen()::writeTo)));
        usages.forEach((database, used) -> {
            UsageByDay copy = used.copy();
            all.add(new Frozen(USAGE, database, copy::writeTo));
            if (copy.hasExtras()) {
                all.add(new Frozen(USAGE_EXTRAS, database, copy::writeExtrasTo));
            }
        });
        queueUsages.forEach((database, used) -> all.add(new Frozen(QUEUE_USAGE, database, used::writeTo)));
        topicUsages.forEach((database, used) -> all.add(new Frozen(TOPIC_USAGE, database, used::writeTo)));
        storage.freeze((content, database) -> all.add(new Frozen(STORAGE, database, content)));
        nonceTables.forEach((database, nonces) -> all.add(new Frozen(NONCES, database, nonces.frozen())));
        MetadataDocument kept = metadata;
        if (kept.version() > 0) {
            all.add(new Frozen(METADATA, 0, out -> {
                out.varint(kept.version());
                out.bytes(kept.bytes());
            }));
        }
        imports.forEach((database, last) -> all.add(new Frozen(IMPORT, database, last::writeTo)));
        ownerships
                .all()
                .keySet()
                .forEach(database -> all.add(new Frozen(OWNERSHIP, database, ownerships.frozen(database))));
        subscribers.encode((database, bytes) ->
                all.add(new Frozen(SUBSCRIBERS, database, out -> out.raw(bytes, 0, bytes.length))));
        if (records.revision() > 0) {
            all.add(new Frozen(RECORDS, 0, records.frozen()::writeTo));
        }
        databases.forEach((copy, database) -> all.add(new Frozen(RECORD_COPY, database, copy::writeTo)));
        restoreLocks.forEach((database, lock) -> all.add(new Frozen(RESTORE_LOCK, database, lock::writeTo)));
        BitSet dropped = databases.dropped();
        if (!dropped.isEmpty()) {
            all.add(new Frozen(DROPPED_IDS, 0, out -> OpenDatabases.write(dropped, out)));
        }
        if (!leaderEpochs.isInitial()) {
            all.add(new Frozen(LEADER_EPOCHS, 0, leaderEpochs.copy()::writeTo));
        }
        return all;
    }

    /** Loads what {@link #frozen} wrote, reading to the end of the input. */
    public void readFrom(ByteReader in) {
        while (!in.isAtEnd()) {
            int kind = in.u8();
            int database = (int) in.varint();
            switch (kind) {
                case SCRIPTS -> scriptsToChange(database).readFrom(in);
                case USERS -> users(database, AclUsers.readFrom(in));
                case IDEMPOTENCY_KEYS -> idempotencyTableToChange(database).addFrom(in, 0);
                case USAGE -> usages.put(database, UsageByDay.readFrom(in));
                case NONCES -> noncesToChange(database).replace(in);
                case USAGE_EXTRAS -> usageToChange(database).readExtrasFrom(in);
                case STORAGE -> storage.readFrom(database, in);
                case QUEUE_USAGE -> queueUsage(database, QueueUsage.readFrom(in));
                case TOPIC_USAGE -> topicUsage(database, TopicUsage.readFrom(in));
                case METADATA ->
                    metadata = new MetadataDocument(in.varint(), in.bytes().copy());
                case IMPORT -> imports.put(database, ImportProgress.readFrom(in));
                case OWNERSHIP -> ownerships.readFrom(checked(database), in);
                case SUBSCRIBERS -> subscribers.readFrom(database, in);
                case RECORDS -> records.readFrom(in);
                case RECORD_COPY -> databases.put(checked(database), DatabaseCopy.readFrom(in));
                case RESTORE_LOCK -> restoreLocks.put(checked(database), RestoreLock.readFrom(in));
                case LEADER_EPOCHS -> leaderEpochs.readFrom(in);
                case DROPPED_IDS -> databases.readDropped(in);
                default -> throw new CorruptBytesException("unknown kind " + kind + " of auxiliary state");
            }
        }
    }

    private static int checked(int database) {
        if (database < 0 || database >= GroupKeys.DATABASES_MAX) {
            throw new CorruptBytesException("no database has the id " + database);
        }
        return database;
    }
}
