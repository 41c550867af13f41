// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.vector;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.value.SortedTable;
import io.meridian.engine.value.UndoLog;
import io.meridian.engine.value.Value;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.Predicate;

/** Records in the order of their ids. Each has an encoded vector of a fixed size, followed by its attributes. */
abstract sealed class VectorCollection implements Value permits VectorSetValue, VectorIndexValue {
    private static final int OBJECT_BYTES = 40;

    /** The leading byte of the stored form. */
    private static final int FORMAT = 1;

    private static final Comparator<Hit> BEST_FIRST =
            Comparator.comparingDouble(Hit::score).reversed().thenComparing(Hit::id);

    private final SortedTable records;
    private int attributeCount;

    /** @param score from 0 to 1, which is the nearest */
    record Hit(Bytes id, double score, Bytes attributes) {
        /** Rounded only here, so that close vectors keep their order, and a vector scores exactly 1 against itself. */
        Reply scoreReply() {
            return new Reply.Real((float) score);
        }
    }

    VectorCollection() {
        this.records = new SortedTable();
    }

    VectorCollection(VectorCollection other) {
        this.records = other.records.copy();
        this.attributeCount = other.attributeCount;
    }

    /** The size of an encoded vector. */
    abstract int vectorBytes();

    /** The similarity of two encoded vectors, from 0 to 1. Further bytes may follow each. */
    abstract double score(Bytes one, Bytes other);

    /** Whether an encoded vector has only finite numbers. */
    abstract boolean isValid(Bytes vector);

    abstract void writeSettings(ByteWriter out);

    /** The records, for reading only. */
    final SortedTable records() {
        return records;
    }

    final int size() {
        return records.size();
    }

    /** The number of records with attributes. */
    final int attributeCount() {
        return attributeCount;
    }

    final Optional<Bytes> vectorOf(Bytes id) {
        return records.find(id).map(this::vectorIn);
    }

    /** Empty bytes if the record is missing or has none. */
    final Bytes attributesOf(Bytes id) {
        return records.find(id).map(this::attributesIn).orElse(Bytes.EMPTY);
    }

    final Bytes vectorIn(Bytes record) {
        return record.slice(0, vectorBytes());
    }

    final Bytes attributesIn(Bytes record) {
        return record.slice(vectorBytes(), record.length());
    }

    /** Returns whether the id is new. */
    final boolean put(Bytes id, Bytes vector, Bytes attributes) {
        byte[] record = new byte[vector.length() + attributes.length()];
        vector.copyTo(record, 0);
        attributes.copyTo(record, vector.length());
        attributeCount += (attributes.isEmpty() ? 0 : 1) - (attributesOf(id).isEmpty() ? 0 : 1);
        return records.put(id, Bytes.of(record));
    }

    /** Returns whether the id existed. */
    final boolean remove(Bytes id) {
        attributeCount -= attributesOf(id).isEmpty() ? 0 : 1;
        return records.remove(id);
    }

    /**
     * The nearest records among those that match, best first, and of equal ones the lowest id first. It charges the
     * scan to the view.
     *
     * @param matches is asked only about records that would be among the nearest so far
     */
    final List<Hit> nearest(KeyspaceView keys, Bytes query, long count, Predicate<Hit> matches) {
        long most = Math.min(count, size());
        Reply.checkItems(most);
        keys.chargeWork((long) size() * (2 + vectorBytes() / Value.BYTES_PER_WORK_UNIT) + 8 * most);
        PriorityQueue<Hit> best = new PriorityQueue<>(BEST_FIRST.reversed());
        records.visit(0, true, (id, record) -> {
            double score = score(query, record);
            // Ids ascend, so a later record must be strictly nearer.
            if (best.size() < most || score > best.element().score) {
                Hit hit = new Hit(id, score, attributesIn(record));
                if (matches.test(hit) && best.add(hit) && best.size() > most) {
                    best.remove();
                }
            }
            return true;
        });
        return best.stream().sorted(BEST_FIRST).toList();
    }

    @Override
    public final String encodingName() {
        return "raw";
    }

    @Override
    public final void checkpoint(UndoLog log) {
        int saved = attributeCount;
        if (records.checkpoint(log)) {
            log.add(() -> attributeCount = saved);
        }
    }

    @Override
    public final long duplicateBytes() {
        return OBJECT_BYTES + records.duplicateBytes();
    }

    @Override
    public final long memoryBytes() {
        return OBJECT_BYTES + records.memoryBytes();
    }

    @Override
    public final void writeTo(ByteWriter out) {
        out.u8(FORMAT);
        writeSettings(out);
        records.writeTo(out);
    }

    /** @param ofSettings reads what {@link #writeSettings} wrote, and returns an empty collection */
    static Value readFrom(ByteReader in, Function<ByteReader, VectorCollection> ofSettings) {
        check(in.u8() == FORMAT);
        VectorCollection all = ofSettings.apply(in);
        all.records.readFrom(in, (_, record) -> {
            all.attributeCount += record.length() > all.vectorBytes() ? 1 : 0;
            return record.length() >= all.vectorBytes();
        });
        return all;
    }

    static void check(boolean isValid) {
        if (!isValid) {
            throw new CorruptBytesException("an invalid collection of vectors");
        }
    }
}
