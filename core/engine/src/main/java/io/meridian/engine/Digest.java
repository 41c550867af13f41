// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.HexFormat;

/**
 * A fingerprint of replicated state that does not depend on the order in which its parts were added.
 *
 * <p>It detects diverged replicas, but is not secure against deliberate forgery.
 */
public record Digest(long high, long low) {
    private static final SipHash HIGH = new SipHash(0x6d65726964696931L, 0x1);
    private static final SipHash LOW = new SipHash(0x6d65726964696932L, 0x2);

    /** The digest as 32 hexadecimal digits. */
    @Override
    public String toString() {
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(high) + hex.toHexDigits(low);
    }

    /** Accumulates a digest. */
    public static final class Sum {
        private static final int CHUNK_BYTES = 64 << 10;

        private final ByteWriter part = ByteWriter.chunked(CHUNK_BYTES, this::fold);
        private long high;
        private long low;
        private final Runnable progress;

        public Sum() {
            this(() -> {});
        }

        /** @param progress called after each chunk of a long part */
        public Sum(Runnable progress) {
            this.progress = progress;
        }

        /** The writer for the next part, which may have any length. */
        public ByteWriter part() {
            return part;
        }

        /** Adds what was written to {@link #part}, and starts a new part. */
        public void add() {
            high += HIGH.hash(part.array(), 0, part.length());
            low += LOW.hash(part.array(), 0, part.length());
            part.clear();
        }

        /** Adds all parts of another sum. */
        public void add(Digest parts) {
            high += parts.high;
            low += parts.low;
        }

        public Digest digest() {
            return new Digest(high, low);
        }

        /** Replaces a full chunk of a long part with its hashes. */
        private void fold(ByteWriter chunk) {
            long chunkHigh = HIGH.hash(chunk.array(), 0, chunk.length());
            long chunkLow = LOW.hash(chunk.array(), 0, chunk.length());
            progress.run();
            chunk.clear();
            chunk.i64(chunkHigh);
            chunk.i64(chunkLow);
        }
    }
}
