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
import org.jspecify.annotations.Nullable;

/**
 * Holds a session's write back while its database wakes. In a batch it would delay the writes of the loop's other
 * clients. The leader is told at once, so that all replicas wake the database together. Confined to the event loop.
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
        own.sleepers()
                .whenAwake(
                        database,
                        failed -> parts.client().loop().run(() -> {
                            isWaiting = false;
                            hasWaited = true;
                            // Another leader may have the memory that this node lacks.
                            failure = failed != null && failed.kind() == FailureKind.OOM && !own.isLeader()
                                    ? null
                                    : failed;
                            parts.client().backpressure().releaseIfAllAnswered();
                        }));
    }
}
