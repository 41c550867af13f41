// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.codec.ZlibChunks;
import io.meridian.engine.command.Command;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Family;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.engine.database.IdempotencyTable;
import io.meridian.engine.database.OpenDatabases;
import io.meridian.engine.entry.Caller;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandCodec;
import io.meridian.engine.entry.ItemReader;
import io.meridian.engine.entry.KeyNeeds;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.entry.ReplyCodec;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.KeyPrefetcher;
import io.meridian.engine.keyspace.Residency;
import io.meridian.engine.memory.EntryBudget;
import io.meridian.engine.queue.QueuePart;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.report.ScriptReport;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.engine.topic.redis.FeedWriter;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decodes and applies the items of a batch, each a single command or a transaction. */
final class Items {
    // The approximate overhead of an encoded reply.
    private static final int REPLY_BYTES = 8;
    private static final Reply.Failure TOO_MANY_REQUESTS = FailureKind.BUSY.failure(
            "too many requests had an Idempotency-Key within an hour, and nothing was applied");
    private static final Reply.Failure REPLY_NOT_KEPT =
            FailureKind.APPLIED.failure("the answer to this request is not kept any more");

    private final CommandTable commands;
    private final GroupKeys keys;
    private final Executor executor;
    private final Rehearsal rehearsal;
    private final FeedWriter feeds;
    private final List<Publication.Result> published;
    private final KeyPrefetcher prefetcher;
    private final ColdPrefetch coldPrefetch;
    // Both are reused for every item, to avoid allocation.
    private final ItemReader reader = new ItemReader();
    private final ByteWriter scratch = new ByteWriter(256);
    private @Nullable WriteOutcomes outcomes;
    // The heap limit refuses only large writes, so the batch's later lost writes would overtake the refused one.
    private boolean refusesLostWrites;

    Items(CommandTable commands, GroupKeys keys) {
        this.commands = commands;
        this.keys = keys;
        this.executor = new Executor(commands, keys);
        this.rehearsal = new Rehearsal(commands, keys);
        this.feeds = new FeedWriter(commands, keys);
        this.published = keys.parts().get(QueuePart.class).published();
        this.prefetcher = new KeyPrefetcher(keys);
        this.coldPrefetch = new ColdPrefetch(commands, keys);
    }

    /**
     * Prefetches the keys of the next items, at most {@link KeyPrefetcher#COUNT}, without advancing the reader.
     *
     * <p>The key is assumed to be argument 1, or argument 3 for a script.
     */
    void lookAhead(ByteReader at, int items) {
        if (items < 2) {
            return;
        }
        ByteReader in = new ByteReader(Bytes.of(at.array(), at.at(), at.remaining()));
        for (int i = 0; i < items && CommandCodec.readKind(in) == CommandCodec.COMMAND; i++) {
            int database = (int) in.varint();
            int number = in.u8();
            if (database < 0
                    || database >= GroupKeys.DATABASES_MAX
                    || number >= GroupKeys.NUMBERS
                    || !prefetcher.isWorthwhile(database, number)) {
                break;
            }
            int argCount = in.count();
            if (argCount == 0) {
                // The command has an attachment, as most scripts do.
                var _ = in.take(in.count());
                argCount = in.count();
            }
            int keyAt = 1;
            for (int arg = 0; arg < argCount; arg++) {
                int length = in.count();
                int start = in.take(length);
                if (arg == 0 && runsScript(in.array(), start, length)) {
                    keyAt = 3;
                } else if (arg == keyAt) {
                    prefetcher.add(database, number, Bytes.of(in.array(), start, length));
                }
            }
        }
        prefetcher.fetch();
    }

    /**
     * Guesses from the first letters whether a command is EVAL, EVALSHA or FCALL. A false positive only wastes a
     * prefetch.
     */
    private static boolean runsScript(byte[] array, int start, int length) {
        if (length < 4) {
            return false;
        }
        int first = array[start] & ~0x20;
        int second = array[start + 1] & ~0x20;
        return (first == 'E' && second == 'V') || (first == 'F' && second == 'C');
    }

    void beginBatch() {
        refusesLostWrites = false;
    }

