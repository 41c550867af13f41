// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.DestinationResponse;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/** Keeps the start of a response's body, and counts the rest. */
final class ResponseBody {
    private int keptBytesMax;
    private byte[] kept = Bytes.EMPTY.array();
    private int length;
    private long receivedBytes;
    private boolean hasEnded;

    private ResponseBody(int keptBytesMax) {
        this.keptBytesMax = keptBytesMax;
    }

    static ResponseBody excerpt() {
        return new ResponseBody(DestinationResponse.EXCERPT_BYTES);
    }

    static ResponseBody upTo(int bytes) {
        return new ResponseBody(bytes);
    }

    void add(ByteBuf content) {
        receivedBytes += content.readableBytes();
        int taken = Math.min(content.readableBytes(), keptBytesMax - length);
        if (length + taken > kept.length) {
            kept = Arrays.copyOf(kept, Math.clamp(2L * kept.length, length + taken, keptBytesMax));
        }
        content.getBytes(content.readerIndex(), kept, length, taken);
        length += taken;
    }

    void end() {
        hasEnded = true;
    }

    /** Whether all of the body has arrived and is kept. */
    boolean isWhole() {
        return hasEnded && !isOverLimit();
    }

    boolean isOverLimit() {
        return receivedBytes > keptBytesMax;
    }

    /** Frees all but an excerpt, and keeps no more from now on. */
    void shrink() {
        keptBytesMax = Math.min(keptBytesMax, DestinationResponse.EXCERPT_BYTES);
        length = Math.min(length, keptBytesMax);
        kept = Arrays.copyOf(kept, length);
    }

    int keptBytesMax() {
        return keptBytesMax;
    }

    int memoryBytes() {
        return kept.length;
    }

    Bytes content() {
        return Bytes.of(kept, 0, length);
    }
}
