// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.SnapshotCursor.BLOCK_BYTES_MAX;
import static io.meridian.engine.apply.SnapshotCursor.BLOCK_HEAD;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** Writes the checksummed blocks of a snapshot or of a sleeping database's file; see {@link SnapshotCursor}. */
final class BlockWriter {
    private static final Threshold FULL_BYTES = new Threshold("snapshot block bytes", BLOCK_BYTES_MAX, 256);

    private final CRC32C total = new CRC32C();
    private final ByteWriter block = ByteWriter.chunked(FULL_BYTES.get(), _ -> continueBlock());
    private Consumer<Bytes> out = _ -> {};
    private long blocks;

    /** Sets the consumer, which gets one block at a time, in a reused array. */
    void into(Consumer<Bytes> to) {
        out = to;
    }

    void start(long magic, int version) {
        block.i64(magic);
        block.u8(version);
        total.update(block.array(), 0, block.length());
        emitBlock();
    }

    /** Writes content of any length. */
    void run(int kind, Consumer<ByteWriter> content) {
        content.accept(beginRun(kind));
        endRun();
    }

    /** Starts content of any length, which goes to the result until {@link #endRun}. */
    ByteWriter beginRun(int kind) {
        beginBlock(kind);
        return block;
    }

    void endRun() {
        endBlock();
    }

    /** Writes the last block. */
    void end(long keys) {
        run(SnapshotCursor.END, end -> {
            end.varint(keys);
            end.varint(blocks - 1);
            end.i32((int) total.getValue());
        });
    }

    private void beginBlock(int kind) {
        blocks++;
        block.u8(kind);
        block.i32(0);
        block.i32(0);
    }

    private void endBlock() {
        int length = block.length() - BLOCK_HEAD;
        block.i32At(1, length);
        block.i32At(5, SnapshotCursor.blockChecksum(block.array(), 0, length));
        total.update(block.array(), 0, BLOCK_HEAD);
        emitBlock();
    }

    private void emitBlock() {
        out.accept(block.toBytes());
        block.clear();
    }

    /** Continues the current content in a new block, because this one is full. */
    private void continueBlock() {
        endBlock();
        beginBlock(SnapshotCursor.MORE);
    }
}
