// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.keyspace.LegacyKeys;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32C;

/**
 * Reads a snapshot of format 2, which release 8ceb6ca wrote; see ADR 0064.
 *
 * <pre>
 * snapshot = "MERIDSNP" 2 block(1, header) block(2, keys)* block(3, end)
 * block    = kind:u8 length:i32 crc:i32 content        crc = CRC32C of kind, length and content
 * header   = index:varint epochMillis:i64 begun:u8 seed:i64 incarnation:i64 version:varint removals keys:varint replies
 * end      = keys:varint blocks:varint total:i32       total = CRC32C of everything before this block
 * </pre>
 */
public final class LegacySnapshot {
    private static final int VERSION = 2;
    private static final int MAGIC_BYTES = 9;

    /** Expiry times above this are now stored minus one; see {@code ExpiryOption}. */
    private static final long FAR_MILLIS = Long.MAX_VALUE / 7;

    private final InputStream in;
    private final CRC32C total = new CRC32C();
    private long blocks;

    private record Block(int kind, ByteReader content, int totalBefore) {}

    private LegacySnapshot(InputStream in) {
        this.in = in;
    }

    /** Whether a stream starts like a snapshot of format 2; consumes its first bytes. */
    public static boolean matches(InputStream in) throws IOException {
        return isMagic(in.readNBytes(MAGIC_BYTES));
    }

    private static boolean isMagic(byte[] start) {
        ByteReader reader = new ByteReader(Bytes.of(start));
        return start.length == MAGIC_BYTES && reader.i64() == SnapshotCursor.MAGIC && reader.u8() == VERSION;
    }

    /** Loads the state; throws CorruptBytesException if the file is corrupt or has another format. */
    public static GroupState read(InputStream in, CommandTable commands) throws IOException {
        return new LegacySnapshot(in).read(commands);
    }

    private GroupState read(CommandTable commands) throws IOException {
        byte[] magic = readBytes(MAGIC_BYTES);
        if (!isMagic(magic)) {
            throw new CorruptSnapshotException("not a snapshot in format " + VERSION);
        }
        total.update(magic);
        Block block = readBlock();
        if (block.kind() != SnapshotCursor.HEADER) {
            throw new CorruptSnapshotException("snapshot has no header");
        }
        GroupState state = new GroupState(commands);
        long keyCount = state.loadHeader(new ByteReader(convertHeader(block.content())));
        for (block = readBlock(); block.kind() == SnapshotCursor.KEYS; block = readBlock()) {
            LegacyKeys.load(state.keys(), block.content(), commands.values(), LegacySnapshot::convertExpiry);
            requireConsumed(block.content());
        }
        ByteReader end = block.content();
        if (block.kind() != SnapshotCursor.END
                || end.varint() != keyCount
                || end.varint() != blocks - 1
                || end.i32() != block.totalBefore()
                || state.size() != keyCount
                || in.read() >= 0) {
            throw new CorruptSnapshotException("snapshot blocks are missing or out of order");
        }
        return state;
    }

    private static long convertExpiry(long millis) {
        return millis > FAR_MILLIS && millis != KeyspaceView.NEVER ? millis - 1 : millis;
    }

    /** Converts the header to the format that {@link GroupState#loadHeader} reads. */
    private static Bytes convertHeader(ByteReader in) {
        ByteWriter out = new ByteWriter(256);
        out.varint(FeatureLevels.BASE);
        out.bytes(Bytes.EMPTY);
        out.varint(in.varint()); // index
        out.i64(in.i64()); // time
        out.u8(in.u8()); // initialized
        out.i64(in.i64()); // seed
        out.i64(in.i64()); // incarnation
        out.varint(in.varint()); // version
        out.varint(0); // group time was the wall clock
        copyPairs(in, out); // removed keys
        copyPairs(in, out); // flushed databases
        out.varint(in.varint()); // keys
        int originCount = in.count();
        out.varint(originCount + 1L);
        DedupTable.writeLegacyMark(out);
        for (int origins = originCount; origins > 0; origins--) {
            out.i64(in.i64());
            out.varint(in.varint());
            for (long batches = copyCount(in, out); batches > 0; batches--) {
                out.varint(in.varint());
                // As in LegacyWrites, keep only the fact that a batch was applied; no client still waits for its
                // replies.
                var _ = in.bytes();
                out.bytes(Bytes.EMPTY);
            }
        }
        requireConsumed(in);
        return out.toBytes();
    }

    private static void copyPairs(ByteReader in, ByteWriter out) {
        for (long numbers = 2 * copyCount(in, out); numbers > 0; numbers--) {
            out.varint(in.varint());
        }
    }

    private static long copyCount(ByteReader in, ByteWriter out) {
        int count = in.count();
        out.varint(count);
        return count;
    }

    private Block readBlock() throws IOException {
        byte[] head = readBytes(SnapshotCursor.BLOCK_HEAD);
        ByteReader reader = new ByteReader(Bytes.of(head));
        int kind = reader.u8();
        int length = reader.i32();
        if (length < 0) {
            throw new CorruptSnapshotException("snapshot block has an invalid length of " + length + " bytes");
        }
        byte[] content = readBytes(length);
        CRC32C checksum = new CRC32C();
        checksum.update(head, 0, head.length - Integer.BYTES);
        checksum.update(content);
        if (reader.i32() != (int) checksum.getValue()) {
            throw new CorruptSnapshotException("a snapshot block's checksum is wrong");
        }
        Block block = new Block(kind, new ByteReader(Bytes.of(content)), (int) total.getValue());
        total.update(head);
        total.update(content);
        blocks++;
        return block;
    }

    /** Allocates only as the bytes arrive, so a damaged length cannot exhaust the heap beyond the file's size. */
    private byte[] readBytes(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new CorruptSnapshotException("snapshot is truncated");
        }
        return bytes;
    }

    private static void requireConsumed(ByteReader content) {
        if (content.remaining() > 0) {
            throw new CorruptSnapshotException("snapshot block has " + content.remaining() + " trailing bytes");
        }
    }
}
