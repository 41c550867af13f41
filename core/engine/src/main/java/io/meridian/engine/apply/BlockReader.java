// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Threshold;
import io.meridian.engine.keyspace.KeysLoader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads what {@link BlockWriter} wrote, sequentially, and decodes the blocks of keys in parallel. */
final class BlockReader {
    /**
     * How many bytes of blocks may wait for decoding, in addition to one run. A longer run is decoded as it is read, so
     * that no large value is in memory twice.
     */
    private static final Threshold DECODING_BYTES_MAX = new Threshold("snapshot bytes being decoded", 8 << 20, 1 << 10);

    private final InputStream in;
    private final CRC32C total = new CRC32C();
    private final Deque<Decoding> decoding = new ArrayDeque<>();
    private long decodingBytes;
    private long blocks;
    // The block that was read ahead and is not consumed yet.
    private Block next = new Block(0, Bytes.EMPTY);
    // The running checksum before that block.
    private int totalBefore;

    /** A block, including its header. */
    private record Block(int kind, Bytes bytes) {
        /** The block's content; throws if the checksum is wrong. */
        Bytes content() {
            int length = bytes.length() - SnapshotCursor.BLOCK_HEAD;
            int crc = new ByteReader(Bytes.of(bytes.array(), 5, 4)).i32();
            if (crc != SnapshotCursor.blockChecksum(bytes.array(), 0, length)) {
                throw new CorruptSnapshotException("a snapshot block's checksum is wrong");
            }
            return Bytes.of(bytes.array(), SnapshotCursor.BLOCK_HEAD, length);
        }
    }

    /** The blocks that hold one piece of content, or only the first ones if it is long. */
    private record Run(Queue<Block> blocks, long bytes, boolean isComplete) {}

    /** A run of blocks that is being decoded. */
    private record Decoding(CompletableFuture<KeysLoader.Block> keys, long bytes) {}

    /** Reads a block at a time, so the stream needs no buffering. */
    BlockReader(InputStream in) {
        this.in = in;
    }

    /** Checks the magic number, and returns the format version that follows it. */
    int readVersion(long magic) throws IOException {
        byte[] start = readBytes(new byte[9], 0);
        ByteReader head = new ByteReader(Bytes.of(start));
        if (head.i64() != magic) {
            throw new CorruptSnapshotException("not a snapshot");
        }
        total.update(start);
        return head.u8();
    }

    /** The kind of the next run. */
    int nextKind() throws IOException {
        if (blocks == 0) {
            readBlock();
        }
        return next.kind();
    }

    /** The content of the next run, which must be of this kind and not the last; read all of it before any other. */
    ByteReader content(int kind) throws IOException {
        require(kind);
        return contentOf(takeRun());
    }

    private void require(int kind) throws IOException {
        if (nextKind() != kind) {
            throw new CorruptSnapshotException("snapshot has a block of unexpected kind " + next.kind());
        }
    }

    /** Decodes all following runs of keys on the decoders' threads, and passes them on in order on this thread. */
    void readKeys(KeysLoader loader, Executor decoders, Consumer<KeysLoader.Block> into) throws IOException {
        while (nextKind() == SnapshotCursor.KEYS) {
            Run run = takeRun();
            if (run.isComplete()) {
                passOnDownTo(Math.max(0, DECODING_BYTES_MAX.get() - run.bytes()), into);
                decoding.add(new Decoding(
                        CompletableFuture.supplyAsync(() -> decoded(loader, contentOf(run)), decoders), run.bytes()));
                decodingBytes += run.bytes();
            } else {
                // Too long to buffer, so it is decoded while it is read.
                KeysLoader.Block decoded = decoded(loader, contentOf(run));
                passOnDownTo(0, into);
                into.accept(decoded);
            }
        }
        passOnDownTo(0, into);
    }

    /** Checks the checksums of all following runs of keys, without decoding them. */
    void skipKeys() throws IOException {
        while (nextKind() == SnapshotCursor.KEYS || next.kind() == SnapshotCursor.MORE) {
            var _ = next.content();
            readBlock();
        }
    }

