// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import io.meridian.engine.Reply;
import io.meridian.engine.keyspace.KeyspaceView;

/** A local command with a constant reply. */
public record ConstantReply(Reply reply) implements Command.Exchange {
    @Override
    public Reply with(Session session) {
        return reply;
    }

    @Override
    public Reply inScript(KeyspaceView keys) {
        return reply;
    }
}
