// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.engine.Response;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Denial;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Session;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.CommandCodec;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.router.common.Access;
import io.meridian.router.common.RedactedArgs;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** The commands queued since MULTI. Confined to the event loop. */
public final class Multi {
    /** The estimated object overhead of a queued command or a watched key. */
    static final int OVERHEAD_BYTES = 64;

    private static final int NONE = -1;

    private static final String CHANGED =
            "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. This"
                    + " command is no longer allowed for the following reason: ";

    private final List<Queued> queue = new ArrayList<>();
    private int selected = NONE;
    private boolean isAborted;
    private boolean reads;
    private boolean writes;
    private boolean localCommands;
    private boolean changesRights;
    private boolean audited;
    private boolean hasEssential;
    private boolean addsNothing = true;
    private int bytes;
    private Transaction.@Nullable IdempotencyKey idempotent;
    private boolean implied;
    private boolean hasSender;
    private boolean isLookup;

    /** A queued command, with the numbered database that was selected for it and any error from its parser. */
    private record Queued(Command command, Args args, int number, Reply.@Nullable Failure refusal, boolean revokes) {}

    /** Makes the transaction idempotent: the group applies it once, however often it is sent. */
    void idempotent(Transaction.IdempotencyKey idempotency, boolean isImplied) {
        idempotent = idempotency;
        implied = isImplied;
    }

    /** Makes the transaction idempotent for a request replayed from the log, whose key already names its user. */
    void replays(Transaction.IdempotencyKey request) {
        idempotent = request;
        hasSender = true;
    }

    /** Whether {@link #sentBy} must be called. */
    boolean needsSender() {
        return idempotent != null && !hasSender;
    }

    /** Scopes the idempotency key to this user, excluding earlier and later users of the same name. */
    void sentBy(Access user) {
        Transaction.IdempotencyKey idempotency = Objects.requireNonNull(idempotent);
        // User names cannot contain a line break.
        Bytes key = Bytes.of(user.user() + '\n' + user.born() + '\n' + idempotency.key());
        idempotent = new Transaction.IdempotencyKey(key, idempotency.content(), idempotency.memoryBytesMax());
    }

    boolean mayBeDuplicate() {
        return idempotent != null && writes && !isAborted;
    }

    /** Sends the group only the idempotency key, without the commands, because their keys span several groups. */
    void lookUpReplyOnly() {
        isLookup = true;
    }

    boolean isImplied() {
        return implied;
    }

    /** Marks the transaction as failed because a command could not be queued. EXEC will discard it. */
    void abort() {
        isAborted = true;
    }

    boolean isAborted() {
        return isAborted;
    }

    void add(Command command, Args args, int number) {
        Queued queued = parsed(command, args, selected == NONE ? number : selected);
        queue.add(queued);
        if (command.spec().has(Flag.SELECTS)) {
            select(args);
        }
        bytes += CommandCodec.sizeOf(args);
        reads |= command instanceof Command.Read;
        writes |= command instanceof Command.Write;
        changesRights |= queued.revokes();
        audited |= command.spec().has(Flag.AUDITED);
        hasEssential |= command.spec().has(Flag.ESSENTIAL);
        localCommands |= command instanceof Command.Local;
        addsNothing &= queued.refusal() != null || command.spec().addsNothing();
    }

    /** EXEC returns a parser's error without sending the command to the group. */
    private static Queued parsed(Command command, Args args, int number) {
        try {
            boolean revokes =
                    !(command instanceof Command.Local) && command.parser().parse(args) instanceof Command.Revocation;
            return new Queued(command, args, number, null, revokes);
        } catch (CommandException refused) {
            return new Queued(command, args, number, refused.reply(), false);
        }
    }

    /** A SELECT in a transaction applies to the commands after it. An invalid one has no effect. */
    private void select(Args args) {
        long number = Numbers.asLong(args.bytesAt(1)).orElse(NONE);
        if (number >= 0 && number < GroupKeys.NUMBERS) {
            selected = (int) number;
        }
    }

    /** Visits queued reads. */
    public interface ReadVisitor {
        /**
         * Visits one read.
         *
         * @param number the numbered database that it will run on
         */
        void visit(Command command, Args args, int number);
    }

    void forEachRead(ReadVisitor visitor) {
        for (Queued queued : queue) {
            if (queued.refusal() == null && queued.command() instanceof Command.Read) {
                visitor.visit(queued.command(), queued.args(), queued.number());
            }
        }
    }

