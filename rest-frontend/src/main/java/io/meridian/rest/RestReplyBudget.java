// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.engine.entry.RetainedReply;
import io.meridian.rest.dialect.ReplyEncoder;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestLimits;
import io.meridian.rest.transport.ResponseWire;
import io.meridian.rest.transport.UnsentResponseBudget;
import io.meridian.router.RouterSession;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the size limits on one request's replies: per reply, per request, per connection and per node.
 *
 * <p>An oversized reply is replaced by an error. If the command was a write, it has already been applied, and the error
 * says so. A write loses its reply because of other requests only if the node's memory is at risk; see
 * {@link #canEncode}.
 */
final class RestReplyBudget {
    private final RestLimits limits;
    private final UnsentResponseBudget unsent;
    private final ResponseWire wire;
    private final RouterSession session;
    private @Nullable ReplyEncoder encoder;
    private long bytes;
    private boolean isExhausted;

    RestReplyBudget(RestServer server, ResponseWire wire, RouterSession session) {
        this.limits = server.limits();
        this.unsent = server.unsent();
        this.wire = wire;
        this.session = session;
    }

    /** Counts what a dialect's encoder adds to the replies. Returns false if the node has no room for that. */
    boolean tryInclude(ReplyEncoder dialectEncoder) {
        if (!unsent.hasCapacity(session.chargedDatabase(), dialectEncoder.fixedBytes())) {
            return false;
        }
        encoder = dialectEncoder;
        bytes = dialectEncoder.fixedBytes();
        return true;
    }

    /** Whether the replies so far exceed the limit, so that no further command may run. */
    boolean isExhausted() {
        return isExhausted;
    }

    /**
     * Returns the reply, or an error if it exceeds a limit.
     *
     * @param index the command's position in the request
     * @param isWrite whether the command modifies data; evaluated only when needed
     */
    Reply bounded(int index, Reply reply, BooleanSupplier isWrite) {
        if (reply instanceof Reply.Failure) {
            // An error already states what happened to its command.
            return reply;
        }
        long size = ReplySize.onWire(reply, Long.MAX_VALUE);
        long sizeMax = Math.min(limits.replyBytesMax(), session.replyBytesMax());
        if (size > sizeMax && ReplySize.exceeds(reply, sizeMax)) {
            return ReplySize.tooLarge(reply, sizeMax, isWrite.getAsBoolean());
        }
        if (encoder != null) {
            size += encoder.addedBytes(index, reply);
        }
        if (bytes + size > limits.bodyBytesMax()) {
            isExhausted = true;
            return isWrite.getAsBoolean()
                    ? RestErrors.appliedButRepliesTooLarge(limits.bodyBytesMax())
                    : new Reply.Failure(RestErrors.repliesTooLarge(limits.bodyBytesMax()));
        }
        if (!wire.hasReplyBudget(size) && !isWrite.getAsBoolean()) {
            isExhausted = true;
            return RestErrors.otherRepliesTooLarge(limits.bodyBytesMax());
        }
        if (!unsent.hasCapacity(session.chargedDatabase(), bytes + size) && !isWrite.getAsBoolean()) {
            return RestErrors.TOO_MUCH_UNSENT;
        }
        wire.reserveReply(size);
        bytes += size;
        return RetainedReply.of(reply);
    }

    /** Whether the node has enough memory to encode the replies so far. */
    boolean canEncode() {
        return unsent.canEncode(session.chargedDatabase(), bytes);
    }

    /** The reply to a command that is skipped because the budget is exhausted. */
    Reply notRun() {
        return new Reply.Failure(RestErrors.notRun(limits.bodyBytesMax()));
    }
}
