// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.zset;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.SipHash;
import io.meridian.engine.value.FieldTable;
import io.meridian.engine.value.HeapBytes;
import io.meridian.engine.value.SortedEntries;
import io.meridian.engine.value.UndoLog;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueType;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A sorted set: members ordered by score, then by member.
 *
 * <p>The listpack encoding is one array in that order. Once a set exceeds the listpack limits, it permanently uses a
 * {@link FieldTable} for lookups by member and an {@link SortedEntries} for lookups by rank. Ranks are 0-based.
 * Returned bytes are unaffected by later changes to the set.
 */
public final class SortedSetValue implements Value {
    public static final ValueType TYPE = new ValueType(4, "zset", SortedSetValue::readFrom);

    /** Redis' zset-max-listpack-entries. */
    public static final int LISTPACK_MEMBERS_MAX = 128;
    /** Redis' zset-max-listpack-value: the longest member, in bytes. */
    public static final int LISTPACK_BYTES_MAX = 64;

    private static final byte[] EMPTY = {};
    private static final int OBJECT_BYTES = 32;
    private static final int LISTPACK = 0;
    private static final int SKIPLIST = 1;

    private final long seed;
    // The listpack encoding, copy-on-write: (memberLength:u8 member score:f64)*.
    private byte[] packed = EMPTY;
    private int packedCount;
    private @Nullable FieldTable table;
    private @Nullable SortedEntries order;

    /**
     * Creates an empty set. The seed keys the table's hash, and must be the same on all replicas, like a log entry's
     * seed.
     */
    public SortedSetValue(long seed) {
        this.seed = seed;
    }

    /**
     * Creates a set from a table's entries, with its table in rank order; a listpack if they are few and short. The
     * members must be distinct.
     */
    static SortedSetValue inRankOrder(long seed, FieldTable members) {
        byte[][] ranked = ranked(members);
        if (fitsListpack(ranked)) {
            return listpack(seed, ranked);
        }
        FieldTable table = new FieldTable(SipHash.seeded(seed), ranked.length);
        for (byte[] entry : ranked) {
            table.append(entry);
        }
        table.checkDistinct();
        return skiplist(new SortedSetValue(seed), table, ranked);
    }

    /**
     * Creates a set from a table's entries; a listpack if they are few and short. Throws CorruptBytesException for a
     * duplicate member.
     */
    static SortedSetValue of(long seed, FieldTable table) {
        table.checkDistinct();
        byte[][] ranked = ranked(table);
        return fitsListpack(ranked) ? listpack(seed, ranked) : skiplist(new SortedSetValue(seed), table, ranked);
    }

    private static byte[][] ranked(FieldTable table) {
        byte[][] ranked = new byte[table.size()][];
        for (int i = 0; i < ranked.length; i++) {
            ranked[i] = table.entryAt(i);
        }
        Arrays.sort(ranked, Scored::compare);
        return ranked;
    }

    private static boolean fitsListpack(byte[][] entries) {
        return entries.length <= LISTPACK_MEMBERS_MAX
                && Arrays.stream(entries).allMatch(entry -> Scored.member(entry).length() <= LISTPACK_BYTES_MAX);
    }

    private static SortedSetValue listpack(long seed, byte[][] ranked) {
        SortedSetValue set = new SortedSetValue(seed);
        int length = 0;
        for (byte[] entry : ranked) {
            length += entry.length;
        }
        set.packed = new byte[length];
        set.packedCount = ranked.length;
        int end = 0;
        // The entry of a short member has the listpack's format, which only lacks negative zero.
        for (byte[] entry : ranked) {
            System.arraycopy(entry, 0, set.packed, end, entry.length);
            end += entry.length;
            Scored.write(set.packed, end - Double.BYTES, Scored.score(entry) + 0.0);
        }
        return set;
    }

    private static SortedSetValue skiplist(SortedSetValue empty, FieldTable table, byte[][] ranked) {
        table.abandonOrder();
        empty.table = table;
        empty.order = new SortedEntries(ranked);
        return empty;
    }

    /** Receives members and their scores. */
    @FunctionalInterface
    public interface Visitor {
        /** Receives a member, and returns whether to continue. */
        boolean visit(Bytes member, double score);
    }

    public boolean isListpack() {
        return table == null;
    }

