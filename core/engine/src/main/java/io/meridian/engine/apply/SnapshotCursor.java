// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Digest;
import io.meridian.engine.Threshold;
import io.meridian.engine.keyspace.KeysSnapshot;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Writes a point-in-time snapshot of a group's state block by block, while entries keep being applied.
 *
 * <p>Alternate {@link #take} under the group's shared lock with {@link #write} outside it, until take returns false.
 * Then write once more for the trailer, and call {@link #close} under the lock. Use from one thread at a time. Calling
 * {@link #digest} instead of write computes a digest for comparing replicas.
 *
 * <pre>
 * snapshot = "MERIDSNP" 5 run(1, header) run(2, keys)* block(3, end)
 *          | "MERIDSNP" 6 run(1, header) run(5, stub+) run(2, keys)* block(3, end)     see SleepingKeys
 *          | "MERIDSNP" 7 run(1, header) run(5, stub*) run(2, keys)* block(3, end)     see linkColdFiles
 * run      = block(kind, start) block(4, more)*        content of any length, split wherever a block is full
 * block    = kind:u8 length:i32 crc:i32 content        crc = CRC32C of kind, length and content
 * header   = level:varint introducedIn:bytes index:varint epochMillis:i64 initialized:u8 seed:i64 incarnation:i64
 *            version:varint aheadMillis:varint removals keys:varint replies auxiliary      see Parts
 * end      = keys:varint blocks:varint total:i32       total = CRC32C of "MERIDSNP", version,
 *                                                        and the headers of all earlier blocks
 * </pre>
 *
 * <p>Version 6 is written only if databases are asleep. Their keys are in files of their own ({@link SleepFile}), and
 * count in the header but not in the end block.
 */
public final class SnapshotCursor {
    static final long MAGIC = 0x4d45524944534e50L;
    static final int VERSION = 5;
    static final int VERSION_WITH_STUBS = 6;
    static final int VERSION_LINKED = 7;
    static final int HEADER = 1;
    static final int KEYS = 2;
    static final int END = 3;
    static final int MORE = 4;
    static final int STUBS = 5;

    /** The length of a block header: kind, length and checksum. */
    static final int BLOCK_HEAD = 9;

    /** How many bytes of keys to capture at a time, which is the typical block size. */
    public static final int BLOCK_BYTES = 128 * 1024;

    /**
     * The maximum block size including its header. Only large keys and values, or many removed keys, need several
     * blocks.
     */
    static final int BLOCK_BYTES_MAX = 2 * BLOCK_BYTES;

    /** The byte budget with which a node's walks capture keys. */
    public static final Threshold SLICE_BYTES = new Threshold("walk slice bytes", BLOCK_BYTES, 512);

    private final GroupState state;
    private final long index;
    private final KeysSnapshot keys;
    private final ByteWriter header;
    private final Consumer<ByteWriter> auxiliary;
    private final DedupTable replies;
    private final BlockWriter blocks = new BlockWriter();
    private final Set<Long> coldFiles = new TreeSet<>();
    private final boolean hasLostValues;
    private boolean isLinked;
    private boolean isHeaderWritten;
    private boolean isAtEnd;
    private boolean isWritten;
    private long writtenKeys;

    /** @param auxiliary writes the auxiliary state as of the snapshot's start */
    SnapshotCursor(
            GroupState state,
            KeysSnapshot keys,
            ByteWriter header,
            DedupTable replies,
            Consumer<ByteWriter> auxiliary) {
        this.auxiliary = auxiliary;
        this.state = state;
        this.index = state.appliedIndex();
        this.hasLostValues = state.coldValues().lostCount() > 0;
        this.keys = keys;
        this.header = header;
        this.replies = replies;
    }

    /**
     * Has the snapshot hold the stubs of cold values instead of the values, so that it is complete only with its
     * {@link #coldFiles}. Call it before the first write. It needs feature level 4.
     */
    public void linkColdFiles() {
        isLinked = true;
    }

    /** Whether the captured state has values that the log has declared lost. */
    public boolean hasLostValues() {
        return hasLostValues;
    }

    /** The files that the written stubs refer to. */
    public Set<Long> coldFiles() {
        return coldFiles;
    }

    /** The applied index of the snapshot. */
    public long index() {
        return index;
    }

    /** The underlying key snapshot, for accounting its retained memory. */
    public KeysSnapshot keys() {
        return keys;
    }

    /** The number of keys in the snapshot, without those of sleeping databases. */
    public long keyCount() {
        return keys.keyCount();
    }

    /**
     * Captures about {@code byteBudget} bytes of keys for {@link #write}; returns false at the end. Needs the group's
     * shared lock for a few microseconds.
     */
    public boolean take(int byteBudget) {
        isAtEnd = !keys.take(byteBudget);
        return !isAtEnd;
    }

    /**
     * Emits the captured keys, plus the header on the first call and the trailer on the last. The consumer gets one
     * block at a time, in a reused array. Needs no lock.
     */
    public void write(Consumer<Bytes> to) {
        if (isWritten) {
            throw new IllegalStateException("the snapshot is already complete");
        }
        blocks.into(to);
        if (!isHeaderWritten) {
            isHeaderWritten = true;
            int version = isLinked ? VERSION_LINKED : keys.sleepers().isEmpty() ? VERSION : VERSION_WITH_STUBS;
            blocks.start(MAGIC, version);
            blocks.run(HEADER, this::writeHeader);
            if (version != VERSION) {
                blocks.run(STUBS, out -> keys.sleepers().forEach(stub -> stub.writeTo(out)));
            }
        }
        if (!isAtEnd) {
            writtenKeys += keys.takenCount();
            blocks.run(KEYS, isLinked ? out -> keys.writeLinked(out, coldFiles) : keys::writeTaken);
        }
        if (isAtEnd) {
            isWritten = true;
            if (writtenKeys != keys.keyCount()) {
                throw new IllegalStateException(
                        "snapshot wrote " + writtenKeys + " keys, but expected " + keys.keyCount());
            }
            blocks.end(writtenKeys);
        }
    }

    private void writeHeader(ByteWriter out) {
        out.raw(header.array(), 0, header.length());
        replies.writeTo(out);
        auxiliary.accept(out);
    }

    /**
     * Adds the captured keys to a digest instead of writing them; the first call also adds all other state. Needs no
     * lock.
     */
    public void digest(Digest.Sum sum) {
        if (!isHeaderWritten) {
            isHeaderWritten = true;
            writeHeader(sum.part());
            sum.add();
            keys.sleepers().forEach(stub -> sum.add(stub.digest()));
        }
        keys.digestTaken(sum);
    }

    /** Ends the snapshot, complete or not; needs the group's shared lock. */
    public void close() {
        keys.close();
        state.closed(this);
    }

    /** The checksum of the block that starts at an offset, including its kind and length. */
    static int blockChecksum(byte[] array, int block, int length) {
        CRC32C crc = new CRC32C();
        crc.update(array, block, 5);
        crc.update(array, block + BLOCK_HEAD, length);
        return (int) crc.getValue();
    }
}
