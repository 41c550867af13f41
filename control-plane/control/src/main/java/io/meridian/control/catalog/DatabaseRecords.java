// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.control.records.RecordBatch;
import io.meridian.control.records.RecordCache;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.StoredRecord;
import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.metadata.Database;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.State;
import io.meridian.time.NodeClock;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records of managed databases, in any state, as this node's copy of the {@link RecordStore} has them. Thread-safe;
 * nothing here blocks.
 *
 * <pre>
 * db/ID                     the DatabaseRecord
 * label/LENGTH/OWNER/LABEL  the id; it makes labels unique per owner
 * deleted/PAGE              one bit for each deleted id among 1,024
 * </pre>
 */
public final class DatabaseRecords {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseRecords.class);

    static final String RECORD = "db/";
    private static final String LABEL = "label/";
    private static final String DELETED = "deleted/";
    private static final int PAGE_IDS = 1_024;

    private final RecordCache cache;
    private final Map<Integer, Known> byId = new ConcurrentSkipListMap<>();
    private final Map<String, Integer> byUuid = new ConcurrentHashMap<>();
    private final Map<String, Set<Integer>> byOwner = new ConcurrentHashMap<>();
    private final List<Consumer<Set<Integer>>> listeners = new CopyOnWriteArrayList<>();

    /**
     * A parsed record.
     *
     * @param hash see {@link DatabaseListing#recordHashes}
     */
    record Known(DatabaseRecord record, Database database, int hash) {}

    public DatabaseRecords(RecordCache cache) {
        this.cache = cache;
        cache.onChange(this::changed);
    }

    /** Whether the value of this key in the record store is a {@link DatabaseRecord}. */
    public static boolean isKeyOfRecord(String key) {
        return key.startsWith(RECORD);
    }

    private void changed(List<RecordStore.Change> changes) {
        Set<Integer> ids = new TreeSet<>();
        for (RecordStore.Change change : changes) {
            if (change.key().startsWith(RECORD)) {
                int id = Integer.parseInt(change.key().substring(RECORD.length()));
                index(id, change.after().flatMap(DatabaseRecords::parse).orElse(null));
                ids.add(id);
            } else if (change.key().startsWith(DELETED)) {
                int first = Integer.parseInt(change.key().substring(DELETED.length())) * PAGE_IDS;
                BitSet flipped = bitsOf(change.before().map(StoredRecord::value));
                flipped.xor(bitsOf(change.after().map(StoredRecord::value)));
                flipped.stream().forEach(bit -> ids.add(first + bit));
            }
        }
        listeners.forEach(listener -> listener.accept(ids));
    }

    private static Optional<Known> parse(StoredRecord stored) {
        try {
            DatabaseRecord record = DatabaseRecord.parseFrom(stored.value());
            return Optional.of(new Known(
                    record,
                    Database.of(record),
                    Bytes.of(stored.value().toByteArray()).hashCode()));
        } catch (InvalidProtocolBufferException | IllegalArgumentException invalid) {
            LOG.error("this version cannot serve the database of record {}: {}", stored.key(), invalid.getMessage());
            return Optional.empty();
        }
    }

    private void index(int id, @Nullable Known now) {
        Known before = now == null ? byId.remove(id) : byId.put(id, now);
        if (now != null) {
            byUuid.put(now.record().getUuid(), id);
            byOwner.computeIfAbsent(now.record().getOwner(), _ -> new ConcurrentSkipListSet<>())
                    .add(id);
        }
        if (before != null) {
            if (now == null || !now.record().getUuid().equals(before.record().getUuid())) {
                byUuid.remove(before.record().getUuid());
            }
            if (now == null || !now.record().getOwner().equals(before.record().getOwner())) {
                byOwner.computeIfPresent(before.record().getOwner(), (_, ids) -> {
                    ids.remove(id);
                    return ids.isEmpty() ? null : ids;
                });
            }
        }
    }

    /**
     * Registers a listener for the ids whose records have changed or were deleted. It is called after each update of
     * the node's copy, possibly with no ids, and must not block.
     */
    public void onChange(Consumer<Set<Integer>> listener) {
        listeners.add(listener);
    }

    public Optional<DatabaseRecord> find(int id) {
        return known(id).map(Known::record);
    }

    public Optional<DatabaseRecord> find(String uuid) {
        return Optional.ofNullable(byUuid.get(uuid))
                .flatMap(this::find)
                .filter(record -> record.getUuid().equals(uuid));
    }

    Optional<Known> known(int id) {
        return Optional.ofNullable(byId.get(id));
    }

    Collection<Known> known() {
        return byId.values();
    }

    /** All records in order of id. There may be tens of thousands, so periodic work must not call this. */
    public Stream<DatabaseRecord> all() {
        return known().stream().map(Known::record);
    }

    /** An owner's records in order of id. */
    public Stream<DatabaseRecord> ownedBy(String owner) {
        return byOwner.getOrDefault(owner, Set.of()).stream()
                .flatMap(id -> find(id).stream())
                .filter(record -> record.getOwner().equals(owner));
    }

    public int size() {
        return byUuid.size();
    }

    /** Counts the active databases, and those whose creation began at or before a revision of the store. */
    long countUndeleted(long revision) {
        return all().filter(record -> record.getState() == State.ACTIVE
                        || (record.getState() == State.CREATING && storedRevision(record.getId()) <= revision))
                .count();
    }

    /** The revision of the store at which a record last changed; 0 if there is no such record. */
    long storedRevision(int id) {
        return cache.get(RECORD + id).map(StoredRecord::revision).orElse(0L);
    }

    /** Whether a database has been deleted, or is being deleted. */
    public boolean isDeleted(int id) {
        // In this order, because the bit is set before the record goes.
        Known known = byId.get(id);
        return (known != null && known.record().getState() == State.DELETING) || isGone(id);
    }

    /** Whether a database's deletion is complete. */
    public boolean isGone(int id) {
        StoredRecord page = id < 0 ? null : cache.get(deletedKey(id)).orElse(null);
        int bit = id % PAGE_IDS;
        // The layout of BitSet.toByteArray.
        return page != null
                && bit / Byte.SIZE < page.value().size()
                && (page.value().byteAt(bit / Byte.SIZE) & (1 << (bit % Byte.SIZE))) != 0;
    }

    /** Whether any database's deletion is complete. */
    public boolean isAnyGone() {
        return cache.withPrefix(DELETED).findAny().isPresent();
    }

    /** The deleted ids of adopted databases. */
    IntStream goneAdoptedIds() {
        return IntStream.rangeClosed(0, DatabaseIds.CONFIGURED_MAX / PAGE_IDS)
                .flatMap(page -> bitsOf(cache.get(DELETED + page).map(StoredRecord::value)).stream()
                        .map(bit -> page * PAGE_IDS + bit));
    }

    private static BitSet bitsOf(Optional<ByteString> page) {
        return BitSet.valueOf(page.orElse(ByteString.EMPTY).toByteArray());
    }

    private static String deletedKey(int id) {
        return DELETED + id / PAGE_IDS;
    }

    private static String labelKey(DatabaseRecord record) {
        return LABEL + record.getOwner().length() + "/" + record.getOwner() + "/" + record.getLabel();
    }

    /** Reads a database's record in a transaction. */
    public static Optional<DatabaseRecord> read(RecordBatch batch, int id) {
        return batch.get(RECORD + id).map(DatabaseRecords::decode);
    }

    static DatabaseRecord decode(ByteString stored) {
        try {
            return DatabaseRecord.parseFrom(stored);
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalStateException("a database's record is unreadable", damaged);
        }
    }

    /** The id of the database that has this record's owner and label. */
    static Optional<Integer> holderOfLabel(RecordBatch batch, DatabaseRecord record) {
        return batch.get(labelKey(record)).map(id -> Integer.parseInt(id.toStringUtf8()));
    }

    /** Writes a record and claims its label, or releases it if the database is being deleted. */
    static void write(RecordBatch batch, DatabaseRecord record, NodeClock clock) {
        int id = record.getId();
        DatabaseRecord before = read(batch, id).orElse(null);
        boolean isDeleting = record.getState() == State.DELETING;
        if (before != null
                && (isDeleting || !labelKey(before).equals(labelKey(record)))
                && holderOfLabel(batch, before).equals(Optional.of(id))) {
            batch.delete(labelKey(before));
        }
        if (!isDeleting) {
            Optional<Integer> holder = holderOfLabel(batch, record);
            if (holder.isEmpty()) {
                batch.put(labelKey(record), ByteString.copyFromUtf8(Integer.toString(id)));
            } else if (holder.get() != id) {
                throw labelTaken(record);
            }
        }
        CreateRequests.follow(batch, before, record, clock.wallMillis());
        batch.put(RECORD + id, record.toByteString());
    }

    static ControlException labelTaken(DatabaseRecord record) {
        return Kind.CONFLICT.error("there is already a database named '" + record.getLabel() + "'");
    }

    /** Starts a database's deletion, which is irreversible. */
    static DatabaseRecord writeDeleting(RecordBatch batch, DatabaseRecord record, NodeClock clock) {
        if (record.getState() == State.DELETING) {
            return record;
        }
        DatabaseRecord deleting = record.toBuilder()
                .setState(State.DELETING)
                .setRevision(record.getRevision() + 1)
                .build();
        write(batch, deleting, clock);
        batch.markAsRelease();
        return deleting;
    }

    /** Replaces a record that is being deleted, if there is one, by its bit. */
    static void writeGone(RecordBatch batch, int id) {
        BitSet page = bitsOf(batch.get(deletedKey(id)));
        page.set(id % PAGE_IDS);
        batch.put(deletedKey(id), ByteString.copyFrom(page.toByteArray()));
        if (batch.get(RECORD + id).isPresent()) {
            batch.delete(RECORD + id);
        }
        batch.markAsRelease();
    }
}