    /** Calls the action for each command that the group will run. */
    void forEachReplicated(BiConsumer<Spec, Args> action) {
        for (Queued queued : queue) {
            if (queued.refusal() == null && !(queued.command() instanceof Command.Local)) {
                action.accept(queued.command().spec(), queued.args());
            }
        }
    }

    /**
     * Checks the client's current permissions. They may have changed since a command was queued, even through the
     * transaction itself.
     */
    interface Guard {
        /** Why the client may not run this command; empty if it may. */
        Optional<Denial> denial(Command command, Args args);

        /** The command, with the current permissions and quotas attached if it needs them. */
        Args prepared(Command command, Args args);
    }

    /** Replaces queued commands that are no longer permitted with errors. Local commands are checked when they run. */
    void recheckPermissions(Guard guard) {
        queue.replaceAll(queued -> {
            Command command = queued.command();
            if (command instanceof Command.Local || queued.refusal() != null) {
                return queued;
            }
            Optional<Denial> denial = guard.denial(command, queued.args());
            if (denial.isEmpty()
                    && !command.spec().has(Flag.RUNS_COMMANDS)
                    && !command.spec().needsQueueLimits()
                    && !command.spec().needsTopicPolicy()) {
                return queued;
            }
            Args args = guard.prepared(command, queued.args());
            return new Queued(
                    command, args, queued.number(), denial.map(Multi::changed).orElse(null), queued.revokes());
        });
    }

    /**
     * The error that aborts the transaction. A command that is malformed or no longer permitted aborts one with an
     * essential write; any other runs without it, as in Redis. A limit that Redis lacks aborts any that writes.
     */
    Optional<Reply.Failure> abortingRefusal() {
        for (Queued queued : queue) {
            Reply.Failure refusal = queued.refusal();
            if (refusal != null && (hasEssential || (refusal.isLimit() && writes && queue.size() > 1))) {
                return Optional.of(refusal);
            }
        }
        return Optional.empty();
    }

    private static Reply.Failure changed(Denial denial) {
        return new Reply.Failure(CHANGED + reasonOf(denial));
    }

    private static String reasonOf(Denial denial) {
        return switch (denial.reason()) {
            case COMMAND -> "no permission to execute the command or subcommand";
            case KEY, OPTION -> "no permission to touch the specified keys";
            case CHANNEL -> "no permission to access one of the channels used as arguments";
        };
    }

    /** Visits the queued commands after they have run. */
    interface RunVisitor {
        /**
         * Visits one command.
         *
         * @param number the numbered database that it ran on
         */
        void visit(Command command, Args args, int number, Reply reply);
    }

    /** @param replies one per queued command */
    void forEach(List<Reply> replies, RunVisitor visitor) {
        for (int i = 0; i < queue.size(); i++) {
            Queued queued = queue.get(i);
            visitor.visit(queued.command(), queued.args(), queued.number(), replies.get(i));
        }
    }

    /** Whether any queued command goes into the audit log. */
    boolean hasAudited() {
        return audited;
    }

    /** Visits an audited command, with its position in EXEC's reply. */
    interface AuditVisitor {
        void visit(Spec command, Args args, int position);
    }

    void forEachAudited(AuditVisitor visitor) {
        for (int position = 0; position < queue.size(); position++) {
            Queued queued = queue.get(position);
            if (queued.command().spec().has(Flag.AUDITED)) {
                visitor.visit(queued.command().spec(), queued.args(), position);
            }
        }
    }

    /** The estimated size of the queued commands in a log entry. */
    int bytes() {
        return bytes;
    }

    /** The estimated heap size of the queued commands. */
    long memory() {
        return bytes + (long) OVERHEAD_BYTES * queue.size();
    }

    int size() {
        return queue.size();
    }

    /** Whether any command may change the session's state or permissions. */
    boolean changesSession() {
        return localCommands || changesRights;
    }

    /** Whether any command runs on this node, after the group has answered the others. */
    boolean hasLocalCommands() {
        return localCommands;
    }

    /** Whether the transaction may change users' permissions. */
    boolean changesRights() {
        return changesRights;
    }

    boolean hasReads() {
        return reads;
    }

    boolean hasAny(BiPredicate<Command, Args> which) {
        return queue.stream().anyMatch(queued -> which.test(queued.command(), queued.args()));
    }

    boolean hasWrites() {
        return writes;
    }

