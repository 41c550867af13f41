// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.source;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Threshold;
import io.meridian.engine.Xxh3;
import io.meridian.engine.family.hash.HashValue;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.index.IndexDefinition;
import io.meridian.engine.index.IndexRequest;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.query.KeyChanges;
import io.meridian.engine.query.StoredKeys;
import io.meridian.engine.value.StringValue;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueType;
import io.meridian.index.document.Content;
import io.meridian.index.document.DocumentFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.NumericDocValuesField;
import org.jspecify.annotations.Nullable;

/** The source of an index whose documents are the hashes, JSON values or strings with some prefixes. */
public final class KeySource implements DocumentSource {
    /** One hold of the group's lock scans this many keys. */
    private static final Threshold SLICE_KEYS = new Threshold("index slice keys", 512, 16);

    /** It ends earlier once its values have this size. */
    private static final long SLICE_BYTES = 4L << 20;

    /** The size of a slice is checked after this many scanned keys. */
    private static final int SCAN_STEP_KEYS = 16;

    /** Limit (search): Size of a document | {DOCUMENT_BYTES_MAX} | It is left out, and counted as a failure */
    private static final long DOCUMENT_BYTES_MAX = 16L << 20;

    private final IndexDefinition definition;
    private final ValueType type;
    private final Mapper mapper;
    private final Context context;
    private final FieldDeadlines deadlines;
    private volatile KeyChanges.@Nullable Subscription changes;
    // The cursor of the running scan; negative if there is none.
    private volatile long cursor = -1;
    private volatile @Nullable Published published;
    private volatile long hiddenExpiry;
    private long takenCount;
    private long sliceBytes;

    /** Turns a document into Lucene fields. */
    public interface Mapper {
        /** Throws CommandException to leave the whole document out. */
        void map(Content content, Document fields);
    }

    /** @param untilMillis when the first hash field of a document expires */
    private record Published(KeyChanges.Subscription changes, long count, long untilMillis) {}

    public KeySource(IndexDefinition definition, Mapper mapper, Context context) {
        this.definition = definition;
        this.mapper = mapper;
        this.context = context;
        this.deadlines = new FieldDeadlines(context);
        this.type = switch (definition.source()) {
            case HASH -> HashValue.TYPE;
            case JSON -> JsonValue.TYPE;
            case STRING -> StringValue.TYPE;
            case STREAM, COLLECTION -> throw new IllegalArgumentException("these documents are not keys");
        };
    }

    @Override
    public Slice take(KeyspaceView keys) {
        StoredKeys stored = keys.stored();
        KeyChanges.Subscription pending = changes;
        long nowMillis = keys.nowMillis();
        // A running scan ends although a forgotten deadline has passed, and then serves the queries from before that.
        boolean beginsScan =
                pending == null || pending.misses(stored.changes()) || (cursor < 0 && deadlines.misses(nowMillis));
        if (pending == null || beginsScan) {
            close();
            pending = stored.changes()
                    .subscribe(
                            definition::covers,
                            SLICE_KEYS.get(),
                            context.onBacklog(),
                            context.budget(),
                            context.database());
            changes = pending;
            cursor = 0;
        }
        pending.releaseTaken();
        boolean wasScanning = cursor >= 0;
        List<Change> scanned = scan(stored, nowMillis);
        // Taking all at once completes the slice, however fast the keys change. During a scan it cannot be complete.
        int changedMax = cursor < 0 ? Integer.MAX_VALUE : SLICE_KEYS.get();
        List<Change> changed = new ArrayList<>();
        while (changed.size() < changedMax) {
            Bytes due = deadlines.poll(nowMillis);
            Bytes key = due != null ? due : pending.poll();
            if (key == null) {
                break;
            }
            changed.add(freeze(stored, key, nowMillis));
        }
        takenCount = pending.count();
        return new Slice(beginsScan, changed, scanned, wasScanning && cursor < 0, cursor < 0);
    }

