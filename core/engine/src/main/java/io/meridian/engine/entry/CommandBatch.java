// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.Threshold;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.engine.database.OpenDatabases;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A batch of commands from one origin to one group: encoded writes, and unreplicated reads piggybacked between them.
 *
 * <p>It is the unit of hand-off between threads and nodes, of retry and of deduplication: it is applied completely and
 * exactly once, however often it is sent. An origin numbers its batches to a group from 1, and sends them in order.
 *
 * <p>One thread fills it and then hands it off. Its commands do not change after that; its attempt and acknowledgement
 * are updated each time it is sent.
 */
public final class CommandBatch {
    /** The limit on command bytes per log entry; a single larger command gets an entry of its own. */
    public static final Threshold BYTES_MAX = new Threshold("bytes per entry", 256 * 1024, 1 << 10);
    /**
     * Limit (entries): Commands in one batch, and in one entry | {COMMANDS_MAX} and {BYTES_MAX}; a larger command goes
     * alone | They go in the next one
     */
    public static final Threshold COMMANDS_MAX = new Threshold("commands per entry", 1024, 4);

    private static final Transaction NOTHING = new Transaction(List.of(), List.of());

    private final long origin;
    private final long sequence;
    private final ByteWriter bytes = new ByteWriter(256);
    private final List<Item> items = new ArrayList<>();
    private int writes;
    private int attempt;
    private long ackedBelow;
    private int featureLevel;
    private boolean addsNothing = true;
    private boolean writesHiddenKeys;
    private boolean loadsValues;
    private boolean timesAll;
    private boolean isTraced;
    private long epoch;
    private @Nullable String rejection;
    private TimeAccounts accounts = TimeAccounts.NONE;

    /**
     * @param origin the sender's id: unique across nodes and restarts, and never 0
     * @param sequence the batch's number, from 1
     */
    public CommandBatch(long origin, long sequence) {
        this.origin = origin;
        this.sequence = sequence;
    }

    /**
     * Rebuilds a batch from another node, with encoded writes and parsed reads. Throws CorruptBytesException for writes
     * that this version could not apply.
     *
     * @param items in order, with one item without a query per encoded write; otherwise CorruptEntryException is
     *     thrown. The databases of writes are taken from their encoding, not from these items
     */
    public static CommandBatch received(
            long origin, long sequence, Bytes encodedWrites, int writes, List<Item> items, CommandTable commands) {
        CommandBatch batch = new CommandBatch(origin, sequence);
        long withoutQuery = items.stream().filter(item -> item.query() == null).count();
        ReceivedWrites received = new ReceivedWrites(encodedWrites, commands);
        if (withoutQuery != writes || received.items().size() != writes) {
            throw new CorruptEntryException("batch declares " + writes + " writes, but contains a different number");
        }
        batch.bytes.raw(encodedWrites.array(), encodedWrites.offset(), encodedWrites.length());
        Iterator<Item> written = received.items().iterator();
        for (Item item : items) {
            batch.items.add(item.query() == null ? written.next() : item);
        }
        batch.writes = writes;
        batch.featureLevel = received.featureLevel();
        batch.addsNothing = received.addsNothing();
        batch.writesHiddenKeys = received.writesHiddenKeys();
        batch.loadsValues = received.loadsValues();
        return batch;
    }

    /**
     * A placeholder for a received batch that is invalid; its group must still see it, so that no later batch overtakes
     * it.
     */
    public static CommandBatch rejection(long origin, long sequence, String reason) {
        CommandBatch batch = new CommandBatch(origin, sequence);
        batch.rejection = reason;
        return batch;
    }

    /** Why the batch is invalid; null if it is valid. */
    public @Nullable String rejection() {
        return rejection;
    }

    /** The feature level that a group needs to apply these writes. */
    public int featureLevel() {
        return featureLevel;
    }

    /** Whether a write outside a transaction changes hidden keys. */
    public boolean writesHiddenKeys() {
        return writesHiddenKeys;
    }

    /** Whether a write has {@link Flag#LOADS_VALUES}. */
    public boolean loadsValues() {
        return loadsValues;
    }

    /** Whether none of the writes can grow the data. */
    public boolean addsNothing() {
        return addsNothing;
    }

    /** The origin's attempt number, from 0; it is incremented after a failure, for all batches that are resent. */
    public int attempt() {
        return attempt;
    }

    public void attempt(int number) {
        this.attempt = number;
    }

