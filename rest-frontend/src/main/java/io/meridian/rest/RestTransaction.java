// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.engine.Args;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.rest.message.IdempotencyKey;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestException;
import io.meridian.router.RouterSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A request's transaction. It has two phases: the commands are queued, and if none was rejected, EXEC follows. */
final class RestTransaction {
    /** The commands of the second phase. */
    static final List<Args> EXEC = List.of(Args.of("EXEC"));

    private static final String ABORTED_OUT_OF_MEMORY =
            Errors.execAborted(Errors.OUT_OF_MEMORY.line()).line();

    private final ParsedCommands parsed;
    private final RestServer server;
    private final RouterSession session;
    private boolean isQueued;

    private RestTransaction(ParsedCommands parsed, RestServer server, RouterSession session) {
        this.parsed = parsed;
        this.server = server;
        this.session = session;
    }

    /** Starts a transaction. Rejects it as a whole if any command is too large or not allowed. */
    static RestTransaction begin(ParsedCommands parsed, RestServer server, RouterSession session) throws RestException {
        for (Args command : parsed.commands()) {
            String refusal = server.rejectionOf(command);
            if (!refusal.isEmpty()) {
                throw RestException.badRequest(refusal);
            }
        }
        if (parsed.key().isPresent()) {
            long content = IdempotencyKey.fingerprint(parsed.commands())
                    + session.client().selected();
            session.beginIdempotent(parsed.key().get(), content, parsed.isImplicitTransaction());
        } else {
            session.transactions().begin();
        }
        return new RestTransaction(parsed, server, session);
    }

    /** Whether all commands are queued, and only EXEC remains. */
    boolean isQueued() {
        return isQueued;
    }

    /** Finishes the first phase. If a command was rejected, discards the transaction and returns that error. */
    Optional<Reply.Failure> endQueueing(List<Reply> replies) {
        for (Reply reply : replies) {
            if (reply instanceof Reply.Failure failure) {
                session.transactions().discard();
                return Optional.of(failure);
            }
        }
        isQueued = true;
        return Optional.empty();
    }

    /** Discards the transaction. In the first phase, rejecting the remaining commands has that effect. */
    void abort() {
        if (isQueued) {
            session.transactions().discard();
        }
    }

    /**
     * The error to report for a failed EXEC. A client that did not ask for a transaction gets only the cause, without
     * EXECABORT.
     */
    Reply.Failure errorForClient(Reply.Failure execError) {
        return parsed.isImplicitTransaction() && execError.line().equals(ABORTED_OUT_OF_MEMORY)
                ? Errors.OUT_OF_MEMORY
                : execError;
    }

    /** The elements of EXEC's reply, each checked against the size limits. */
    List<Reply> entries(List<Reply> items, RestReplyBudget budget) {
        List<Reply> entries = new ArrayList<>(items.size());
        for (int i = 0; i < items.size(); i++) {
            Args command = parsed.commands().get(i);
            entries.add(RestErrors.toUpstash(budget.bounded(i, items.get(i), () -> server.isWrite(command))));
        }
        return entries;
    }
}
