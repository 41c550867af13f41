// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.Execution;
import io.meridian.engine.command.RequestPolicy;
import io.meridian.engine.placement.KeyOwnership;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A transaction as EXEC submits it: the queued commands and the watched keys.
 *
 * @param commands in order
 * @param idempotencyKey the client's idempotency key, or null if it has none
 */
public record Transaction(
        List<Watch> watches, List<Step> commands, @Nullable IdempotencyKey idempotencyKey)
        implements Command.Procedure, ItemReader.Content {
    public Transaction(List<Watch> watches, List<Step> commands) {
        this(watches, commands, null);
    }

    /**
     * The idempotency key that makes a transaction apply only once, however often it is sent.
     *
     * @param key chosen by the client
     * @param content a hash of the user and the request; a different request with the same key is rejected
     * @param memoryBytesMax the database's memory limit on the receiving node, a fraction of which bounds the
     *     stored keys
     */
    public record IdempotencyKey(Bytes key, long content, long memoryBytesMax) {}

    /**
     * Limit (transactions): Transaction: elements visited | {WORK_UNITS_MAX}, a few seconds of work |
     * [{@code EXECABORT}](../concepts/isolation.md#transactions) if it writes; otherwise its remaining reads return an
     * error
     *
     * <p>The group is locked meanwhile. Earlier writes are rolled back from feature level 4. Changing it needs a
     * feature level.
     */
    static final long WORK_UNITS_MAX = 1 << 26;

    /** The error for a command that was skipped for that reason. */
    public static final Reply.Failure TOO_LONG = new Reply.Failure(
            "ERR the commands before this one took too long: it was not run, send fewer in a transaction");

    /** Runs the commands; if a watched key has changed, runs nothing and returns nil. */
    @Override
    public Reply in(Execution execution) {
        if (!isServed(execution)) {
            return Errors.KEYS_MOVING;
        }
        for (Watch watch : watches) {
            if (!execution.keys().numbered(watch.number()).isUnchanged(watch.key(), watch.version())) {
                return Reply.NIL_ARRAY;
            }
        }
        return execution.amongOtherDatabases(() -> run(execution));
    }

    private Reply run(Execution execution) {
        long before = execution.workUnits();
        List<Reply> replies = new ArrayList<>(commands.size());
        for (Step step : commands) {
            replies.add(
                    switch (step) {
                        case Queued queued ->
                            execution.workUnits() - before > WORK_UNITS_MAX
                                    ? execution.keys().scriptWork().reachLimit(TOO_LONG)
                                    : execution.run(queued.number(), queued.args());
                        case Refused refused -> refused.error();
                    });
            if (execution.mustRollBack()) {
                break;
            }
        }
        return new Reply.Array(replies);
    }

    /** Whether the group serves all keys that the commands name. */
    private boolean isServed(Execution execution) {
        KeyOwnership partial = execution.keys().partialOwnership();
        return partial == null
                || (partial.servesAny()
                        && commands.stream()
                                .allMatch(step -> !(step instanceof Queued queued)
                                        || execution
                                                .specOf(queued.args())
                                                .map(spec -> RequestPolicy.isServed(partial, spec, queued.args()))
                                                .orElse(true)));
    }

    /** Encodes the transaction for forwarding to another node. */
    public Bytes encoded() {
        ByteWriter out = new ByteWriter(256);
        CommandCodec.writeTransaction(out, 0, this);
        return out.toBytes();
    }

    /** Decodes the result of {@link #encoded}; throws CorruptBytesException for other bytes. */
    public static Transaction decoded(Bytes encoded) {
        if (new ItemReader().next(new ByteReader(encoded)) instanceof Transaction transaction) {
            return transaction;
        }
        throw new CorruptEntryException("expected a transaction, but found a single command");
    }

    /**
     * The transaction as a command line for display: a name, followed by one argument per command.
     *
     * @param redact redacts a command for viewers other than its sender
     */
    public Args line(String name, UnaryOperator<Args> redact) {
        List<Bytes> args = new ArrayList<>(commands.size() + 1);
        args.add(Bytes.of(name));
        for (Step step : commands) {
            if (step instanceof Queued queued) {
                args.add(joined(redact.apply(queued.args())));
            }
        }
        return Args.of(args);
    }

    private static Bytes joined(Args line) {
        ByteWriter out = new ByteWriter(line.byteCount() + line.count());
        for (int i = 0; i < line.count(); i++) {
            if (i > 0) {
                out.u8(' ');
            }
            out.raw(line.array(), line.startAt(i), line.lengthAt(i));
        }
        return Bytes.of(out.toArray());
    }

    /** A watched key, with its version from {@code KeyspaceView.versionOf} at the time of WATCH. */
    public record Watch(int number, Bytes key, long version) {}

    /** A queued command, or the error that replaces it. */
    public sealed interface Step {}

    /** A command line that parsed successfully, and its numbered database. */
    public record Queued(int number, Args args) implements Step {}

    /**
     * The error for a command that failed to parse. The command itself is not logged, because another version might
     * accept it.
     */
    public record Refused(Reply.Failure error) implements Step {}
}
