// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.migration;

import io.meridian.control.operation.Outcome;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.apply.DatabaseCursor;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.database.ImportProgress;
import io.meridian.engine.family.dump.RdbValues;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.option.ExpiryOption;
import io.meridian.engine.part.ImportsPart;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.query.KeyChanges;
import io.meridian.engine.query.StoredKeys;
import io.meridian.engine.rdb.RdbFile;
import io.meridian.engine.rdb.RdbWriter;
import io.meridian.engine.script.FunctionLibraries.Library;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueType;
import io.meridian.store.Replica;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends a database's keys from this node's replicas, and then, in rounds, the new state of each key that has changed.
 * Runs on one thread until it is aborted.
 *
 * <p>Like a search index, it learns of changes from each key table's {@link KeyChanges}, whatever their cause. Once it
 * has missed some, because a table was flushed, swapped or replaced, it copies that numbered database again.
 *
 * <p>Limit (imports): Changed keys that wait for an export that follows, per numbered database | As for a search index
 * | All its keys are copied again
 */
final class ExportFeed implements Runnable {
    /** The parameter with the highest RDB version that the Redis reads. */
    static final String RDB_VERSION = "rdb-version";

    /** A chunk is sent once it has this size. */
    static final int CHUNK_BYTES = 128 << 10;

    private static final int PART_BYTES = 32 << 10;

    /** About how many bytes of keys are frozen under one hold of the group's lock. */
    private static final Threshold BATCH_BYTES = new Threshold("export batch bytes", 256 << 10, 1 << 10);

    /** What a key counts towards a batch besides its value. */
    private static final int KEY_BYTES = 256;

    private static final int SCAN_STEP_KEYS = 16;

    /** A round continues a copy for this many batches, so that changes do not pile up meanwhile. */
    private static final int SCAN_BATCHES = 16;

    /** A compaction may move a cold value after its key was frozen, but not again and again. */
    private static final int COLD_RETRIES_MAX = 8;

    private static final long SCANNED = -1;

    private final int database;
    private final Layout layout;
    private final int rdbVersion;
    private final NodeBudget budget;
    private final ExportChunks chunks;
    private final List<Group> groups;

    private final ByteWriter out = new ByteWriter(CHUNK_BYTES);
    private final ByteWriter encoding = ByteWriter.chunked(PART_BYTES, _ -> sendPart());
    // The numbered databases between their CopyStart and CopyEnd.
    private final BitSet copying = new BitSet();
    private @Nullable List<Bytes> sentLibraries;

    /** @param state null if the key is missing */
    private record Taken(Table table, Bytes name, StoredKeys.@Nullable Frozen state) {}

    /** One numbered database in one group. */
    private static final class Table {
        final int number;
        KeyChanges.@Nullable Subscription changes;
        long cursor = SCANNED;
        // How many of the changed keys belong to this round.
        int due;

        Table(int number) {
            this.number = number;
        }

        KeyChanges.Subscription changes() {
            return Objects.requireNonNull(changes);
        }

        void close() {
            if (changes != null) {
                changes.close();
            }
        }
    }

    ExportFeed(
            int database,
            Layout layout,
            List<Replica> replicas,
            int rdbVersion,
            NodeBudget budget,
            ExportChunks chunks) {
        this.database = database;
        this.layout = layout;
        this.rdbVersion = rdbVersion;
        this.budget = budget;
        this.chunks = chunks;
        this.groups = replicas.stream().map(Group::new).toList();
    }

    @Override
    public void run() {
        try {
            // Older values than another node has sent must not replace those.
            if (!groups.stream().allMatch(group -> chunks.awaitFresh(group.replica))) {
                throw new IllegalStateException("this node is far behind its leader, or has none");
            }
            while (true) {
                chunks.awaitRequest();
                sendRound();
            }
        } catch (MigrationException unsupported) {
            chunks.offer(new Outcome(Outcome.State.FAILED, String.valueOf(unsupported.getMessage())), () -> {});
        } finally {
            groups.forEach(group -> group.tables.forEach(Table::close));
        }
    }