    private List<Change> scan(StoredKeys stored, long nowMillis) {
        List<Change> scanned = new ArrayList<>();
        sliceBytes = 0;
        for (int keys = 0; cursor >= 0 && keys < SLICE_KEYS.get() && sliceBytes < SLICE_BYTES; keys += SCAN_STEP_KEYS) {
            long next = stored.scan(cursor, SCAN_STEP_KEYS, key -> {
                if (definition.covers(key)) {
                    scanned.add(freeze(stored, key.copy(), nowMillis));
                }
            });
            cursor = next == 0 ? -1 : next;
        }
        return scanned;
    }

    private Change freeze(StoredKeys stored, Bytes key, long nowMillis) {
        StoredKeys.Frozen frozen = stored.freeze(key, type);
        deadlines.set(key, KeyspaceView.NEVER);
        if (frozen == null) {
            return new Change(key, Optional::empty);
        }
        if (frozen.bytes() > DOCUMENT_BYTES_MAX) {
            return new Change(
                    key,
                    () -> Optional.of(new Version(0, () -> {
                        throw new CommandException("ERR the document is larger than " + DOCUMENT_BYTES_MAX + " bytes");
                    })));
        }
        sliceBytes += frozen.bytes();
        return new Change(key, frozen.bytes(), () -> versionOf(key, frozen, nowMillis));
    }

    private Optional<Version> versionOf(Bytes key, StoredKeys.Frozen frozen, long nowMillis) {
        Value value = frozen.value().get();
        Content content = switch (value) {
            case HashValue hash -> unexpiredFields(key, hash, nowMillis);
            case JsonValue json -> Content.of(json);
            default -> new Content(((StringValue) value).peek());
        };
        if (value instanceof HashValue && content.bytes().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Version(Xxh3.hash(content.bytes()) + EntryContext.mix(frozen.expiryMillis()), () -> {
            Document fields = new Document();
            mapper.map(content, fields);
            DocumentFields.addColumn(fields, DocumentFields.CONTENT, content.bytes());
            fields.add(new NumericDocValuesField(DocumentFields.VERSION, frozen.version()));
            DocumentFields.addExpiry(fields, frozen.expiryMillis());
            return fields;
        }));
    }

    /** Also arranges for the hash to be indexed again when its next field expires, even before the log says so. */
    private Content unexpiredFields(Bytes key, HashValue hash, long nowMillis) {
        if (hash.expiringFieldCount() == 0) {
            return Content.ofFields(hash::forEach);
        }
        long[] next = {KeyspaceView.NEVER};
        Content content = Content.ofFields(visitor -> hash.forEach((name, value) -> {
            long expiry = hash.expiryOf(name);
            if (expiry > nowMillis) {
                next[0] = Math.min(next[0], expiry);
                visitor.accept(name, value);
            } else {
                hiddenExpiry = Math.max(hiddenExpiry, expiry);
            }
        }));
        deadlines.set(key, next[0]);
        return content;
    }

    @Override
    public void published() {
        KeyChanges.Subscription pending = Objects.requireNonNull(changes);
        assert cursor < 0 : "an index is published during its scan";
        Published before = published;
        assert before == null || before.count <= takenCount : "an index goes back";
        published = new Published(pending, takenCount, deadlines.first());
        pending.releaseTaken();
    }

    @Override
    public boolean isCurrent(IndexRequest request) {
        Published last = published;
        return last != null
                && last.changes.equals(changes)
                && !last.changes.misses(request.table())
                && last.changes.count() == last.count
                && request.nowMillis() < last.untilMillis;
    }

    @Override
    public long validUntilMillis() {
        return Objects.requireNonNull(published).untilMillis;
    }

    @Override
    public int backlog() {
        KeyChanges.Subscription pending = changes;
        return pending == null ? 0 : pending.size();
    }

    @Override
    public double progress() {
        long at = cursor;
        return changes == null ? 0 : at < 0 ? 1 : StoredKeys.progressAt(at);
    }

    @Override
    public long hiddenExpiry() {
        return hiddenExpiry;
    }

    @Override
    public void close() {
        // First, because a closed subscription no longer counts changes.
        published = null;
        deadlines.clear();
        KeyChanges.Subscription pending = changes;
        if (pending != null) {
            pending.close();
        }
    }
}