    @Override
    public long scanWorkUnits() {
        return workUnits(size());
    }

    public int size() {
        return table == null ? packedCount : table.size();
    }

    /** A member's score; NaN, which is never a valid score, if it is absent. */
    public double score(Bytes member) {
        if (table != null) {
            int position = table.find(member);
            return position < 0 ? Double.NaN : Scored.score(table.entryAt(position));
        }
        int at = packedFind(member);
        return at < 0 ? Double.NaN : Scored.read(packed, scoreAt(at));
    }

    /** A member's rank; -1 if it is absent. */
    public int rank(Bytes member) {
        if (table != null && order != null) {
            int position = table.find(member);
            return position < 0 ? -1 : rankOfStored(order, table.entryAt(position));
        }
        double score = score(member);
        return Double.isNaN(score)
                ? -1
                : countWhile(true, (other, otherScore) -> Scored.isBefore(other, otherScore, member, score));
    }

    /**
     * The number of leading members that pass a test.
     *
     * @param isMonotonic whether the test is known to fail for all members after the first failure; if not, some later
     *     members may be counted, but the same ones on every replica
     */
    public int countWhile(boolean isMonotonic, Visitor test) {
        if (order != null) {
            Predicate<byte[]> ofEntry = entry -> test.visit(Scored.member(entry), Scored.score(entry));
            return isMonotonic ? order.countWhile(ofEntry) : order.countWhileNonMonotonic(ofEntry);
        }
        int count = 0;
        int at = 0;
        while (at < packed.length && test.visit(memberAt(at), Scored.read(packed, scoreAt(at)))) {
            at = next(at);
            count++;
        }
        return count;
    }

    /** Visits members starting at a rank, in either direction. */
    public void visit(int from, boolean isAscending, Visitor visitor) {
        if (order != null) {
            order.visit(from, isAscending, entry -> visitor.visit(Scored.member(entry), Scored.score(entry)));
            return;
        }
        int[] starts = starts();
        boolean more = true;
        for (int i = from; more && i >= 0 && i < starts.length; i += isAscending ? 1 : -1) {
            more = visitor.visit(memberAt(starts[i]), Scored.read(packed, scoreAt(starts[i])));
        }
    }

    /** A member's position in the table; negative if it is absent. Not for a listpack. */
    int position(Bytes member) {
        return Objects.requireNonNull(table).find(member);
    }

    /** Visits members in table order, which is unrelated to their scores. Not for a listpack. */
    void visitPositions(Visitor visitor) {
        FieldTable members = Objects.requireNonNull(table);
        boolean more = true;
        for (int i = 0; more && i < members.size(); i++) {
            more = visitor.visit(members.fieldAt(i), Scored.score(members.entryAt(i)));
        }
    }

    /** Visits the members at the given ranks, in the order given. */
    public void visit(int[] ranks, Visitor visitor) {
        int[] starts = order == null ? starts() : new int[0];
        for (int rank : ranks) {
            if (order != null) {
                byte[] entry = order.at(rank);
                var _ = visitor.visit(Scored.member(entry), Scored.score(entry));
            } else {
                var _ = visitor.visit(memberAt(starts[rank]), Scored.read(packed, scoreAt(starts[rank])));
            }
        }
    }

    /**
     * Visits some members starting at a cursor, like a large hash, and returns the next cursor. A listpack is visited
     * in one call, as in Redis.
     */
    public long scan(long cursor, long count, Visitor visitor) {
        if (table == null) {
            visit(0, true, visitor);
            return 0;
        }
        int size = table.size();
        int end = cursor == 0 || Long.compareUnsigned(cursor, size) > 0 ? size : (int) cursor;
        int start = (int) Math.max(0, end - count);
        for (int i = end - 1; i >= start; i--) {
            byte[] entry = table.entryAt(i);
            var _ = visitor.visit(Scored.member(entry), Scored.score(entry));
        }
        return start;
    }

    /** Sets a member's score, which must not be NaN, and returns whether the member is new. The member is copied. */
    public boolean put(Bytes member, double score) {
        return put(member, score, false);
    }

    /** Like {@link #put}, for a member of another value, whose array this set may then share. */
    boolean putShared(Bytes member, double score) {
        return put(member, score, true);
    }

