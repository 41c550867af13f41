// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command.Query;
import io.meridian.engine.entry.Replica.ReadCompletion;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.store.common.ReplicaCounters;
import io.meridian.store.common.StoreContext;
import io.meridian.store.membership.Members;
import io.meridian.store.raft.Freshness;
import io.meridian.store.read.LinearizableRead;
import io.meridian.store.read.NewestState;
import io.meridian.store.read.ReadIndexes;
import io.meridian.store.state.AppliedState;
import io.meridian.store.time.GroupClock;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a replica's state may be read, and runs the reads. Thread-safe.
 *
 * <p>A replica serves once it has caught up with a leader. During an outage it may be readable before that; see
 * {@link OfflineReads}.
 */
final class ReplicaReads {
    private final StoreContext context;
    private final String group;
    private final AppliedState state;
    private final Freshness freshness;
    private final GroupClock clock;
    private final Members members;
    private final OfflineReads offline;
    private final ReadIndexes readIndexes;
    private final NewestState newest;
    private final Consumer<NumberedView> countLookups;
    private volatile boolean isClosed;

    ReplicaReads(
            StoreContext context,
            String group,
            AppliedState state,
            Freshness freshness,
            GroupClock clock,
            Members members,
            OfflineReads offline,
            ReadIndexes readIndexes,
            NewestState newest,
            ReplicaCounters counters) {
        this.context = context;
        this.group = group;
        this.state = state;
        this.freshness = freshness;
        this.clock = clock;
        this.members = members;
        this.offline = offline;
        this.readIndexes = readIndexes;
        this.newest = newest;
        this.countLookups = counters::countLookups;
    }

    boolean isServing() {
        return freshness.isKnown() && clock.isSet() && hasUsableState();
    }

    boolean isReadable() {
        return isServing() || (offline.isActive() && hasUsableState());
    }

    private boolean hasUsableState() {
        return state.failure() == null && !state.isLoading() && !isClosed && !members.isDisputed();
    }

    /** The error reply of a replica that has stopped. */
    Optional<Reply.Failure> failure() {
        return state.failure() == null ? Optional.empty() : Optional.of(state.stopped());
    }

    Reply read(int database, int number, Query query) {
        return isReadable() ? state.answer(database, number, query, countLookups) : notServing();
    }

    @Nullable
    Reply tryRead(int database, int number, Query query) {
        return isReadable() ? state.tryAnswer(database, number, query, countLookups) : notServing();
    }

    private Reply notServing() {
        return failure()
                .orElseGet(() -> FailureKind.LOADING.failure(
                        "the replica of group " + group + " on this node has not caught up yet"));
    }

    void readLinearizable(int database, int number, Query query, Executor reader, ReadCompletion completion) {
        long deadline = context.clock().nanos() + context.tuning().readDeadlineMillis() * 1_000_000;
        var read = new LinearizableRead(newest, database, number, query, reader, completion, deadline, context.clock());
        readIndexes.add(read, query.isShort() ? reader : Runnable::run); // the threads for long reads may be busy
    }

    /** Makes the state unreadable for good. */
    void close() {
        isClosed = true;
    }
}
