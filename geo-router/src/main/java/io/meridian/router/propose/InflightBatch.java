// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.CommandBatch.ItemTime;
import io.meridian.engine.notify.Effects.Name;
import io.meridian.router.common.RedactedArgs;
import io.meridian.router.common.ReplySink;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.route.RoutedLayout;
import io.meridian.router.stats.SessionTraces;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A batch in a proposal buffer, with the clients that wait for its replies. */
final class InflightBatch {
    /** The shared empty set for batches without withdrawn writes, which is nearly all of them. Never modified. */
    private static final BitSet NONE = new BitSet();

    CommandBatch batch;
    final List<BatchClient> clients = new ArrayList<>();
    final List<ReplySink> sinks = new ArrayList<>();
    final List<Spec> commands = new ArrayList<>();
    final List<Args> reads = new ArrayList<>();
    // Keys that local clients are blocked on, and to which this batch may add elements.
    final List<Name> blockedKeys = new ArrayList<>(0);
    // The positions of the commands that read, as indexes into the sinks.
    final BitSet reading = new BitSet();
    // The positions of withdrawn writes, which are neither answered nor resent.
    BitSet withdrawn = NONE;
    // The traces of sampled commands; null for nearly all batches.
    @Nullable
    List<SessionTraces.OpenTrace> traces;

    private final long firstEpoch;
    final long deadlineNanos;
    // How long to wait for the answer to the latest send, even beyond the deadline.
    long answerDueNanos;
    String sentTo = "";
    // Incremented with each send and answer. An answer that carries an older ticket is ignored.
    int ticket;
    boolean inFlight;
    // Whether the leader has answered. The replies may still wait until the local replica has applied the entry.
    boolean isAnswered;
    // Whether any of its clients awaits the local replica; see BatchClient.
    boolean awaitsLocalApply;
    // Whether the region's quorum must have applied the writes before they are acknowledged.
    boolean needsQuorum;
    // The layouts of its moved databases whose fences may not be visible in the region yet; nearly always none.
    List<RoutedLayout> layouts = List.of();
    boolean maybeApplied;
    // The most recent reason that a node gave for rejecting the batch.
    String reason = "";
    // The size on the wire.
    long bytes;
    // What the last run of commands of one database holds of the buffer's budget until the batch is answered.
    private @Nullable Held held;

    private static final class Held {
        final int database;
        final @Nullable Held earlier;
        int commands;
        int weight;
        long heapBytes;

        Held(int database, @Nullable Held earlier) {
            this.database = database;
            this.earlier = earlier;
        }
    }

    InflightBatch(CommandBatch batch, long deadlineNanos, long epoch) {
        this.batch = batch;
        this.firstEpoch = epoch;
        this.deadlineNanos = deadlineNanos;
        this.answerDueNanos = deadlineNanos;
    }

    /**
     * A batch stays in the epoch in which it was routed. A later one may have to refuse its database, and lacks the
     * records of its signatures. And {@code admin replay-lost} repeats the writes that the old one has applied.
     */
    boolean mayBeSentIn(long epoch) {
        return epoch == firstEpoch;
    }

    /** Acquires the budget for one more command. */
    void acquire(BufferBudget budget, int database, long heapBytes, int weight) {
        if (held == null || held.database != database) {
            held = new Held(database, held);
        }
        Held run = held;
        run.commands++;
        run.weight += weight;
        run.heapBytes += heapBytes;
        budget.acquire(database, heapBytes, weight);
    }

    /**
     * Whether a command may join a batch for a remote leader. That holds back a whole batch while one of its databases
     * wakes, so a database that may be asleep there does not share one.
     */
    boolean mayMixWith(int database, AwakeDatabases awake) {
        if (held == null || held.database == database || (awake.contains(held.database) && awake.contains(database))) {
            return true;
        }
        // A read must be able to join the batch of its session's write.
        for (Held run = held; run != null; run = run.earlier) {
            if (run.database == database) {
                return true;
            }
        }
        return false;
    }

    void addDatabasesTo(AwakeDatabases awake) {
        for (Held run = held; run != null; run = run.earlier) {
            awake.add(run.database);
        }
    }

    /** Records a key to which this batch may add elements, if local clients are blocked on it. */
    void recordIfAwaited(BlockedClients blocked, String group, Name name) {
        if (blocked.hasWaiters(group, name)) {
            blockedKeys.add(new Name(name.database(), name.number(), name.key().copy()));
        }
    }

    void release(BufferBudget budget) {
        for (Held run = held; run != null; run = run.earlier) {
            budget.release(run.database, run.commands, run.weight, run.heapBytes);
        }
    }

    /** Reports the run times of the timed items to their clients. */
    void recordTimes(List<ItemTime> times, Reply[] replies, CommandTable table) {
        if (times.isEmpty()) {
            return;
        }
        CommandBatch.Lines lines = batch.lines(line -> RedactedArgs.line(table, line));
        for (ItemTime time : times) {
            int position = time.position();
            if (sinks.get(position).isAnswer(replies[position])) {
                Spec spec = commands.get(position);
                Supplier<Args> line = () -> isRead(position) ? lineOfRead(position) : lines.at(position, spec.name());
                clients.get(position).recordTime(spec, time.nanos(), time.isSample(), line);
            }
        }
    }

    boolean isRead(int position) {
        return batch.items().get(position).query() != null;
    }

    Args lineOfRead(int position) {
        int before = 0;
        for (int i = 0; i < position; i++) {
            before += isRead(i) ? 1 : 0;
        }
        return reads.get(before);
    }

    /** Whether the command at this position read anything, judging by its reply. An EXEC aborted by WATCH did not. */
    boolean hasRead(int position, Reply reply) {
        return reading.get(position) && (isRead(position) || reply instanceof Reply.Array);
    }

    boolean withdraw(ReplySink sink, boolean isGone) {
        int position = isAnswered ? -1 : sinks.indexOf(sink);
        boolean isUnsent = !inFlight && !maybeApplied;
        if (position >= 0 && (isUnsent || isGone)) {
            withdrawn = withdrawn.isEmpty() ? new BitSet() : withdrawn;
            withdrawn.set(position);
        }
        return position >= 0 && isUnsent;
    }

    /**
     * Whether the batch cannot take this many more bytes. The arguments of reads count too, because they are sent along
     * when the leader is another node.
     */
    boolean isFullFor(int size) {
        return batch.size() >= CommandBatch.COMMANDS_MAX.get()
                || (batch.size() > 0 && bytes + size > CommandBatch.BYTES_MAX.get());
    }
}