    void endEntry() {
        reader.release();
        coldPrefetch.endEntry();
    }

    /** Applies the reader's next item, and returns its reply or error, including OOM when memory is full. */
    Reply apply(ByteReader in, EntryContext at) {
        int start = in.at();
        ItemReader.Content item = reader.next(in);
        if (feeds.hasPending() && isFromNodes(item)) {
            feeds.append(at.epochMillis(), at.seed());
        }
        boolean isLostWrite = reader.restoreStamp() != Provenance.NONE;
        executor.beginItem(in.at() - start, isLostWrite);
        int database = reader.database();
        if (keys.budget().hasCeiling() && item instanceof ItemReader.Line line) {
            prepareLoad(database, line.args());
        }
        Residency residency = keys.residency();
        residency.enter(
                database,
                residency.stubOf(database) != null
                        && !residency.isBeingReplaced(database)
                        && KeyNeeds.needsKeys(item, commands));
        keys.beginItem(database);
        boolean isRestoring = keys.context().restoreLocks().isHeld(database);
        if (isRestoring) {
            // Only the node's limit applies. The database's own was checked before its keys were removed.
            keys.budget().beginItem(OpenDatabases.SYSTEM_ID);
        }
        long unitsBefore = keys.workUnits();
        boolean isFull = keys.budget().isExhausted();
        Reply refusal = keys.context().databases().isWritable(database) ? null : refusalOf(item, database);
        if (refusal == null && keys.context().databases().isRotatedSince(database, reader.tokenGeneration())) {
            refusal = Errors.TOKEN_ROTATED;
        }
        Caller caller = reader.caller();
        if (refusal == null && caller != null) {
            refusal = refusalOf(caller, item, database);
        }
        if (refusal == null && isRestoring && !passesRestore(item)) {
            refusal = Errors.DATABASE_RESTORING;
        }
        if (refusal == null && isLostWrite && isRestoredSince(database)) {
            refusal = Errors.RESTORED_SINCE;
        }
        if (refusal == null && isLostWrite && refusesLostWrites) {
            refusal = EntryBudget.NO_HEAP;
        }
        Reply reply = refusal != null
                ? refusal
                : switch (item) {
                    case ItemReader.Line line -> executor.write(database, line.number(), line.args(), at, isFull);
                    case Transaction transaction -> apply(transaction, database, at, isFull);
                };
        residency.leave();
        refusesLostWrites |= isLostWrite && keys.budget().hasExceededHeap();
        keys.budget().endItem();
        feeds.record(at.epochMillis(), at.seed());
        keys.scriptWork().chargeUnits(keys.workUnits() - unitsBefore);
        keys.scriptWork().endItem();
        keys.coldValues().requireNoFailure();
        if (outcomes != null) {
            outcomes.endItem(reply, published);
        }
        published.clear();
        return reply;
    }

    /** Lets this replica make room for a large value, which it cannot do while the command decodes it. */
    private void prepareLoad(int database, Args line) {
        if (commands.requireAgain(line) instanceof Command.Write write
                && write.spec().has(Flag.LOADS_VALUES)
                && write.parser().parseAgain(line) instanceof Command.Load load
                && load.decodedBytes() > 0) {
            long partsBytes = load.partsBytes(keys, database);
            long stated = Math.min(load.decodedBytes(), keys.budget().freeBytes());
            long bytes = write.spec().has(Flag.FROM_NODES) ? stated : credible(stated, partsBytes, database);
            if (partsBytes > 0) {
                keys.readers().runUnlocked(() -> keys.residency().prepareLoad(database, partsBytes, bytes));
            }
        }
    }

    /** A client may state any size. It gets no more room than its parts can fill, and than its database may take. */
    private long credible(long statedBytes, long partsBytes, int database) {
        long bytes = Math.min(statedBytes, partsBytes * ZlibChunks.RATIO_MAX);
        keys.budget().beginItem(database);
        while (bytes > 0 && !keys.budget().canLoad(bytes)) {
            bytes -= Math.ceilDiv(bytes, 32);
        }
        return bytes;
    }