    /** Whether the origin wants every item timed, not just a sample. */
    public boolean timesAll() {
        return timesAll;
    }

    public void timesAll(boolean all) {
        this.timesAll = all;
    }

    /** Whether the origin wants the batch's {@link Stages}. This is not written to the log. */
    public boolean isTraced() {
        return isTraced;
    }

    public void traced(boolean enabled) {
        this.isTraced = enabled;
    }

    /** The group's {@link Replica#epoch} as the origin knows it; a leader of another epoch rejects the batch. */
    public long epoch() {
        return epoch;
    }

    public void epoch(long number) {
        this.epoch = number;
    }

    /** The accounts of the leader to which the batch is submitted. They are neither sent nor logged. */
    public TimeAccounts accounts() {
        return accounts;
    }

    public void accounts(TimeAccounts ofLeader) {
        this.accounts = ofLeader;
    }

    /** The lowest sequence whose replies the origin still awaits; replies below it can be dropped. */
    public long ackedBelow() {
        return ackedBelow;
    }

    public void ackedBelow(long sequence) {
        this.ackedBelow = sequence;
    }

    /** One command of a batch. A read has a query; a write has none, because it is in the encoded bytes. */
    public record Item(int database, int number, @Nullable Query query) {}

    public long origin() {
        return origin;
    }

    public long sequence() {
        return sequence;
    }

    /** Appends the provenance of the write or transaction that the caller appends next, if that has one. */
    public void provenance(@Nullable Provenance provenance) {
        if (provenance != null) {
            CommandCodec.writeProvenance(bytes, provenance);
            featureLevel = Math.max(featureLevel, provenance.featureLevel());
        }
    }

    /** Appends a write that has already been parsed. */
    public void write(int database, int number, Spec spec, Args args) {
        CommandCodec.writeCommand(bytes, database, number, args);
        items.add(new Item(database, number, null));
        writes++;
        featureLevel = Math.max(featureLevel, args.featureLevel());
        addsNothing &= spec.addsNothing();
        writesHiddenKeys |= spec.has(Flag.USES_HIDDEN_KEYS);
        loadsValues |= spec.has(Flag.LOADS_VALUES);
    }

    /**
     * Appends a transaction, whose commands run in order, or not at all if a watched key has changed.
     *
     * @param addsNothing whether none of its commands can grow the data
     */
    public void transaction(int database, Transaction transaction, boolean addsNothing) {
        CommandCodec.writeTransaction(bytes, database, transaction);
        items.add(new Item(database, 0, null));
        writes++;
        for (Transaction.Step step : transaction.commands()) {
            if (step instanceof Transaction.Queued queued) {
                featureLevel = Math.max(featureLevel, queued.args().featureLevel());
            }
        }
        this.addsNothing &= addsNothing;
    }

    /** Appends a read that runs at this position when the leader applies the batch. */
    public void read(int database, int number, Query query) {
        items.add(new Item(database, number, query));
    }

    /**
     * A copy in which the writes at these positions are replaced by empty transactions.
     *
     * <p>The reply count stays the same, even if the group has already applied the original batch.
     */
    public CommandBatch without(BitSet positions) {
        CommandBatch rest = emptyCopy();
        ByteReader in = new ByteReader(bytes.toBytes());
        ItemReader reader = new ItemReader();
        for (int position = 0; position < items.size(); position++) {
            Item item = items.get(position);
            if (item.query() == null) {
                int start = in.at();
                var _ = reader.next(in);
                if (positions.get(position)) {
                    CommandCodec.writeTransaction(rest.bytes, item.database(), NOTHING);
                } else {
                    rest.bytes.raw(in.array(), start, in.at() - start);
                }
            }
            rest.items.add(item);
        }
        return rest;
    }

