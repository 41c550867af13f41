// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.session;

import io.meridian.engine.Args;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.Access;
import io.meridian.router.common.ReplySink;

/** Submits commands to a client's router session, from any thread. */
public interface CommandChannel {
    /** The client's most recently known access. */
    Access access();

    /**
     * Runs an internal command after those that were passed before it.
     *
     * @param level for a read; the channel may use a stronger one
     * @param sink is always called, even if the client disconnects, and must not block
     */
    void execute(Args line, Consistency level, ReplySink sink);
}
