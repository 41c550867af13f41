// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;

/** The result of a local command: an immediate reply or a future one. */
public sealed interface Response permits Reply, Response.Later {
    /** The future reply of a command that waits (WAIT, MERIDIAN SYNC, EXEC) or takes long. */
    record Later(CompletionStage<Reply> reply) implements Response {}

    /** Returns the reply itself if the future is already complete, and a {@link Later} otherwise. */
    static Response of(CompletableFuture<Reply> reply) {
        return reply.state() == Future.State.SUCCESS ? reply.resultNow() : new Later(reply);
    }

    /** Converts either kind of response to a completion stage. */
    static CompletionStage<Reply> stageOf(Response response) {
        return switch (response) {
            case Reply reply -> CompletableFuture.completedFuture(reply);
            case Later later -> later.reply();
        };
    }
}