    private void sendRound() {
        long stalenessMillis = groups.stream()
                .mapToLong(group -> group.replica.stalenessMillis())
                .max()
                .orElseThrow();
        boolean isExact = true;
        for (Group group : groups) {
            isExact &= group.sendRound();
        }
        for (int number : copying.stream().toArray()) {
            if (groups.stream().allMatch(group -> group.tables.get(number).cursor == SCANNED)) {
                copying.clear(number);
                send(new Change.CopyEnd(number));
            }
        }
        new Change.RoundEnd(stalenessMillis, isExact).writeTo(out);
        flush();
    }

    private void sendKey(Taken key, KeyspaceView times) {
        int number = key.table.number;
        StoredKeys.Frozen state = key.state;
        Value value = state == null || times.isExpired(state.expiryMillis())
                ? null
                : state.value().get();
        if (state == null || value == null || hasOnlyExpiredFields(value, times)) {
            send(new Change.Deletion(number, key.name));
            return;
        }
        int version;
        try {
            version = RdbValues.write(new RdbWriter(encoding), value, times, rdbVersion);
        } catch (CommandException refused) {
            throw MigrationException.ofData("the key " + Printable.of(key.name) + " cannot be exported: "
                    + refused.reply().line());
        }
        sendPart();
        long expiryMillis =
                state.expiryMillis() == KeyspaceView.NEVER ? 0 : ExpiryOption.unixMillis(state.expiryMillis(), times);
        send(new Change.Key(number, key.name, expiryMillis, version));
    }

    private static boolean hasOnlyExpiredFields(Value value, KeyspaceView times) {
        return value.nextFieldExpiry() != KeyspaceView.NEVER && times.isExpired(value.lastFieldExpiry());
    }

    private void sendLibraries(List<Bytes> codes) {
        if (codes.equals(sentLibraries)) {
            return;
        }
        for (Bytes code : codes) {
            encoding.u8(RdbFile.LIBRARY);
            new RdbWriter(encoding).string(code);
        }
        sendPart();
        send(new Change.Functions());
        sentLibraries = codes;
    }

    private void sendPart() {
        send(new Change.Part(encoding.toBytes()));
        encoding.clear();
    }

    private void send(Change change) {
        change.writeTo(out);
        if (out.length() >= CHUNK_BYTES) {
            flush();
        }
    }

    private void flush() {
        chunks.offer(Outcome.inProgress(ExportChunks.encoded(out.toBytes())), () -> {});
        out.clear();
    }

    /** The database's keys in one group. */
    private final class Group {
        private final Replica replica;
        private final List<Table> tables =
                IntStream.range(0, GroupKeys.NUMBERS).mapToObj(Table::new).toList();

        // Whether the next batch first decides which changed keys belong to the round.
        private boolean startsRound;

        // What the last batch found under the lock.
        private final List<Taken> taken = new ArrayList<>();
        private final BitSet missed = new BitSet();
        private List<Bytes> libraries = List.of();
        private Change.@Nullable Origin origin;
        private long takenBytes;
        private long nowMillis;
        private long aheadMillis;
        private boolean isDrained;

        Group(Replica replica) {
            this.replica = replica;
        }

        /** Sends the keys that have changed so far and continues the copies; true if that has left nothing. */
        boolean sendRound() {
            startsRound = true;
            int scans = 0;
            int coldRetries = 0;
            do {
                Change.Origin before = origin;
                takeBatch();
                if (!Objects.requireNonNull(origin).equals(before)) {
                    send(origin);
                }
                missed.stream().forEach(number -> send(new Change.CopyStart(number)));
                if (replica.group().equals(layout.main())) {
                    sendLibraries(libraries);
                }
                sendTaken(coldRetries < COLD_RETRIES_MAX);
                coldRetries += startsRound ? 1 : 0;
            } while (startsRound || hasDueKeys() || (isScanning() && ++scans < SCAN_BATCHES));
            return isDrained;
        }

        private boolean hasDueKeys() {
            return tables.stream().anyMatch(table -> table.due > 0);
        }

        private boolean isScanning() {
            return tables.stream().anyMatch(table -> table.cursor != SCANNED);
        }

