// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.transport;

import io.meridian.router.common.RequestBudget;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import java.util.function.BooleanSupplier;

/**
 * One connection's share of the node's request budget. A body holds budget from the request head that announces it
 * until the response. While an announced body has no budget, the connection is not read. Confined to the event loop.
 *
 * <p>This handler must precede the connection's other handlers, because Netty's HTTP/2 codec keeps reading even when
 * auto-read is off.
 */
public final class BodyBudget extends ChannelOutboundHandlerAdapter {
    /** A body exists twice in memory: as received, and as the commands parsed from it. */
    private static final long COPIES = 2;

    private final Channel channel;
    private final BooleanSupplier isStopped;
    private final RequestBudget.Share share;
    private int database;
    private long bytes;
    private boolean wantsRead = true;
    private boolean isWaiting;

    /**
     * Creates the share of one connection.
     *
     * @param isStopped whether reading must not be resumed
     */
    public BodyBudget(Channel channel, RequestBudget budget, BooleanSupplier isStopped) {
        this.channel = channel;
        this.isStopped = isStopped;
        this.share = budget.share(() -> database, () -> channel.eventLoop().execute(this::onGranted));
    }

    @Override
    public void read(ChannelHandlerContext ctx) {
        if (!isWaiting) {
            var _ = ctx.read();
        }
    }

    /**
     * Sets the database of the body that is announced next. While the bodies of one connection overlap, all count for
     * the database that first needed budget.
     */
    public void chargeTo(int databaseId) {
        database = databaseId;
    }

    /** Adds the size of an announced body. A negative count releases a body. */
    public void adjust(long count) {
        if (count != 0) {
            bytes += count;
            isWaiting = !share.request(COPIES * bytes);
            updateAutoRead();
        }
    }

    /** Whether the announced bodies are still waiting for budget. */
    public boolean isWaiting() {
        return isWaiting;
    }

    /** Whether other connections are waiting for budget that this one holds. */
    public boolean isBlockingOthers() {
        return share.blocksOthers();
    }

    /** Sets whether the connection should be read whenever it has budget. */
    public void read(boolean enabled) {
        wantsRead = enabled;
        updateAutoRead();
    }

    private void onGranted() {
        // The connection may have asked for more in the meantime.
        isWaiting = !share.request(COPIES * bytes);
        updateAutoRead();
    }

    private void updateAutoRead() {
        boolean isRead = wantsRead && !isWaiting;
        if (isRead != channel.config().isAutoRead() && !(isRead && isStopped.getAsBoolean())) {
            channel.config().setAutoRead(isRead);
        }
    }
}
