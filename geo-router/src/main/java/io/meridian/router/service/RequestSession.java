// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.service;

import io.meridian.engine.Args;
import io.meridian.router.common.Access;
import io.meridian.router.common.ReplySink;

/** A client's session, lent to a service for one request. Safe for any thread. */
public interface RequestSession {
    /** The caller's access when the request started. A command fails if the caller's rights have changed since. */
    Access access();

    /** See {@link io.meridian.router.common.Connection#actor}. */
    String actor();

    /** Whether the caller is a {@link Caller.Guest}, and so has none of the rights of its access. */
    boolean isGuest();

    /**
     * Runs an internal command, to which no ACL rule applies. A read is linearizable. Call it again only after the
     * reply.
     *
     * @param sink is always called, even if the client disconnects, and must not block
     */
    void execute(Args line, ReplySink sink);
}