    /**
     * A copy in which the commands that need the keys of these databases return an error, and the others stay.
     *
     * <p>The error of a write is in the log, so a batch that is sent again gets the same replies, whichever copy was
     * applied first. Needs feature level 3.
     */
    public CommandBatch refusing(Map<Integer, Reply.Failure> byDatabase, CommandTable commands) {
        CommandBatch rest = emptyCopy();
        ByteReader in = new ByteReader(bytes.toBytes());
        ItemReader reader = new ItemReader();
        for (Item item : items) {
            Reply.Failure failure = byDatabase.get(item.database());
            if (item.query() != null) {
                // A read wakes the database that it names.
                rest.items.add(failure == null ? item : new Item(OpenDatabases.SYSTEM_ID, 0, _ -> failure));
                continue;
            }
            int start = in.at();
            ItemReader.Content write = reader.next(in);
            if (failure != null && KeyNeeds.needsKeys(write, commands)) {
                CommandCodec.writeCommand(
                        rest.bytes, item.database(), item.number(), Args.of("MERIDIAN", "REFUSE", failure.line()));
            } else {
                rest.bytes.raw(in.array(), start, in.at() - start);
            }
            rest.items.add(item);
        }
        rest.ackedBelow = ackedBelow;
        rest.timesAll = timesAll;
        rest.isTraced = isTraced;
        rest.accounts = accounts;
        return rest;
    }

    private CommandBatch emptyCopy() {
        CommandBatch copy = new CommandBatch(origin, sequence);
        copy.writes = writes;
        copy.featureLevel = featureLevel;
        copy.addsNothing = addsNothing;
        copy.writesHiddenKeys = writesHiddenKeys;
        copy.loadsValues = loadsValues;
        return copy;
    }

    /** The number of commands including reads, which is also the number of replies. */
    public int size() {
        return items.size();
    }

    public int writes() {
        return writes;
    }

    public List<Item> items() {
        return items;
    }

    /** The encoded writes. */
    public ByteWriter bytes() {
        return bytes;
    }

    /**
     * Returns a reader for the command lines of the writes.
     *
     * @param redact redacts the commands of a transaction; see {@link Transaction#line}
     */
    public Lines lines(UnaryOperator<Args> redact) {
        return new Lines(redact);
    }

    /** Reads the command lines of selected writes in order. Not thread-safe. */
    public final class Lines {
        private final ByteReader in = new ByteReader(Bytes.of(bytes.array(), 0, bytes.length()));
        private final UnaryOperator<Args> redact;
        private int next;

        private Lines(UnaryOperator<Args> redact) {
            this.redact = redact;
        }

        /**
         * A write's command line. For a transaction it is a name followed by one argument per command.
         *
         * @param position the position among all items; higher than in the previous call
         * @param transaction the name to use for a transaction
         */
        public Args at(int position, String transaction) {
            Args line = new Args();
            for (; next <= position; next++) {
                if (items.get(next).query() == null) {
                    line = switch (new ItemReader().next(in)) {
                        case ItemReader.Line command -> command.args();
                        case Transaction commands -> commands.line(transaction, redact);
                    };
                }
            }
            return line;
        }
    }

    /**
     * How long an item took to apply.
     *
     * @param position the position among all items, from 0
     * @param isSample whether it represents other items that were not timed
     */
    public record ItemTime(int position, long nanos, boolean isSample) {}

    /**
     * How long a batch spent in each stage on its leader.
     *
     * @param waitNanos until its entry was proposed
     * @param commitNanos until the entry was committed and next to be applied
     * @param applyNanos until the whole entry was applied
     */
    public record Stages(long waitNanos, long commitNanos, long applyNanos) {}

    /** Receives a batch's outcome once, on any thread. Only {@code applied} may block, which holds up the group. */
    public interface Completion {
        /**
         * Called when the batch has been applied, now or by an earlier copy.
         *
         * @param replies one per item
         * @param incarnation the group's incarnation on the applying replica, to which the index refers
         * @param index the applied index at which all its writes are visible
         * @param isDuplicate whether it was a duplicate, in which case its reads may have seen later writes
         */
        void applied(Reply[] replies, long incarnation, long index, boolean isDuplicate);

        /** Called before {@code applied} if any items were timed. */
        default void timed(List<ItemTime> times) {}

        /** Called before {@code applied} if any of the batch's databases is in debt. */
        default void charged(List<TimeAccounts.Debt> debts) {}

        /** Called before {@code applied} for a traced batch that was written to the log. */
        default void staged(Stages stages) {}

        void failed(Outcome outcome, String reason);

        /** Whether another node sent the batch, and answers its clients only once its own replica has applied it. */
        default boolean isAwaitedElsewhere() {
            return false;
        }
    }

    /** The outcome of a batch that failed. */
    public enum Outcome {
        /** Definitely not applied, now or later; safe to retry. */
        NOT_APPLIED,
        /** Not applied, and a retry cannot succeed until an operator fixes the reported problem. */
        TAKES_NO_WRITES,
        /** May have been applied, or may be later. */
        UNKNOWN
    }
}
