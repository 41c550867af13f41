// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.edge.cache.WrittenKeys;
import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Flag;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A command that an origin has yet to answer. */
sealed interface SentCommand {
    /** One of the edge's own, whose reply the client does not see. */
    record Internal(Consumer<Reply> onReply) implements SentCommand {}

    /** The first command after which the edge cannot match replies with commands any more. */
    record RawRelay() implements SentCommand {}

    /**
     * A client's command.
     *
     * @param command null if it is unknown
     * @param line empty unless its kind needs the arguments
     * @param argumentCount without the command's name
     * @param keys whose entries are dropped before the reply is passed on
     * @param isBarrier whether later reads must follow it to the origin, instead of waiting for the cache
     * @param rewrite changes the reply, which must be short; null to pass it on as it is
     */
    record Passed(
            CommandKind kind,
            @Nullable Command command,
            Args line,
            int argumentCount,
            WrittenKeys keys,
            boolean isBarrier,
            @Nullable UnaryOperator<Reply> rewrite)
            implements SentCommand {
        private static final int OVERHEAD_BYTES = 64;

        long heapBytes() {
            return OVERHEAD_BYTES + line.heapBytes() + keys.heapBytes();
        }

        boolean mayBlock() {
            return command != null && command.spec().has(Flag.BLOCKING);
        }

        String name() {
            return command == null ? "" : command.spec().name();
        }
    }
}
