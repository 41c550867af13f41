// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Spec;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Commands that one origin hands to a group in one go: writes, encoded as they will stand in an entry, and reads that
 * ride between them without being replicated.
 *
 * <p>It is the unit of hand-over between threads and nodes, of retry and of deduplication: it is applied wholly and
 * once, however often it is sent. An origin numbers its bundles to a group from 1 and sends them in that order.
 *
 * <p>Filled by one thread, then handed over. Its commands do not change after that; its attempt and what is
 * acknowledged are set again each time it is sent.
 */
public final class Bundle {
    /** An entry holds no more bytes of commands than this, but for a single larger command, which travels alone. */
    public static final int BYTES_MAX = 256 * 1024;
    /** An entry holds no more commands than this. */
    public static final int COMMANDS_MAX = 1024;

    private static final Transaction NOTHING = new Transaction(List.of(), List.of());

    private final long origin;
    private final long sequence;
    private final ByteWriter bytes = new ByteWriter(256);
    private final List<Item> items = new ArrayList<>();
    private int writes;
    private int attempt;
    private long ackedBelow;
    private int groupLevel;
    private boolean addsNothing = true;
    private boolean timesAll;
    private boolean isTraced;
    private long epoch;
    private @Nullable String unfit;

    /**
     * @param origin who numbers it: unique over all nodes and restarts, never 0
     * @param sequence its number, from 1
     */
    public Bundle(long origin, long sequence) {
        this.origin = origin;
        this.sequence = sequence;
    }

    /**
     * A bundle that came from another node: its writes encoded already, its reads parsed. Throws CorruptBytesException
     * for writes that this version could not apply.
     *
     * @param items in order; as many of them have no query as there are encoded writes, else CorruptEntryException. The
     *     databases of writes are read from their bytes, not from here
     */
    public static Bundle received(
            long origin, long sequence, Bytes encodedWrites, int writes, List<Item> items, CommandTable commands) {
        Bundle bundle = new Bundle(origin, sequence);
        long withoutQuery = items.stream().filter(item -> item.query() == null).count();
        ReceivedWrites received = new ReceivedWrites(encodedWrites, commands);
        if (withoutQuery != writes || received.items().size() != writes) {
            throw new CorruptEntryException("a bundle of " + writes + " writes holds another number of them");
        }
        bundle.bytes.raw(encodedWrites.array(), encodedWrites.offset(), encodedWrites.length());
        Iterator<Item> written = received.items().iterator();
        for (Item item : items) {
            bundle.items.add(item.query() == null ? written.next() : item);
        }
        bundle.writes = writes;
        bundle.groupLevel = received.groupLevel();
        bundle.addsNothing = received.addsNothing();
        return bundle;
    }

    /** Stands for a bundle that came and cannot be taken: its group has to hear of it, so that none overtakes it. */
    public static Bundle unfit(long origin, long sequence, String reason) {
        Bundle bundle = new Bundle(origin, sequence);
        bundle.unfit = reason;
        return bundle;
    }

    /** The reason why nobody can take the bundle; null for one that is as it should be. */
    public @Nullable String unfit() {
        return unfit;
    }

    /** The level that a group needs to apply its writes. */
    public int groupLevel() {
        return groupLevel;
    }

    /** Whether its writes, if it has any, can only make the data smaller. */
    public boolean addsNothing() {
        return addsNothing;
    }

    /** Which sending of its origin's bundles this is, from 0: raised after a failure, for all that are sent again. */
    public int attempt() {
        return attempt;
    }

    public void attempt(int number) {
        this.attempt = number;
    }

    /** Whether its origin wants to know how long each of its items takes, rather than some. */
    public boolean timesAll() {
        return timesAll;
    }

    public void timesAll(boolean all) {
        this.timesAll = all;
    }

    /** Whether its origin wants to know its {@link Stages}. That is no part of an entry. */
    public boolean isTraced() {
        return isTraced;
    }

    public void traced(boolean whether) {
        this.isTraced = whether;
    }

    /** The group's {@link Replica#epoch} as the origin knows it: a leader of an earlier one refuses the bundle. */
    public long epoch() {
        return epoch;
    }

    public void epoch(long number) {
        this.epoch = number;
    }

    /** The lowest sequence whose replies the origin still waits for: what is below need not be remembered. */
    public long ackedBelow() {
        return ackedBelow;
    }

    public void ackedBelow(long sequence) {
        this.ackedBelow = sequence;
    }

    /** One command of a bundle, in order; a read has a query, a write has none because its bytes speak for it. */
    public record Item(int database, int number, @Nullable Query query) {}

    public long origin() {
        return origin;
    }

    public long sequence() {
        return sequence;
    }

