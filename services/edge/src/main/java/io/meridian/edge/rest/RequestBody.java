// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.meridian.edge.common.ByteBudget;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * The buffered body of a request, or its beginning. The edge cannot authenticate a client, so a body that does not fit
 * is streamed instead of being refused or delayed: no client can stall others by holding the budget.
 */
final class RequestBody {
    /** This much needs no budget, so that ordinary reads are always parsed. */
    private static final int FREE_BYTES = 4 * 1024;

    /** A body exists twice in memory: as received, and as parsed commands or in a tunnel's buffer. */
    private static final long COPIES = 2;

    private static final byte[] EMPTY = new byte[0];

    private final ByteBudget budget;
    private final int bytesMax;
    private byte[] bytes = EMPTY;
    private int length;
    private long chargedBytes;

    RequestBody(ByteBudget budget, int bytesMax) {
        this.budget = budget;
        this.bytesMax = bytesMax;
    }

    /** Appends all of the buffer; or nothing, if it does not fit. */
    boolean tryAdd(ByteBuf part) {
        int count = part.readableBytes();
        long needed = (long) length + count;
        if (needed > bytesMax) {
            return false;
        }
        if (needed > bytes.length) {
            int capacity = Math.clamp(2L * bytes.length, (int) needed, needed <= FREE_BYTES ? FREE_BYTES : bytesMax);
            long charge = capacity <= FREE_BYTES ? 0 : COPIES * capacity - chargedBytes;
            if (charge > 0 && !budget.tryAcquire(charge)) {
                return false;
            }
            chargedBytes += charge;
            bytes = Arrays.copyOf(bytes, capacity);
        }
        part.getBytes(part.readerIndex(), bytes, length, count);
        length += count;
        return true;
    }

    /** The bytes so far, which the caller must not modify. */
    byte[] bytes() {
        if (bytes.length != length) {
            bytes = Arrays.copyOf(bytes, length);
        }
        return bytes;
    }

    /** Drops the bytes, and returns their budget. */
    void release() {
        if (chargedBytes > 0) {
            budget.release(chargedBytes);
        }
        chargedBytes = 0;
        bytes = EMPTY;
        length = 0;
    }
}
