// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Threshold;
import io.meridian.engine.codec.ZlibChunks;
import io.meridian.engine.keyspace.OutboundKeys;
import java.util.function.LongFunction;

/**
 * Cuts a move's batches into the commands that carry them. From feature level 5, a batch of several chunks is
 * compressed, because the target holds them all until the last one. Not thread-safe.
 */
public final class MoveChunks {
    /** A chunk plus the command around it fits into one log entry. */
    public static final Threshold CHUNK_BYTES = new Threshold("move chunk bytes", 240 << 10, 2 << 10);

    private final boolean compresses;
    private final Target target;
    private final ByteWriter out = ByteWriter.chunked(CHUNK_BYTES.get(), _ -> sendMore());
    private final ZlibChunks.Compressor zlib = new ZlibChunks.Compressor();
    private long sentBytes;

    /** The group that receives the batches. */
    public interface Target {
        /** Applies a command, which is built from the revision of the group's ownership. */
        void send(LongFunction<Args> line);

        /** Called between two chunks, with the memory that the group needs beyond those that it holds. May throw. */
        void expect(long bytes);
    }

    /** @param featureLevel a level that the target group has reached */
    public MoveChunks(int featureLevel, Target target) {
        this.compresses = featureLevel >= FeatureLevels.LEVEL_5;
        this.target = target;
    }

    public void send(OutboundKeys.Batch batch) {
        sentBytes = 0;
        batch.writeTo(out);
        if (compresses && sentBytes > 0) {
            target.expect(Math.max(0, batch.memoryBytes() - sentBytes));
            Bytes chunk = zlib.compress(out.toBytes());
            target.send(revision -> MoveCommands.lastCompressedLine(revision, chunk, batch.memoryBytes()));
        } else {
            target.send(revision -> MoveCommands.line(revision, out.toBytes(), true));
        }
        out.clear();
    }

    private void sendMore() {
        Bytes chunk = compresses ? zlib.compress(out.toBytes()) : out.toBytes();
        target.send(revision -> MoveCommands.line(revision, chunk, false));
        sentBytes += chunk.length();
        out.clear();
        target.expect(0);
    }
}