    private @Nullable Reply refusalOf(Caller caller, ItemReader.Content item, int database) {
        if (caller.hasMissedChangeOf(keys.context().databases().find(database))) {
            return Errors.ACCESS_CHANGED;
        }
        AclUsers users = keys.core().users().of(database);
        return caller.isSubjectTo(users, keys.databases().isMain(database))
                ? caller.refusal(users, commands, item)
                : null;
    }

    private boolean isRestoredSince(int database) {
        long restoreId = keys.context().restoreLocks().of(database).id();
        long importId = keys.core().imports().of(database).id();
        return reader.restoreStamp() != Provenance.restoreStampOf(restoreId, importId);
    }

    /** Whether an item has an internal command. Only those change or delete topics, or move or lock a database. */
    private boolean isFromNodes(ItemReader.Content item) {
        return switch (item) {
            case ItemReader.Line line ->
                commands.requireAgain(line.args()).spec().has(Flag.FROM_NODES);
            case Transaction transaction -> has(transaction, spec -> spec.has(Flag.FROM_NODES));
        };
    }

    ColdPrefetch coldPrefetch() {
        return coldPrefetch;
    }

    FeedWriter feeds() {
        return feeds;
    }

    /** Whether an item runs while its database is being restored: a node's own command, PUBLISH, or an ACL change. */
    private boolean passesRestore(ItemReader.Content item) {
        if (!(item instanceof ItemReader.Line line)) {
            return false;
        }
        Spec spec = commands.requireAgain(line.args()).spec();
        return spec.has(Flag.FROM_NODES) || spec.has(Flag.COUNTS_SUBSCRIBERS) || spec.has(Flag.NEEDS_CONFIGURED_USERS);
    }

    /** The error for an item whose database is dropped or not open; null if it may run all the same. */
    private @Nullable Reply refusalOf(ItemReader.Content item, int database) {
        if (keys.context().databases().isDropped(database)) {
            return Errors.DATABASE_DELETED;
        }
        if (item instanceof ItemReader.Line line
                && commands.requireAgain(line.args()).spec().has(Flag.BEFORE_OPEN)) {
            return null;
        }
        return keys.partialOwnership(database) == null ? Errors.DATABASE_NOT_OPEN : Errors.KEYS_MOVING;
    }

    /** Records the outcomes of later items in this recorder; null stops recording. */
    void recordIn(@Nullable WriteOutcomes recorder) {
        outcomes = recorder;
        executor.recordIn(recorder);
    }

    private Reply apply(Transaction transaction, int database, EntryContext at, boolean isFull) {
        Transaction.IdempotencyKey idempotent = transaction.idempotencyKey();
        // Check this first: a retry must get its original reply, even if a new request would be rejected now.
        Reply known = idempotent == null ? null : replyToRetry(idempotent, database, at);
        if (known != null) {
            return withoutAddedSteps(known, transaction);
        }
        if (!executor.admits(transaction, database, at, isFull)) {
            return Executor.OUT_OF_MEMORY;
        }
        // A transaction runs completely or not at all.
        if (keys.scriptWork().isSpent() && has(transaction, spec -> spec.family() == Family.SCRIPTING)) {
            return ScriptBudget.SPENT;
        }
        if (keys.scriptWork().isExhausted() && has(transaction, executor::lacksTime)) {
            return ScriptBudget.EXHAUSTED;
        }
        Reply refusal = rehearsal.refusalOf(transaction, database, at);
        published.clear(); // the rehearsal has undone its messages
        if (refusal != null) {
            return refusal;
        }
        long before = keys.version();
        Reply reply = executor.runOrRollBack(transaction, database, 0, at, isFull);
        if (idempotent != null && !executor.rollsBack()) {
            Reply plain = ScriptReport.removedFrom(reply);
            if (!hasRefusedAll(transaction, plain, keys.version() == before)) {
                keep(idempotent, plain, database, at);
            }
        }
        return reply;
    }

    /** A replay of lost writes may have appended commands to a request, which its client does not know of. */
    private Reply withoutAddedSteps(Reply kept, Transaction retry) {
        int count = retry.commands().size();
        return keys.featureLevel() >= FeatureLevels.LEVEL_3
                        && kept instanceof Reply.Array all
                        && all.items().size() > count
                ? new Reply.Array(all.items().subList(0, count))
                : kept;
    }