    static KeysLoader.Block decoded(KeysLoader loader, ByteReader content) {
        KeysLoader.Block decoded = loader.decode(content);
        requireEmpty(content);
        return decoded;
    }

    /** Reads the next block and its continuation blocks, up to the buffer limit. */
    private Run takeRun() throws IOException {
        Queue<Block> run = new ArrayDeque<>(1);
        long bytes = 0;
        do {
            run.add(next);
            bytes += next.bytes().length();
            readBlock();
        } while (next.kind() == SnapshotCursor.MORE && bytes < DECODING_BYTES_MAX.get());
        return new Run(run, bytes, next.kind() != SnapshotCursor.MORE);
    }

    /** A reader over a run's content; for an incomplete run it reads the remaining blocks from the stream on demand. */
    private ByteReader contentOf(Run run) {
        Queue<Block> left = run.blocks();
        Bytes first = left.remove().content();
        if (run.isComplete() && left.isEmpty()) {
            return new ByteReader(first);
        }
        return new ByteReader(first, () -> {
            Block block = left.poll();
            if (block == null && !run.isComplete()) {
                block = takeMore();
            }
            return block == null ? null : block.content();
        });
    }

    private @Nullable Block takeMore() {
        Block more = next;
        if (more.kind() != SnapshotCursor.MORE) {
            return null;
        }
        try {
            readBlock();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return more;
    }

    /** Passes on decoded blocks in order, until at most {@code bytes} are pending. */
    private void passOnDownTo(long bytes, Consumer<KeysLoader.Block> into) {
        while (decodingBytes > bytes) {
            Decoding first = decoding.remove();
            decodingBytes -= first.bytes();
            KeysLoader.Block decoded;
            try {
                decoded = first.keys().join();
            } catch (CompletionException failed) {
                throw failed.getCause() instanceof CorruptBytesException corrupt ? corrupt : failed;
            }
            into.accept(decoded);
        }
    }

    private void readBlock() throws IOException {
        byte[] head = readBytes(new byte[SnapshotCursor.BLOCK_HEAD], 0);
        ByteReader reader = new ByteReader(Bytes.of(head));
        int kind = reader.u8();
        int length = reader.i32();
        if (length < 0 || length > SnapshotCursor.BLOCK_BYTES_MAX - head.length) {
            throw new CorruptSnapshotException("snapshot block has an invalid length of " + length + " bytes");
        }
        byte[] block = readBytes(Arrays.copyOf(head, head.length + length), head.length);
        totalBefore = (int) total.getValue();
        total.update(head);
        blocks++;
        next = new Block(kind, Bytes.of(block));
    }

    /** Fills an array from an index onward. */
    private byte[] readBytes(byte[] bytes, int from) throws IOException {
        if (in.readNBytes(bytes, from, bytes.length - from) < bytes.length - from) {
            throw new CorruptSnapshotException("snapshot is truncated");
        }
        return bytes;
    }

    /** The number of keys that the last block declares; it must be the next. */
    long declaredKeys() throws IOException {
        require(SnapshotCursor.END);
        return new ByteReader(next.content()).varint();
    }

    /** Reads the last block, with which the stream must end. */
    void readEnd(long keys) throws IOException {
        require(SnapshotCursor.END);
        ByteReader end = new ByteReader(next.content());
        long expectedKeys = end.varint();
        long expectedBlocks = end.varint();
        if (end.i32() != totalBefore || expectedBlocks != blocks - 1 || expectedKeys != keys) {
            throw new CorruptSnapshotException("snapshot blocks are missing or out of order");
        }
        requireEmpty(end);
        if (in.read() >= 0) {
            throw new CorruptSnapshotException("snapshot has trailing data");
        }
    }

    private static void requireEmpty(ByteReader content) {
        if (!content.isAtEnd()) {
            throw new CorruptSnapshotException("corrupt snapshot block: " + content.remaining() + " trailing bytes");
        }
    }
}
