// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.Caller;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Provenance;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.entry.Visibility;
import io.meridian.engine.placement.Layout;
import io.meridian.proto.FeedRequest;
import io.meridian.proto.FeedUpdate;
import io.meridian.proto.NodeRequest;
import io.meridian.router.local.BlockedClients;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The router's interface to other nodes. Safe for any thread; completions may run on any thread. */
public interface Peers {
    /**
     * Sends a batch to the group's leader. It fails as UNKNOWN if it was sent and no answer arrived.
     *
     * @param reads the args of the batch's piggybacked reads, in order
     */
    void submit(String node, String group, CommandBatch batch, List<Args> reads, ForwardCompletion completion);

    /**
     * Cancels a submitted batch that has not left this node, for example because the connection is still being made. It
     * is then neither sent nor completed. Later batches are still sent, so the caller must not resend this one after
     * them.
     *
     * @return false if the batch may have left
     */
    default boolean cancelUnsent(String node, String group, CommandBatch batch) {
        return false;
    }

    /** Signals that a node has become a leader, so that the next request skips any reconnect backoff. */
    default void becameLeader(String node) {}

    /** Runs a read on another node's replica: the leader or the upstream. */
    void read(String node, ForwardedRead read, Replica.ReadCompletion completion);

    /**
     * Asks whether another node has applied an entry.
     *
     * @param onApplied called once it has
     * @param onUnknown called instead on a timeout or failure, possibly before this returns
     */
    void whenApplied(String node, AwaitedEntry entry, Runnable onApplied, Runnable onUnknown);

    /**
     * Asks an upstream in this region for a {@linkplain Visibility#readIndex read index} at the level {@code region}.
     *
     * @param completion receives null after a failure
     */
    default void regionIndex(
            String node, String group, long epoch, Consumer<Visibility.@Nullable ReadIndex> completion) {
        completion.accept(null);
    }

    /**
     * Queues a blocked client at the group's leader, see {@link BlockedClients#block}.
     *
     * @return an action that releases the wake-up or cancels the wait
     */
    Runnable awaitWakeup(String node, WakeupRequest request, BlockedClients.Completion completion);

    /**
     * Opens a replica feed from a node that has a replica.
     *
     * @param feed receives the feed and its end, one call at a time, and never from within a call made by this node
     * @return the stream for requests
     */
    FeedStream<FeedRequest> openFeed(String node, FeedStream<FeedUpdate> feed);

    /** See {@code NodeCalls.call}. */
    default CompletableFuture<Reply> call(String node, NodeRequest request) {
        return CompletableFuture.failedFuture(new IOException("no connection to " + node));
    }

    /**
     * An entry that another node is asked about.
     *
     * @param position its incarnation is 0 if unknown. A replica of another incarnation or epoch has not applied it
     * @param isOnDisk whether the entry must also be synced to that node's disk
     * @param recordsOf the database for which {@link Replica#hasRecords} must hold too, if any
     * @param visibleIn a region for which {@link Visibility#whenVisibleIn} must succeed too; empty for none
     */
    record AwaitedEntry(Layout.Fence position, boolean isOnDisk, OptionalInt recordsOf, String visibleIn) {
        public AwaitedEntry(Layout.Fence position, boolean isOnDisk, OptionalInt recordsOf) {
            this(position, isOnDisk, recordsOf, "");
        }

        public AwaitedEntry(Layout.Fence position, boolean isOnDisk) {
            this(position, isOnDisk, OptionalInt.empty());
        }
    }

    /**
     * A blocked client of this node.
     *
     * @param args the command as the client sent it; must not be modified
     * @param waitedMillis how long the client has already waited
     * @param isFirst whether its command has not been attempted yet
     */
    record WakeupRequest(String group, int database, int number, Args args, long waitedMillis, boolean isFirst) {}

    /**
     * A read for another node.
     *
     * @param epoch the group's epoch as this node knows it; a replica in an earlier epoch rejects the read
     * @param linearizable whether a read index is always needed, rather than only if the minimum index is not
     *     applied
     * @param minIndex the index that must be applied for the read to run without a read index
     * @param incarnation the incarnation of that index, see {@link GroupView#minIndexOf}
     * @param args must not be modified
     * @param tokenGeneration see {@link Provenance#tokenGeneration}
     * @param caller the user that the group's leader checks; null for none
     */
    record ForwardedRead(
            String group,
            long epoch,
            int database,
            int number,
            boolean linearizable,
            long minIndex,
            long incarnation,
            Args args,
            UpstreamOptions options,
            long tokenGeneration,
            @Nullable Caller caller) {
        /** Creates a read that does not wait for an index first, and depends on no token. */
        public ForwardedRead(
                String group,
                long epoch,
                int database,
                int number,
                boolean linearizable,
                long minIndex,
                long incarnation,
                Args args) {
            this(
                    group,
                    epoch,
                    database,
                    number,
                    linearizable,
                    minIndex,
                    incarnation,
                    args,
                    UpstreamOptions.NONE,
                    Provenance.NONE,
                    null);
        }

        /** Creates a linearizable read that belongs to no session. */
        public static ForwardedRead newest(String group, long epoch, int database, Args args) {
            return new ForwardedRead(group, epoch, database, 0, true, 0, 0, args);
        }
    }

    /**
     * How an upstream handles a read.
     *
     * @param index the read first waits for this index, and proceeds anyway after the timeout
     * @param isEventual whether a just-expired key may be reported as missing
     */
    record UpstreamOptions(long index, long timeoutMillis, boolean isEventual) {
        public static final UpstreamOptions NONE = new UpstreamOptions(0, 0, false);
    }

    /** A batch's completion that can also receive a leader hint. */
    interface ForwardCompletion extends CommandBatch.Completion {
        /** Called before {@code failed} if the other node knows a leader. */
        void leaderHint(String node);

        /** Called before {@code applied} if the sender's region {@linkplain Visibility#hasQuorum has a quorum}. */
        default void needsQuorum() {}

        /** Whether the sender answers without waiting for its own replica, unless it {@link #needsQuorum}. */
        default boolean skipsLocalApply() {
            return false;
        }

        /** The sender's region. */
        default String region() {
            return "";
        }
    }
}
