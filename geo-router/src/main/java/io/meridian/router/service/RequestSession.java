// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.service;

import io.meridian.engine.Args;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.Access;
import io.meridian.router.common.ReplySink;
import java.util.concurrent.CompletionStage;

/** A client's session, lent to a service for one request. Safe for any thread. */
public interface RequestSession {
    /** The caller's access when the request started. A command fails if the caller's rights have changed since. */
    Access access();

    /** See {@link io.meridian.router.common.Connection#actor}. */
    String actor();

    /** See {@link io.meridian.router.common.ClientOrigin#auditText}. */
    String auditAddress();

    /** Whether the caller is a {@link Caller.Guest}, and so has none of the rights of its access. */
    boolean isGuest();

    /**
     * Runs an internal command, to which no ACL rule applies. Call it again only after the reply.
     *
     * @param level for a read
     * @param sink is always called, even if the client disconnects, and must not block
     */
    void execute(Args line, Consistency level, ReplySink sink);

    /**
     * Completes with true when the handler's response has been written to the socket, and with false as soon as that
     * is impossible, usually because the client has disconnected. It completes on an event loop.
     */
    CompletionStage<Boolean> delivery();

    /**
     * Completes with whether the connection is reset right after the response, which then has probably not been read.
     * Call it at most once, before responding. It completes on an event loop, and only if the delivery succeeds.
     */
    CompletionStage<Boolean> watchForReset();
}