    private boolean put(Bytes member, double score, boolean mayShare) {
        if (table == null && (member.length() > LISTPACK_BYTES_MAX || isFullFor(member))) {
            unpack();
        }
        if (table == null || order == null) {
            return putPacked(member, score);
        }
        int position = table.find(member);
        byte[] entry = mayShare ? Scored.shared(member, score) : Scored.of(member, score);
        if (position >= 0) {
            int rank = rankOfStored(order, table.entryAt(position));
            order.remove(rank, rank + 1);
            table.replaceAt(position, entry);
        } else {
            table.append(entry);
        }
        order.insert(rankOf(order, entry), entry);
        return position < 0;
    }

    private boolean isFullFor(Bytes member) {
        return packedCount == LISTPACK_MEMBERS_MAX && packedFind(member) < 0;
    }

    /** The number of entries before this one, whether or not it is present. */
    private static int rankOf(SortedEntries order, byte[] entry) {
        return order.countWhile(other -> Scored.compare(other, entry) < 0);
    }

    private static int rankOfStored(SortedEntries order, byte[] entry) {
        return order.indexOf(entry, other -> Scored.compare(other, entry) < 0);
    }

    /** Removes a member, and returns whether it was present. */
    public boolean remove(Bytes member) {
        int rank = rank(member);
        if (rank < 0) {
            return false;
        }
        removeRanks(rank, rank + 1);
        return true;
    }

    /** Removes the members in a half-open range of ranks. */
    public void removeRanks(int from, int to) {
        if (from >= to) {
            return;
        }
        if (table == null || order == null) {
            int[] starts = starts();
            int end = to == starts.length ? packed.length : starts[to];
            packed = spliced(starts[from], end, 0);
            packedCount -= to - from;
            return;
        }
        if (to - from == table.size()) {
            order = new SortedEntries(new byte[0][]);
            table = new FieldTable(SipHash.seeded(seed), 0);
            table.abandonOrder();
            return;
        }
        FieldTable members = table;
        int[] left = {to - from};
        order.visit(from, true, entry -> {
            var _ = members.remove(Scored.member(entry));
            return --left[0] > 0;
        });
        order.remove(from, to);
    }

    /**
     * Converts to the skiplist encoding for good if many members are expected, whatever the current size, as Redis
     * does.
     */
    public void expect(int members) {
        if (table == null && members > LISTPACK_MEMBERS_MAX) {
            unpack();
        }
    }

    private void unpack() {
        FieldTable newTable = new FieldTable(SipHash.seeded(seed), packedCount * 2);
        byte[][] entries = new byte[packedCount][];
        int at = 0;
        for (int i = 0; i < entries.length; i++) {
            newTable.append(memberAt(at), Scored.bytes(Scored.read(packed, scoreAt(at))));
            entries[i] = newTable.entryAt(i);
            at = next(at);
        }
        newTable.abandonOrder();
        table = newTable;
        order = new SortedEntries(entries);
        packed = EMPTY;
        packedCount = 0;
    }

    @Override
    public ValueType type() {
        return TYPE;
    }

    @Override
    public String encodingName() {
        return isListpack() ? "listpack" : "skiplist";
    }

    @Override
    public boolean isEmpty() {
        return size() == 0;
    }

    @Override
    public SortedSetValue frozen() {
        return copyWith(table == null ? null : table.copy());
    }

    @Override
    public SortedSetValue duplicate() {
        return copyWith(table == null ? null : table.duplicate());
    }

    @Override
    public void checkpoint(UndoLog log) {
        byte[] oldPacked = packed;
        int oldCount = packedCount;
        FieldTable oldTable = table;
        SortedEntries oldOrder = order;
        log.add(() -> {
            packed = oldPacked;
            packedCount = oldCount;
            table = oldTable;
            order = oldOrder;
        });
        if (oldTable != null && oldOrder != null) {
            oldTable.checkpoint(log);
            var _ = oldOrder.checkpoint(log);
        }
    }

    @Override
    public long duplicateBytes() {
        return OBJECT_BYTES + (table == null ? 0 : table.duplicateBytes() + SortedEntries.memoryBytes(table.size()));
    }

    private SortedSetValue copyWith(@Nullable FieldTable members) {
        SortedSetValue copy = new SortedSetValue(seed);
        copy.packed = packed;
        copy.packedCount = packedCount;
        copy.table = members;
        copy.order = order == null ? null : order.copy();
        return copy;
    }

