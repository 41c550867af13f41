// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.transport;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.router.budget.SharedBudget;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;

/**
 * The node-wide budget for large responses that clients have not read yet. Each response is a separate copy, so many
 * clients that request one large value without reading it could exhaust the memory. Thread-safe.
 */
public final class UnsentResponseBudget {
    /** Smaller responses fit into the socket buffer, so they are neither counted nor rejected. */
    private static final int SMALL_BYTES_MAX = 64 * 1024;

    private final SharedBudget bytes;

    public UnsentResponseBudget(SharedBudget bytes) {
        this.bytes = bytes;
    }

    /** Whether a read may add its reply to a response, bringing it to the given size. */
    public boolean hasCapacity(int database, long responseBytes) {
        return responseBytes <= SMALL_BYTES_MAX
                || (bytes.used() < bytes.bytesMax() && bytes.nodeAdmits(database, responseBytes));
    }

    /** The same for a response that counts for no database, as at an edge. */
    public boolean hasCapacity(long responseBytes) {
        return hasCapacity(NodeBudget.NO_DATABASE, responseBytes);
    }

    /**
     * Whether a response may be built from its collected replies. The limit is twice as high here, because this may be
     * long after the reads, and some replies may belong to writes.
     */
    public boolean canEncode(int database, long responseBytes) {
        return responseBytes <= SMALL_BYTES_MAX
                || (bytes.used() / 2 < bytes.bytesMax() && bytes.nodeKeeps(database, responseBytes));
    }

    /** Charges a response until the returned promise completes, whether it was sent or the client disconnected. */
    public ChannelPromise charge(int database, long responseBytes, ChannelHandlerContext ctx) {
        if (responseBytes <= SMALL_BYTES_MAX) {
            return ctx.voidPromise();
        }
        var _ = bytes.acquire(database, responseBytes);
        return ctx.newPromise().addListener(_ -> bytes.release(database, responseBytes));
    }

    /** The same for a response that counts for no database. */
    public ChannelPromise charge(long responseBytes, ChannelHandlerContext ctx) {
        return charge(NodeBudget.NO_DATABASE, responseBytes, ctx);
    }
}