    /** Appends a write, which has been parsed, to a numbered database of a database. */
    public void write(int database, int number, Spec spec, Args args) {
        CommandCodec.writeCommand(bytes, database, number, args);
        items.add(new Item(database, number, null));
        writes++;
        groupLevel = Math.max(groupLevel, args.groupLevel());
        addsNothing &= spec.addsNothing();
    }

    /**
     * Appends a transaction: its commands run one after the other, or none when a watched key changed.
     *
     * @param addsNothing whether its commands can only make the data smaller
     */
    public void transaction(int database, Transaction transaction, boolean addsNothing) {
        CommandCodec.writeTransaction(bytes, database, transaction);
        items.add(new Item(database, 0, null));
        writes++;
        for (Transaction.Step step : transaction.commands()) {
            if (step instanceof Transaction.Queued queued) {
                groupLevel = Math.max(groupLevel, queued.args().groupLevel());
            }
        }
        this.addsNothing &= addsNothing;
    }

    /** Appends a read that runs where the bundle is applied by its leader, at this place in the order. */
    public void read(int database, int number, Query query) {
        items.add(new Item(database, number, query));
    }

    /**
     * A copy of the bundle in which some writes do nothing. At their places stand empty transactions: so as many
     * replies come back, also from a group that has applied it as it was before.
     */
    public Bundle without(BitSet places) {
        Bundle rest = new Bundle(origin, sequence);
        ByteReader in = new ByteReader(bytes.toBytes());
        ItemReader reader = new ItemReader();
        for (int place = 0; place < items.size(); place++) {
            Item item = items.get(place);
            if (item.query() == null) {
                int start = in.at();
                var _ = reader.next(in);
                if (places.get(place)) {
                    CommandCodec.writeTransaction(rest.bytes, item.database(), NOTHING);
                } else {
                    rest.bytes.raw(in.array(), start, in.at() - start);
                }
            }
            rest.items.add(item);
        }
        rest.writes = writes;
        rest.groupLevel = groupLevel;
        rest.addsNothing = addsNothing;
        return rest;
    }

    /** How many commands, reads included: as many replies come back. */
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
     * The words of its writes, from the first on.
     *
     * @param shown for the commands of a transaction, see {@link Transaction#line}
     */
    public Lines lines(UnaryOperator<Args> shown) {
        return new Lines(shown);
    }

    /** Reads the words of some writes, one after the other. For one thread. */
    public final class Lines {
        private final ByteReader in = new ByteReader(Bytes.of(bytes.array(), 0, bytes.length()));
        private final UnaryOperator<Args> shown;
        private int next;

        private Lines(UnaryOperator<Args> shown) {
            this.shown = shown;
        }

        /**
         * The words of a write; for a transaction its name, and each of its commands as one word.
         *
         * @param place among all items; higher than in the last call
         * @param transaction the name
         */
        public Args at(int place, String transaction) {
            Args line = new Args();
            for (; next <= place; next++) {
                if (items.get(next).query() == null) {
                    line = switch (new ItemReader().next(in)) {
                        case ItemReader.Line command -> command.args();
                        case Transaction commands -> commands.line(transaction, shown);
                    };
                }
            }
            return line;
        }
    }

    /**
     * How long an item took where the bundle was applied.
     *
     * @param place among all items, from 0
     * @param isSample whether it stands for others that were not timed
     */
    public record ItemTime(int place, long nanos, boolean isSample) {}

    /**
     * How long a bundle was at its leader, one stage after the other.
     *
     * @param waitNanos until its entry was proposed
     * @param commitNanos until a majority had that, and it was its turn to be applied
     * @param applyNanos until all of the entry was applied
     */
    public record Stages(long waitNanos, long commitNanos, long applyNanos) {}

    /** Told what becomes of a bundle; called once, on any thread, and must not block. */
    public interface Completion {
        /**
         * Called when the bundle was applied, now or, as a repetition, before.
         *
         * @param replies one for each item
         * @param incarnation the group's, as the replica that applied it knows it: the index counts in that one
         * @param index the applied index that shows all its writes
         * @param isRepetition whether it had been applied before: then its reads ran later than its writes, and may
         *     have seen what came after them
         */
        void applied(Reply[] replies, long incarnation, long index, boolean isRepetition);

        /** Called before {@code applied} where some of its items were timed. */
        default void timed(List<ItemTime> times) {}

        /** Called before {@code applied} for a bundle that is traced, and was in an entry. */
        default void staged(Stages stages) {}

        void failed(Outcome outcome, String reason);

        /** Whether the bundle came from another node, whose clients are answered once its own replica shows it. */
        default boolean isForwarded() {
            return false;
        }
    }

    /** The outcome for a bundle that did not come back applied. */
    public enum Outcome {
        /** Surely not applied, and will not be: safe to send again. */
        NOT_APPLIED,
        /**
         * Not applied either, and it would not help to send it again before somebody has mended what the reason tells.
         */
        TAKES_NO_WRITES,
        /** May have been applied, or may be later. */
        UNKNOWN
    }
}
