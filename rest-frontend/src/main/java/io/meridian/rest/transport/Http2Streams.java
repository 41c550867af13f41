// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.transport;

import io.meridian.router.RouterSession;
import io.meridian.router.common.Access;
import io.meridian.router.token.SessionToken;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The state that the streams of one HTTP/2 connection share: the budgets for request bodies and responses, and the
 * session token.
 *
 * <p>Confined to the event loop.
 *
 * <p>Limit (http): Queued replies of an HTTP/2 connection | {limits.http-body-bytes}, plus the replies of running
 * writes | Reads get 429
 */
final class Http2Streams implements Timeouts.Streams {
    /** The size charged for the head of a pending response. Most heads are smaller. */
    static final int HEAD_BYTES = 512;

    /**
     * Limit (http): Unread responses of an HTTP/2 connection | {UNSENT_BYTES_MAX} plus one response;
     * {UNAUTHENTICATED_UNSENT_BYTES_MAX} if unauthenticated | No further request starts; replies of running ones are
     * queued
     */
    private static final long UNSENT_BYTES_MAX = 1024 * 1024;

    /** The same limit for unauthenticated requests. With one more response, the total stays below 64 KiB. */
    private static final long UNAUTHENTICATED_UNSENT_BYTES_MAX = 32 * 1024;

    private final DefaultHttp2Connection connection;
    private final CountingFlowController flow;
    private final long bufferedBytesMax;
    private final ArrayDeque<Runnable> waiters = new ArrayDeque<>();
    private long bodyBytes;
    private long replyBytes;
    private long blockedBytes;
    private long unsentBytes;
    private long sentHeadBytes;
    private boolean resuming;
    private boolean isClosed;
    private String database = "";
    private SessionToken token = new SessionToken(List.of());

    /**
     * Creates the state of one connection.
     *
     * @param bufferedBytesMax the limit for the bodies of all open streams, and separately for replies that are not
     *     encoded yet
     */
    Http2Streams(DefaultHttp2Connection connection, CountingFlowController flow, long bufferedBytesMax) {
        this.connection = connection;
        this.flow = flow;
        this.bufferedBytesMax = bufferedBytesMax;
    }

    /** Tries to reserve budget for more bytes of a request body, until {@link #releaseBody}. */
    boolean tryReserveBody(long bytes) {
        if (bodyBytes + bytes > bufferedBytesMax) {
            return false;
        }
        bodyBytes += bytes;
        return true;
    }

    void releaseBody(long bytes) {
        bodyBytes -= bytes;
    }

    /** Whether this many more reply bytes fit into the budget that all streams share. */
    boolean hasReplyBudget(long bytes) {
        return replyBytes + bytes <= bufferedBytesMax;
    }

    /** Charges a reply that is not encoded yet, until {@link #releaseReplies}. */
    void reserveReply(long bytes) {
        replyBytes += bytes;
    }

    void releaseReplies(long bytes) {
        replyBytes -= bytes;
    }

    /**
     * Adjusts the part of the charged reply bytes that belongs to blocked requests. Those bytes must not delay new
     * requests, because another stream of this connection may be the one that unblocks them.
     */
    void adjustBlocked(long delta) {
        blockedBytes += delta;
        if (delta > 0) {
            resume();
        }
    }

    /** Charges an encoded response that is waiting for the client. */
    void addUnsent(long bytes) {
        unsentBytes += bytes;
    }

    /** Releases a response's bytes, because it was sent or its stream has closed. */
    void removeUnsent(long bytes, boolean isSent) {
        unsentBytes -= bytes;
        if (isSent) {
            sentHeadBytes += HEAD_BYTES;
        }
        resume();
    }

    /** Runs the waiters, because budget may be available again. */
    void resume() {
        if (resuming) {
            return;
        }
        resuming = true;
        try {
            // Run each waiter once. One that still finds no budget goes to the back of the queue.
            for (int i = waiters.size(); i > 0 && !waiters.isEmpty() && unsentBytes < UNSENT_BYTES_MAX; i--) {
                waiters.remove().run();
            }
        } finally {
            resuming = false;
        }
    }

    /** Whether another response may be built. */
    boolean mayRespond(boolean isAuthenticated) {
        return unsentBytes < unsentBytesMax(isAuthenticated);
    }

    /** Whether another request may start. Replies that are not encoded yet also count against the limit. */
    boolean mayStart(boolean isAuthenticated) {
        return unsentBytes + replyBytes - blockedBytes < unsentBytesMax(isAuthenticated);
    }

    private static long unsentBytesMax(boolean isAuthenticated) {
        return isAuthenticated ? UNSENT_BYTES_MAX : UNAUTHENTICATED_UNSENT_BYTES_MAX;
    }

    /** Runs the waiter when budget may be available again, unless the connection closes first. */
    void await(Runnable waiter) {
        if (!isClosed) {
            waiters.add(waiter);
        }
    }

    /**
     * Records that the connection has closed. Its streams close one by one, and the budget that they release must not
     * start others.
     */
    void onClosed() {
        isClosed = true;
        waiters.clear();
    }

    void cancelWait(Runnable waiter) {
        waiters.remove(waiter);
    }

    @Override
    public int open() {
        return connection.numActiveStreams();
    }

    @Override
    public long unsentBytes() {
        return unsentBytes;
    }

    @Override
    public long writtenBytes() {
        return flow.writtenBytes() + sentHeadBytes;
    }

    /**
     * Starts a request at the connection's session token, so that it sees what the other streams have seen. This
     * matches HTTP/1.1, where the requests of a connection share one session.
     *
     * <p>The server's cache of issued tokens is no substitute. It keeps one token per user and address, which all
     * connections from that address share, so a bounded read on a new connection would wait for the writes of other
     * clients. And two users of one connection would not share a token.
     */
    void onRequest(RouterSession session, Access access) {
        if (database.equals(access.database())) {
            session.consistencyControl().raise(token);
        }
    }

    /** Makes a response's token cover the tokens of all earlier responses, on any stream. */
    void onResponse(RouterSession session, Access access) {
        if (database.equals(access.database())) {
            session.consistencyControl().raise(token);
        }
        database = access.database();
        token = session.consistencyControl().seen();
    }
}