    @Override
    public long memoryBytes() {
        return OBJECT_BYTES
                + (table == null
                        ? HeapBytes.array(packed.length)
                        : table.memoryBytes() + SortedEntries.memoryBytes(table.size()));
    }

    /**
     * <pre>
     * zset = encoding:u8 seed:i64 members:varint (member:bytes score:i64)*      encoding = 0 listpack | 1 skiplist
     * </pre>
     *
     * <p>A listpack is written in rank order. A skiplist is written in table order, because scan cursors depend on that
     * order and the ranks can be rebuilt from the scores.
     */
    @Override
    public void writeTo(ByteWriter out) {
        out.u8(table == null ? LISTPACK : SKIPLIST);
        out.i64(seed);
        out.varint(size());
        for (int i = 0; table != null && i < table.size(); i++) {
            write(out, table.fieldAt(i), Scored.score(table.entryAt(i)));
        }
        for (int at = 0; at < packed.length; at = next(at)) {
            write(out, memberAt(at), Scored.read(packed, scoreAt(at)));
        }
    }

    private static void write(ByteWriter out, Bytes member, double score) {
        out.bytes(member);
        out.i64(Double.doubleToRawLongBits(score));
    }

    private static SortedSetValue readFrom(ByteReader in) {
        int encoding = in.u8();
        SortedSetValue set = new SortedSetValue(in.i64());
        int count = in.count();
        if (encoding == LISTPACK) {
            for (int i = 0; i < count; i++) {
                Bytes member = in.bytes();
                double score = score(in);
                if (!set.put(member, score) || set.rank(member) != i) {
                    throw corrupt();
                }
            }
            if (set.table != null) {
                throw corrupt();
            }
            return set;
        }
        if (encoding != SKIPLIST) {
            throw corrupt();
        }
        FieldTable table = new FieldTable(SipHash.seeded(set.seed), count);
        for (int i = 0; i < count; i++) {
            table.append(in.bytes(), Scored.bytes(score(in)));
        }
        table.checkDistinct();
        return skiplist(set, table, ranked(table));
    }

    private static double score(ByteReader in) {
        double score = Double.longBitsToDouble(in.i64());
        if (Double.isNaN(score)) {
            throw corrupt();
        }
        return score;
    }

    private static CorruptBytesException corrupt() {
        return new CorruptBytesException("invalid sorted set encoding");
    }

    private boolean putPacked(Bytes member, double given) {
        // Redis stores integral scores in a listpack as integers, which have no negative zero.
        double score = given + 0.0;
        int old = packedFind(member);
        if (old >= 0) {
            packed = spliced(old, next(old), 0);
            packedCount--;
        }
        int at = 0;
        while (at < packed.length && Scored.isBefore(memberAt(at), Scored.read(packed, scoreAt(at)), member, score)) {
            at = next(at);
        }
        byte[] changed = spliced(at, at, 1 + member.length() + Double.BYTES);
        changed[at] = (byte) member.length();
        member.copyTo(changed, at + 1);
        Scored.write(changed, at + 1 + member.length(), score);
        packed = changed;
        packedCount++;
        return old < 0;
    }

    /** The offset of a member's entry; -1 if it is absent. */
    private int packedFind(Bytes member) {
        for (int at = 0; at < packed.length; at = next(at)) {
            if (packed[at] == member.length() && member.contentEquals(packed, at + 1, scoreAt(at))) {
                return at;
            }
        }
        return -1;
    }

    private int scoreAt(int start) {
        return start + 1 + packed[start];
    }

    private int next(int start) {
        return scoreAt(start) + Double.BYTES;
    }

    private Bytes memberAt(int start) {
        return Bytes.of(packed, start + 1, packed[start]);
    }

    private int[] starts() {
        int[] starts = new int[packedCount];
        int at = 0;
        for (int i = 0; i < packedCount; i++) {
            starts[i] = at;
            at = next(at);
        }
        return starts;
    }

    /** A copy of the packed bytes in which a range is replaced by a gap of another length. */
    private byte[] spliced(int start, int end, int length) {
        byte[] changed = new byte[packed.length - (end - start) + length];
        System.arraycopy(packed, 0, changed, 0, start);
        System.arraycopy(packed, end, changed, start + length, packed.length - end);
        return changed;
    }
}
