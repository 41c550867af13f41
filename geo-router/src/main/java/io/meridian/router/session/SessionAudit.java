// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.audit.AuditEvent.Kind;
import io.meridian.router.audit.AuditEvent.Result;
import io.meridian.router.common.ClientState;
import io.meridian.router.common.ReplySink;
import java.util.Map;
import java.util.TreeMap;

/** Writes one session's administrative commands and denials to the audit log. Confined to the event loop. */
record SessionAudit(Audit log, ClientState clientState, String actor) {
    private static final int ARGUMENTS_MAX = 16;
    private static final int ARGUMENT_BYTES_MAX = 128;

    /** Wraps a command's sink. The command is logged when it is answered, under the user who sent it. */
    ReplySink recording(Spec command, Args line, ReplySink sink) {
        AuditEvent started = startEvent(redacted(command, line));
        return reply -> {
            record(started, reply);
            sink.reply(reply);
        };
    }

    /** Wraps the sink of an EXEC, to log the audited commands in its transaction. */
    ReplySink recording(Multi queued, ReplySink sink) {
        if (!queued.hasAudited()) {
            return sink;
        }
        Map<Integer, AuditEvent> started = new TreeMap<>();
        queued.forEachAudited((command, line, position) -> started.put(position, startEvent(redacted(command, line))));
        return reply -> {
            started.forEach((position, event) ->
                    record(event, reply instanceof Reply.Array all ? all.items().get(position) : reply));
            sink.reply(reply);
        };
    }

    private void record(AuditEvent started, Reply reply) {
        switch (reply) {
            // Log only the code, because the rest of an error may quote an argument.
            case Reply.Failure failure -> log.record(started.ended(resultOf(failure), failure.code()));
            // A watched key changed, or the client disconnected before this command of its transaction ran.
            case Reply.NilArray _, Reply.Nil _ -> log.record(started.ended(Result.REFUSED, "not run"));
            default -> log.record(started.ended(Result.DONE, ""));
        }
    }

    private static Result resultOf(Reply.Failure failure) {
        if (failure.kind() == FailureKind.APPLIED) {
            return Result.DONE;
        }
        return failure.kind() == FailureKind.UNKNOWN ? Result.UNKNOWN : Result.FAILED;
    }

    /** Logs a denied command by name, without its arguments. */
    void denied(Spec command, String reason) {
        log.record(startEvent(nameOf(command)).ended(Result.DENIED, reason));
    }

    /** @param user empty unless such a user exists */
    void deniedLogin(String user, String command) {
        log.record(AuditEvent.deniedLogin(user, clientState.auditAddress(), command));
    }

    private AuditEvent startEvent(String what) {
        String user = clientState.database().isPresent() ? clientState.user() : "";
        return new AuditEvent(
                Kind.COMMAND,
                actor.isEmpty() ? user : actor + " as " + user,
                clientState.database().orElse(""),
                clientState.auditAddress(),
                what,
                Result.BEGUN,
                "");
    }

    /** The command with those arguments that {@link Flag#AUDITED} allows in the log. */
    private static String redacted(Spec command, Args line) {
        int first = command.isSubcommand() ? 2 : 1;
        int allowed = command.has(Flag.SECRETS) ? names(line, first) : ARGUMENTS_MAX;
        int end = command.has(Flag.DENYOOM) ? first : Math.min(line.count(), first + allowed);
        StringBuilder text = new StringBuilder(nameOf(command));
        for (int at = first; at < end; at++) {
            Bytes word = line.bytesAt(at);
            text.append(' ').append(word.slice(0, Math.min(word.length(), ARGUMENT_BYTES_MAX)));
        }
        return end < line.count() ? text + " ..." : text.toString();
    }

    /**
     * 1 if the argument looks like a user name. 0 if the name was left out, so that it may be a rule with a password.
     */
    private static int names(Args line, int at) {
        return at < line.count()
                        && line.lengthAt(at) > 0
                        && Character.isLetterOrDigit(line.bytesAt(at).at(0))
                ? 1
                : 0;
    }

    private static String nameOf(Spec command) {
        return command.name().replace('|', ' ');
    }
}