    /** Whether the commands can only shrink the data. */
    boolean addsNothing() {
        return addsNothing;
    }

    /** The part that the group runs: everything except local commands. */
    Transaction transaction(List<Transaction.Watch> watches) {
        if (isLookup) {
            // A group stores no reply for a transaction whose commands were all rejected.
            // One placeholder per command, because the group cuts the stored reply to the length of the retry.
            return new Transaction(
                    List.of(),
                    Collections.nCopies(queue.size(), new Transaction.Refused(Errors.CROSS_REGION)),
                    idempotent);
        }
        List<Transaction.Step> commands = new ArrayList<>();
        for (Queued queued : queue) {
            Reply.Failure refusal = queued.refusal();
            if (refusal != null) {
                commands.add(new Transaction.Refused(refusal));
            } else if (!(queued.command() instanceof Command.Local)) {
                commands.add(new Transaction.Queued(queued.number(), queued.args()));
            }
        }
        return new Transaction(watches, commands, idempotent);
    }

    /** The group's reply, with an error in place of each revocation's success. The other replies stand. */
    Reply withUnconfirmed(Reply fromGroup, Reply.Failure unsafe) {
        if (!(fromGroup instanceof Reply.Array array)) {
            return unsafe;
        }
        List<Reply> replies = new ArrayList<>(array.items());
        List<Queued> sent = queue.stream()
                .filter(queued -> !(queued.command() instanceof Command.Local))
                .toList();
        for (int i = 0; i < Math.min(sent.size(), replies.size()); i++) {
            if (sent.get(i).revokes() && !(replies.get(i) instanceof Reply.Failure)) {
                replies.set(i, unsafe);
            }
        }
        return new Reply.Array(replies);
    }

    /** The group's part of the transaction, as logs show it. */
    Args line(Spec exec, CommandTable commands) {
        return transaction(List.of()).line(exec.name(), command -> RedactedArgs.line(commands, command));
    }

    /** The session in which a transaction's local commands run. */
    interface LocalRunner {
        /** Runs a local command now. */
        Response run(Command.Local command, Args args);

        /** Continues the transaction on the event loop; may be called from any thread. */
        void resume(Runnable rest);
    }

    /**
     * Runs the local commands, and merges their replies into those from the group. If one of them asks other nodes, as
     * CLIENT LIST does, the next one waits for its reply.
     */
    Response merge(Reply fromGroup, LocalRunner session) {
        if (isLookup && fromGroup.equals(new Reply.Array(Collections.nCopies(queue.size(), Errors.CROSS_REGION)))) {
            return Errors.execAborted(Errors.CROSS_REGION.line());
        }
        return fromGroup instanceof Reply.Array array
                ? mergeRest(array.items().iterator(), new ArrayList<>(queue.size()), session)
                : fromGroup;
    }

    private Response mergeRest(Iterator<Reply> fromGroup, List<Reply> replies, LocalRunner session) {
        while (replies.size() < queue.size()) {
            Queued queued = queue.get(replies.size());
            if (!(queued.command() instanceof Command.Local local)) {
                if (!fromGroup.hasNext()) {
                    // This is the stored reply to a replay of the request, which had fewer commands.
                    return FailureKind.APPLIED.failure("the answer to this request is not kept any more");
                }
                replies.add(fromGroup.next());
                continue;
            }
            switch (session.run(local, queued.args())) {
                case Reply reply -> replies.add(reply);
                case Response.Later later -> {
                    return new Response.Later(later.reply()
                            .exceptionally(Reply.Failure::internalError)
                            .thenComposeAsync(
                                    reply -> {
                                        replies.add(reply);
                                        return Response.stageOf(mergeRest(fromGroup, replies, session));
                                    },
                                    session::resume));
                }
            }
        }
        return new Reply.Array(replies);
    }

    /** Runs a queued local command if the client is still permitted to. A denial or an exception becomes its reply. */
    static Response run(Command.Local local, Args args, Session session, Guard guard) {
        Optional<Denial> denial = guard.denial(local, args);
        if (denial.isPresent()) {
            return changed(denial.get());
        }
        try {
            return local.parser().parse(args).with(session);
        } catch (CommandException refused) {
            return refused.reply();
        } catch (RuntimeException broken) {
            // Caught, because the group's answer arrived in one batch with those of other clients, which must still be
            // delivered.
            return Reply.Failure.internalError(broken);
        }
    }
}