    /**
     * Whether a transaction certainly changed nothing, so that its client may retry with the same idempotency key.
     *
     * @param hasRunNone whether no write was reached, directly or from a script
     */
    private boolean hasRefusedAll(Transaction transaction, Reply reply, boolean hasRunNone) {
        if (!(reply instanceof Reply.Array replies)) {
            return reply instanceof Reply.Failure failure && failure.kind() != FailureKind.APPLIED;
        }
        for (int i = 0; i < replies.items().size(); i++) {
            Command command = transaction.commands().get(i) instanceof Transaction.Queued queued
                    ? commands.requireAgain(queued.args())
                    : null;
            if (command == null || command instanceof Command.Read) {
                continue;
            }
            boolean isRefused =
                    replies.items().get(i) instanceof Reply.Failure failure && failure.kind() != FailureKind.APPLIED;
            // A script that fails keeps its earlier writes.
            if (!isRefused || (command.spec().has(Flag.RUNS_COMMANDS) && !hasRunNone)) {
                return false;
            }
        }
        return true;
    }

    /** The reply for a known idempotency key, or an error if the table is full; null for a new request that may run. */
    private @Nullable Reply replyToRetry(Transaction.IdempotencyKey request, int database, EntryContext at) {
        IdempotencyTable table = keys.core().idempotencyKeys().toChange(database);
        IdempotencyTable.Request known = table.find(request.key(), at.epochMillis(), request.memoryBytesMax())
                .orElse(null);
        if (known == null) {
            if (DatabaseIds.isCreated(database) && keys.budget().isOverdrawn()) {
                // Even a deletion would add its key and its reply.
                return Executor.OUT_OF_MEMORY;
            }
            return table.isFull(request.memoryBytesMax()) ? TOO_MANY_REQUESTS : null;
        }
        return known.content() == request.content()
                ? table.replyTo(request.key())
                        .map(answer -> ReplyCodec.read(new ByteReader(answer)))
                        .orElse(REPLY_NOT_KEPT)
                : Errors.IDEMPOTENCY_KEY_REUSED;
    }

    private void keep(Transaction.IdempotencyKey request, Reply reply, int database, EntryContext at) {
        scratch.clear();
        boolean isShort = ReplyBudget.remainingAfter(reply, IdempotencyTable.REPLY_BYTES_MAX, REPLY_BYTES) >= 0;
        if (isShort) {
            ReplyCodec.write(scratch, reply);
        }
        keys.core()
                .idempotencyKeys()
                .toChange(database)
                .keep(
                        request.key(),
                        new IdempotencyTable.Request(request.content(), at.epochMillis()),
                        scratch.toBytes(),
                        request.memoryBytesMax());
    }

    /** The database of the item that was applied last. */
    int database() {
        return reader.database();
    }

    /** Whether a transaction or script, which may be slow, has run since the last call. */
    boolean hadProcedure() {
        return executor.hadProcedure();
    }

    /** Like {@link #hadProcedure}, without resetting the flag. */
    boolean peekHadProcedure() {
        return executor.peekHadProcedure();
    }

    private boolean has(Transaction transaction, Predicate<Spec> which) {
        for (Transaction.Step step : transaction.commands()) {
            if (step instanceof Transaction.Queued queued
                    && which.test(commands.requireAgain(queued.args()).spec())) {
                return true;
            }
        }
        return false;
    }

    /** Encodes the replies of the writes; returns {@link DedupTable#DROPPED} if they are too large. */
    byte[] encoded(Reply[] replies, @Nullable CommandBatch batch) {
        scratch.clear();
        int remaining = DedupTable.BATCH_BYTES_MAX;
        for (int i = 0; i < replies.length; i++) {
            if (batch == null || batch.items().get(i).query() == null) {
                Reply reply = ScriptReport.removedFrom(replies[i]);
                remaining = ReplyBudget.remainingAfter(reply, remaining, REPLY_BYTES);
                if (remaining < 0) {
                    return DedupTable.DROPPED;
                }
                ReplyCodec.write(scratch, reply);
            }
        }
        return scratch.toArray();
    }
}
