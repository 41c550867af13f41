// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.session;

import io.meridian.engine.CommandException;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.KeyNeeds;
import io.meridian.engine.entry.Replica;
import io.meridian.proto.NodeRequest;
import io.meridian.proto.WakeRequest;
import io.meridian.router.peer.NodeCalls;
import io.meridian.router.route.GroupRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Holds a session's write back while its database wakes. In a batch it would delay the writes of the loop's other
 * clients. The leader is told at once, so that all replicas wake the database together. A command that
 * counts keys is held until those that expired during sleep are removed. Confined to the event loop.
 */
public final class WakeWait {
    private final SessionParts parts;
    private final Transactions transactions;
    private final NodeCalls calls;
    private boolean isWaiting;
    // Set from the end of a wake until the command is offered again.
    private boolean hasWaited;
    private Reply.@Nullable Failure failure;

    public WakeWait(SessionParts parts, Transactions transactions, NodeCalls calls) {
        this.parts = parts;
        this.transactions = transactions;
        this.calls = calls;
    }

    /** Whether the command must be offered again, once the session is resumed; throws if its database cannot wake. */
    public boolean mustWait(Command command) {
        if (isWaiting) {
            return true;
        }
        if (hasWaited) {
            hasWaited = false;
            if (failure != null) {
                throw new CommandException(failure);
            }
            return false;
        }
        boolean isWrite = command instanceof Command.Write;
        if (!isWrite && countsKeys(command) && waitsForExpiry()) {
            return true;
        }
        if (!isWrite && !(Transactions.isExec(command) && transactions.hasWrites())) {
            return false;
        }
        Replica own = parts.routing().current().localReplica();
        int database = parts.client().clientState().databaseId();
        if (own == null || !own.sleepers().isAsleep(database)) {
            return false;
        }
        isWaiting = isWrite
                ? KeyNeeds.needsKeys(command.spec())
                : transactions.hasAny((queued, _) -> KeyNeeds.needsKeys(queued.spec()));
        if (isWaiting) {
            wake(own, database);
        }
        return isWaiting;
    }

    private boolean countsKeys(Command command) {
        return Transactions.isExec(command)
                ? transactions.hasAny((queued, _) -> KeyNeeds.countsKeys(queued.spec()))
                : KeyNeeds.countsKeys(command.spec());
    }

    /** Starts to wait if a local replica may count keys that expired while the database was asleep. */
    private boolean waitsForExpiry() {
        int database = parts.client().clientState().databaseId();
        List<CompletableFuture<Boolean>> removals = new ArrayList<>(0);
        for (GroupRoute route : parts.routing().newest().routes()) {
            Replica own = route.localReplica();
            if (own != null && own.sleepers().mayCountExpired(database)) {
                CompletableFuture<Boolean> removed = new CompletableFuture<>();
                own.sleepers().whenExpiredAreRemoved(database, () -> removed.complete(true));
                removals.add(removed);
            }
        }
        isWaiting = !removals.stream().allMatch(CompletableFuture::isDone);
        if (isWaiting) {
            var _ = CompletableFuture.allOf(removals.toArray(CompletableFuture<?>[]::new))
                    .thenRun(() -> resume(null));
        }
        return isWaiting;
    }

    /** Has the command offered again, or refused with an error. Any thread. */
    private void resume(Reply.@Nullable Failure refusal) {
        parts.client().loop().run(() -> {
            isWaiting = false;
            hasWaited = true;
            failure = refusal;
            parts.client().backpressure().releaseIfAllAnswered();
        });
    }

    private void wake(Replica own, int database) {
        if (own.isLeader()) {
            own.sleepers().announceWrite(database);
        } else {
            WakeRequest request = WakeRequest.newBuilder()
                    .setGroup(own.group())
                    .setDatabase(database)
                    .build();
            // If it is lost, the leader wakes the database when the write arrives.
            own.leader().ifPresent(leader -> {
                var _ = calls.call(
                        leader, NodeRequest.newBuilder().setWake(request).build());
            });
        }
        own.sleepers().whenAwake(database, failed -> {
            // Another leader may have the memory that this node lacks.
            resume(failed != null && failed.kind() == FailureKind.OOM && !own.isLeader() ? null : failed);
        });
    }
}
