// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.collection;

import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import io.meridian.engine.Xxh3;
import io.meridian.engine.family.vector.IndexedRecords;
import io.meridian.engine.index.IndexDefinition;
import io.meridian.engine.index.IndexRequest;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.query.KeyChanges;
import io.meridian.engine.query.StoredKeys;
import io.meridian.index.document.VectorField;
import io.meridian.index.source.DocumentSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.lucene.document.Document;
import org.jspecify.annotations.Nullable;

/** Finds the changed records of a collection by comparing two frozen copies, which share what has not changed. */
final class RecordSource implements DocumentSource {
    /** The records of one slice of a scan. */
    private static final Threshold SCAN_STEPS = new Threshold("index slice records", 1_024, 8);

    /** The comparisons of any other slice, which should be complete. They take some 30 ms at most. */
    private static final int CHANGE_STEPS = 100_000;

    private final IndexDefinition definition;
    private final VectorField field;
    private volatile KeyChanges.@Nullable Subscription changes;
    // What the index has once the running comparison ends; null before the first scan.
    private @Nullable IndexedRecords target;
    private long targetCount;
    // What it had when that began; null during a scan.
    private @Nullable IndexedRecords base;
    // The id at which the comparison continues; null if none is running.
    private @Nullable Bytes next;
    private long scanned;
    private volatile double progress;
    private volatile @Nullable Published published;

    private record Published(KeyChanges.Subscription changes, long count) {}

    RecordSource(IndexDefinition definition, VectorField field) {
        this.definition = definition;
        this.field = field;
    }

    @Override
    public Slice take(KeyspaceView keys) {
        StoredKeys stored = keys.stored();
        KeyChanges.Subscription watch = changes;
        if (watch == null || watch.misses(stored.changes())) {
            close();
            watch = stored.changes().watch(definition.name());
            changes = watch;
            targetCount = -1;
        }
        boolean beginsScan = false;
        if (stored.resident(definition.name()) == null || (next == null && watch.count() != targetCount)) {
            IndexedRecords now = IndexedRecords.freeze(stored, definition);
            beginsScan = target == null || !now.continues(target);
            base = beginsScan ? null : target;
            target = now;
            targetCount = watch.count();
            next = Bytes.EMPTY;
            scanned = 0;
        }
        boolean isScan = next != null && base == null;
        List<Change> found = compare(Objects.requireNonNull(target));
        return new Slice(
                beginsScan,
                isScan ? List.of() : found,
                isScan ? found : List.of(),
                isScan && next == null,
                next == null && watch.count() == targetCount);
    }

    private List<Change> compare(IndexedRecords records) {
        List<Change> found = new ArrayList<>();
        if (next != null) {
            next = records.visitChanges(
                            base,
                            next,
                            base == null ? SCAN_STEPS.get() : CHANGE_STEPS,
                            (id, vector) -> found.add(new Change(
                                    id, () -> Optional.ofNullable(vector).map(encoded -> versionOf(records, encoded)))))
                    .orElse(null);
        }
        scanned += found.size();
        progress = next == null || base != null ? 1 : scanned / (records.size() + 1.0);
        if (next == null) {
            // It would keep removed records in memory.
            base = null;
        }
        return found;
    }

    private Version versionOf(IndexedRecords records, Bytes vector) {
        return new Version(Xxh3.hash(vector), () -> {
            Document fields = new Document();
            field.add(fields, records.decode(vector));
            return fields;
        });
    }

    @Override
    public void published() {
        assert next == null : "a graph is published during a comparison";
        published = new Published(Objects.requireNonNull(changes), targetCount);
    }

    @Override
    public boolean isCurrent(IndexRequest request) {
        Published last = published;
        return last != null
                && last.changes.equals(changes)
                && !last.changes.misses(request.table())
                && last.changes.count() == last.count;
    }

    /** Writes need not wait, because queries can do without the graph. */
    @Override
    public int backlog() {
        return 0;
    }

    @Override
    public double progress() {
        return progress;
    }

    @Override
    public void close() {
        published = null;
        KeyChanges.Subscription watch = changes;
        if (watch != null) {
            watch.close();
        }
    }
}