        private void sendTaken(boolean mayRetry) {
            if (taken.isEmpty()) {
                return;
            }
            KeyspaceView times = DatabaseCursor.timesOf(nowMillis, aheadMillis);
            for (Taken key : taken) {
                try {
                    sendKey(key, times);
                } catch (ColdValueException unreadable) {
                    if (!mayRetry) {
                        throw unreadable;
                    }
                    key.table.changes().add(key.name);
                    startsRound = true;
                }
            }
            taken.clear();
            tables.forEach(table -> table.changes().releaseTaken());
        }

        private void takeBatch() {
            while (true) {
                if (!replica.isServing()) {
                    throw new IllegalStateException("this node's replica is not serving");
                }
                Reply reply = replica.read(database, 0, this::take);
                if (reply.equals(Errors.ASLEEP)) {
                    replica.moveSource().wake(database);
                } else if (reply instanceof Reply.Failure refusal) {
                    throw new CommandException(refusal);
                } else {
                    return;
                }
            }
        }

        /** Runs under the group's shared lock. It throws for a deleted database, whose keys Redis must keep. */
        private Reply take(KeyspaceView view) {
            List<StoredKeys> stored = tables.stream()
                    .map(table -> view.numbered(table.number).stored())
                    .toList();
            if (!layout.isServedBy(replica.group(), view.ownershipOf(database))) {
                throw new IllegalStateException("keys are moving to or from group " + replica.group());
            }
            ImportProgress lastImport = view.part(ImportsPart.class).of(database);
            if (lastImport.isActive(view.nowMillis())) {
                // Its source may be the very Redis whose keys this would delete.
                throw new IllegalStateException("an import into the database has not ended. If its command was "
                        + "killed, run the import again, or end it with 'MERIDIAN IMPORT-BEGIN 1 MERGE' and "
                        + "'MERIDIAN IMPORT-END 1'");
            }
            origin = new Change.Origin(
                    replica.group(), replica.incarnation(), replica.epoch(), layout.generation(), lastImport.id());
            // This counts as a use. A database that sleeps wakes with new tables, which would have to be copied.
            var _ = view.scan(0, 1, (_, _) -> true);
            missed.clear();
            takenBytes = 0;
            tables.forEach(table -> takeChanged(table, stored.get(table.number)));
            tables.forEach(table -> scan(table, stored.get(table.number)));
            startsRound = false;
            isDrained = !isScanning()
                    && tables.stream().allMatch(table -> table.changes().size() == 0);
            libraries = replica.group().equals(layout.main())
                    ? view.scripts().libraries().all().stream()
                            .map(Library::code)
                            .toList()
                    : List.of();
            nowMillis = view.nowMillis();
            aheadMillis = view.aheadMillis();
            return Reply.OK;
        }

        private void takeChanged(Table table, StoredKeys stored) {
            if (table.changes == null || table.changes.misses(stored.changes())) {
                table.close();
                table.changes = stored.changes().subscribe(_ -> true, Integer.MAX_VALUE, () -> {}, budget, database);
                table.due = 0;
                groups.forEach(group -> group.tables.get(table.number).cursor = 0);
                missed.set(table.number);
                copying.set(table.number);
            }
            if (startsRound) {
                table.due = table.changes().size();
            }
            for (; table.due > 0 && takenBytes < BATCH_BYTES.get(); table.due--) {
                freeze(table, stored, Objects.requireNonNull(table.changes().poll()));
            }
        }

        private void scan(Table table, StoredKeys stored) {
            while (table.cursor != SCANNED && takenBytes < BATCH_BYTES.get()) {
                long next = stored.scan(table.cursor, SCAN_STEP_KEYS, key -> freeze(table, stored, key.copy()));
                table.cursor = next == 0 ? SCANNED : next;
            }
        }

        private void freeze(Table table, StoredKeys stored, Bytes key) {
            takenBytes += KEY_BYTES + key.length();
            if (layout.groupOf(key).equals(replica.group())) {
                ValueType type = stored.typeOf(key);
                StoredKeys.Frozen state = type == null ? null : stored.freeze(key, type);
                takenBytes += state == null ? 0 : state.bytes();
                taken.add(new Taken(table, key, state));
            }
        }
    }
}
