// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Replay;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.Caller;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandCodec;
import io.meridian.engine.entry.ItemReader;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.queue.LostOperations;
import io.meridian.engine.family.topic.LostTopicOperations;
import io.meridian.engine.family.topic.LostTransactions;
import io.meridian.engine.report.ReportRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One command or transaction of a log.
 *
 * @param id the same in the logs of all replicas
 * @param item its encoding in the log
 * @param content the transaction; a single command is wrapped in one
 * @param isTransaction false for a single command
 * @param found what a check has found beyond the declarations of its commands; see {@link #replay}
 * @param isCommit whether it stands for the commit of a Kafka transaction; see {@link Commits}
 */
public record LostWrite(
        Id id, Bytes item, int database, Transaction content, boolean isTransaction, Replay found, boolean isCommit) {
    private static final String ERASED = "erased";

    /** Starts the argument of the ECHO that stands for an internal barrier, which no version may ever replay. */
    private static final String BARRIER = "barrier: ";

    LostWrite(Id id, Bytes item, int database, Transaction content, boolean isTransaction) {
        this(id, item, database, content, isTransaction, Replay.REPLAYED, false);
    }

    /** Starts the idempotency key that a replay gives a write. A client's key starts with a user name, without NUL. */
    public static final int REPLAY_KEY_START = 0;

    /** The origin and sequence of a write's batch, and its position in that batch. */
    public record Id(long origin, long sequence, int position) {}

    /** Whether it is itself the replay of a write that an earlier failover has lost. */
    public boolean isOfReplay() {
        Transaction.IdempotencyKey key = content.idempotencyKey();
        return key != null
                && !key.key().isEmpty()
                && key.key().array()[key.key().offset()] == REPLAY_KEY_START;
    }

    /** Decodes the next item; the result keeps slices of the reader's array. */
    static LostWrite read(Id id, ByteReader in) {
        int start = in.at();
        ItemReader reader = new ItemReader();
        ItemReader.Content content = reader.next(in);
        Bytes item = Bytes.of(in.array(), start, in.at() - start);
        return switch (content) {
            case Transaction transaction -> new LostWrite(id, item, reader.database(), transaction, true);
            case ItemReader.Line line -> {
                Transaction alone =
                        new Transaction(List.of(), List.of(new Transaction.Queued(line.number(), line.args())));
                yield new LostWrite(id, item, reader.database(), alone, false);
            }
        };
    }

    /** Its commands, excluding those that were refused before they reached the log. */
    public List<Transaction.Queued> commands() {
        return content.commands().stream()
                .filter(Transaction.Queued.class::isInstance)
                .map(Transaction.Queued.class::cast)
                .toList();
    }

    /**
     * A placeholder without the write's keys and values. It has as many commands, because {@link Refusals} numbers
     * them across all databases.
     */
    LostWrite erased() {
        Transaction.Step echo = new Transaction.Queued(0, Args.of("ECHO", ERASED));
        CommandBatch batch = new CommandBatch(id.origin(), id.sequence());
        batch.transaction(
                database,
                new Transaction(List.of(), Collections.nCopies(commands().size(), echo)),
                true);
        return read(id, new ByteReader(batch.bytes().toBytes()));
    }

    /** The strictest of what its commands declare and of what a check has found. */
    public Replay replay(CommandTable table) {
        return internalBarrier().isPresent()
                ? Replay.BARRIER
                : Stream.concat(Stream.of(found), commands().stream().map(command -> replayOf(command.args(), table)))
                        .max(Comparator.naturalOrder())
                        .orElseThrow();
    }

    private static Replay replayOf(Args line, CommandTable table) {
        // The batches of a transaction that is replayed as a whole are no longer transactional.
        return LostTransactions.batchIn(line).isPresent()
                ? Replay.MANUAL
                : table.requireAgain(line).spec().replayOf(line);
    }

    /** The same write with a finding, unless it has a stricter one. */
    LostWrite finding(Replay more) {
        return new LostWrite(
                id, item, database, content, isTransaction, Collections.max(List.of(found, more)), isCommit);
    }

    LostWrite asCommit() {
        return new LostWrite(id, item, database, content, isTransaction, found, true);
    }

    /** The same write with other commands. */
    LostWrite with(List<Transaction.Step> steps) {
        Transaction changed = new Transaction(content.watches(), steps, content.idempotencyKey());
        return new LostWrite(id, item, database, changed, isTransaction, found, isCommit);
    }

    /**
     * The write without its ignored commands, unless a check has found that it must be reported. If it had no others,
     * it is {@link Replay#IGNORED} itself.
     */
    LostWrite withoutIgnored(CommandTable table) {
        List<Transaction.Step> steps = new ArrayList<>(content.commands());
        if (found == Replay.MANUAL
                || !steps.removeIf(step -> step instanceof Transaction.Queued command
                        && replayOf(command.args(), table) == Replay.IGNORED)) {
            return this;
        }
        LostWrite rest = with(steps);
        return rest.commands().isEmpty() ? rest.finding(Replay.IGNORED) : rest;
    }

    /** Whether it has an internal command that is a barrier, such as a step of a restore. */
    boolean hasInternalBarrier(CommandTable table) {
        return commands().stream()
                .map(Transaction.Queued::args)
                .anyMatch(line -> table.requireAgain(line).spec().has(Flag.FROM_NODES)
                        && replayOf(line, table) == Replay.BARRIER);
    }

    /** The name of the internal barrier for which {@link #withSubstitutes} has kept this write, if any. */
    public Optional<String> internalBarrier() {
        return content.commands().size() == 1
                        && content.commands().getFirst() instanceof Transaction.Queued(int _, Args line)
                        && line.isWord(0, "ECHO")
                        && line.textAt(1).startsWith(BARRIER)
                ? Optional.of(line.textAt(1).substring(BARRIER.length()))
                : Optional.empty();
    }

    /** The write as it is kept for replay; see {@link LostOperations} and {@link LostTopicOperations}. */
    LostWrite withSubstitutes(CommandTable table) {
        if (hasInternalBarrier(table)) {
            String name = table.requireAgain(commands().getLast().args()).spec().name();
            return encoded(List.of(new Transaction.Queued(0, Args.of("ECHO", BARRIER + name))));
        }
        if (commands().stream()
                .map(Transaction.Queued::args)
                .noneMatch(line -> LostOperations.isOperation(line) || LostTopicOperations.isOperation(line))) {
            return this;
        }
        List<Transaction.Step> steps = commands().stream()
                .<Transaction.Step>flatMap(command -> substitutesFor(command.args()).stream()
                        .map(line -> new Transaction.Queued(command.number(), line)))
                .toList();
        return encoded(steps);
    }

    private LostWrite encoded(List<Transaction.Step> steps) {
        CommandBatch batch = new CommandBatch(id.origin(), id.sequence());
        // A replay holds back the writes of a caller that has been revoked.
        Caller caller = CommandCodec.provenanceOf(item).caller();
        batch.provenance(caller == null ? null : new Provenance(Provenance.NONE, Provenance.NONE, caller));
        batch.transaction(database, new Transaction(List.of(), steps, content.idempotencyKey()), false);
        return read(id, new ByteReader(batch.bytes().toBytes()));
    }

    private static List<Args> substitutesFor(Args line) {
        return LostTopicOperations.isOperation(line)
                ? LostTopicOperations.substitutesFor(line)
                : List.of(LostOperations.substituteFor(line));
    }

    /** Whether a kept command carries an operation of the queue or of topics that is replayed. */
    private static boolean isReplayedOperation(Args line) {
        return LostOperations.isReplayed(line) || LostTopicOperations.isOperation(line);
    }

    /** Whether it is a result of {@link #erased}. */
    boolean isErased() {
        return isTransaction
                && !content.commands().isEmpty()
                && content.commands().stream()
                        .allMatch(step -> step instanceof Transaction.Queued command
                                && command.args().count() == 2
                                && command.args().isWord(0, "ECHO")
                                && command.args().textAt(1).equals(ERASED));
    }

    /** Whether it has a batch or the commit of a Kafka transaction. */
    public boolean isOfKafkaTransaction() {
        return isCommit
                || commands().stream()
                        .anyMatch(command ->
                                LostTransactions.batchIn(command.args()).isPresent());
    }

    /** Its size, including the records that a commit has taken over from earlier writes. */
    public long bytes() {
        return item.length()
                + (isCommit
                        ? commands().stream()
                                .mapToLong(command -> command.args().byteCount())
                                .sum()
                        : 0);
    }

    /** Whether it had a WATCH, in which case it is no longer known whether it ran. */
    public boolean isWatched() {
        return !content.watches().isEmpty();
    }

    /** Whether it belongs to a signed request that the other side of a partition may have run as well. */
    public boolean isSigned() {
        return CommandCodec.signedSecondsOf(item) != Provenance.NONE;
    }

    /** The write without its signature, unless that was created after this time. */
    LostWrite signedOnlyAfter(long seconds) {
        if (CommandCodec.signedSecondsOf(item) > seconds) {
            return this;
        }
        return new LostWrite(id, CommandCodec.withoutSignature(item), database, content, isTransaction);
    }

    /** Whether it has a script or an import from a user with limited rights, which RESP cannot carry. */
    public boolean carriesRights(CommandTable table) {
        return commands().stream()
                .map(Transaction.Queued::args)
                .anyMatch(line -> table.requireAgain(line).spec().has(Flag.RUNS_COMMANDS)
                        && !ReportRequest.rightsIn(line.attached()).isEmpty());
    }

    /**
     * Whether a client sent it, or a service for a client, and it may have run. One command refused for lack of memory
     * aborts its whole transaction.
     */
    boolean mayHaveRun(CommandTable table) {
        List<Transaction.Queued> all = commands();
        return !all.isEmpty()
                && all.stream()
                        .allMatch(
                                command -> isFromClient(command.args(), table) || isReplayedOperation(command.args()));
    }

    /** Whether a Redis client may send it again. It cannot send rights, or operations of the queue and of topics. */
    public boolean canBePiped(CommandTable table) {
        return replay(table) == Replay.REPLAYED && !carriesRights(table) && !hasOperation();
    }

    /** Whether it carries an operation of the queue or of topics. */
    boolean hasOperation() {
        return commands().stream().anyMatch(command -> isReplayedOperation(command.args()));
    }

    /** Whether a client sent the command in this form; one refused for lack of memory has lost its arguments. */
    static boolean isFromClient(Args line, CommandTable table) {
        Spec spec = table.requireAgain(line).spec();
        boolean isEmptied = spec.has(Flag.DENYOOM)
                && IntStream.range(spec.isSubcommand() ? 2 : 1, line.count())
                        .allMatch(word -> line.lengthAt(word) == 0);
        return !spec.has(Flag.FROM_NODES) && !isEmptied;
    }
}
