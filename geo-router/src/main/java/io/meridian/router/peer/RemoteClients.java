// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.peer;

import com.google.protobuf.ByteString;
import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.engine.entry.CommandCodec;
import io.meridian.engine.entry.ReplyCodec;
import io.meridian.proto.ClientsRequest;
import io.meridian.proto.Invalidation;
import io.meridian.proto.NodeRequest;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.Environment;
import io.meridian.rpc.Broadcast;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Reaches the clients that are connected to other nodes. Safe for any thread. */
public final class RemoteClients {
    /** A node that has not answered by then counts as unreachable. */
    private static final long TIMEOUT_MILLIS = 2_000;

    /**
     * Limit (pubsub): {@code CLIENT LIST}, {@code KILL} and {@code UNBLOCK} waiting for other nodes | {RUNNING_MAX} per
     * database and node, {TIMEOUT_MILLIS} each | Further ones queue; a node that does not answer is left out
     *
     * <p>At most one command per connection queues.
     */
    static final int RUNNING_MAX = 16;

    /**
     * Limit (pubsub): Invalidations queued for other nodes ({@code REDIRECT}) | {INVALIDATION_BYTES_MAX} per database |
     * The tracking client is disconnected
     */
    static final long INVALIDATION_BYTES_MAX = 16L << 20;

    /** The estimated heap overhead of a request. */
    private static final int REQUEST_BYTES = 256;

    private final Environment environment;
    private final NodeBudget budget;
    private final NodeCalls calls;
    private final Supplier<List<String>> otherNodes;
    private final Map<Integer, Limits> byDatabase = new ConcurrentHashMap<>();

    public RemoteClients(
            NodeCalls calls, Supplier<List<String>> otherNodes, Environment environment, NodeBudget budget) {
        this.budget = budget;
        this.calls = calls;
        this.otherNodes = otherNodes;
        this.environment = environment;
    }

    /**
     * Runs a command on all other nodes, against their clients of a database.
     *
     * @param line valid only until this returns
     * @param isFinal whether a reply makes further replies unnecessary
     * @return the replies by node, excluding unreachable nodes; never fails
     */
    public CompletableFuture<Map<String, Reply>> ask(int database, Args line, Predicate<Reply> isFinal) {
        List<String> nodes = otherNodes.get();
        if (nodes.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        ByteWriter out = new ByteWriter(CommandCodec.sizeOf(line));
        CommandCodec.writeArgs(out, line);
        NodeRequest request = NodeRequest.newBuilder()
                .setClients(ClientsRequest.newBuilder().setDatabase(database).setArgs(bytesOf(out)))
                .build();
        Limits limits = limitsOf(database);
        CompletableFuture<Map<String, Reply>> result = new CompletableFuture<>();
        limits.start(() -> {
            // Asynchronous, so that a queue of commands that fail immediately does not recurse.
            var _ = result.thenRunAsync(limits::finished, environment::runInBackground);
            var _ = Broadcast.send(nodes, node -> environment.orTimeout(calls.call(node, request), TIMEOUT_MILLIS))
                    .until(isFinal)
                    .thenAccept(gathered -> result.complete(new HashMap<>(gathered.replies())));
        });
        return result;
    }

    /**
     * Sends an invalidation to a client of another node.
     *
     * @return whether that client is still connected; fails if the invalidation may have been lost
     */
    public CompletableFuture<Boolean> invalidate(String node, int database, long client, Reply keys) {
        ByteWriter out = new ByteWriter(64);
        ReplyCodec.write(out, keys);
        SharedBudget unacknowledged = limitsOf(database).invalidationBytes;
        long bytes = (long) REQUEST_BYTES + out.length();
        Invalidation.Builder invalidation = Invalidation.newBuilder()
                .setDatabase(database)
                .setClient(client)
                .setKeys(bytesOf(out));
        CompletableFuture<Reply> sent = !unacknowledged.acquire(database, bytes)
                ? CompletableFuture.failedFuture(new IllegalStateException("too many invalidations are in flight"))
                : calls.call(
                        node,
                        NodeRequest.newBuilder().setInvalidation(invalidation).build());
        return sent.whenComplete((_, _) -> unacknowledged.release(database, bytes))
                .thenApply(Reply.ONE::equals);
    }

    private static ByteString bytesOf(ByteWriter out) {
        return ByteString.copyFrom(out.array(), 0, out.length());
    }

    /** Forgets a database that was removed. Its requests in flight keep their own limits. */
    public void forget(int database) {
        byDatabase.remove(database);
    }

    private Limits limitsOf(int database) {
        return byDatabase.computeIfAbsent(database, _ -> new Limits(budget));
    }

    /** One database's requests in flight, limited so that it cannot starve the others. */
    private static final class Limits {
        final SharedBudget invalidationBytes;
        // Both guarded by the monitor.
        private final Queue<Runnable> queued = new ArrayDeque<>();
        private int running;

        Limits(NodeBudget budget) {
            this.invalidationBytes = new SharedBudget(budget, Use.MESSAGES, INVALIDATION_BYTES_MAX);
        }

        void start(Runnable command) {
            synchronized (this) {
                if (running == RUNNING_MAX) {
                    queued.add(command);
                    return;
                }
                running++;
            }
            command.run();
        }

        void finished() {
            Runnable next;
            synchronized (this) {
                next = queued.poll();
                if (next == null) {
                    running--;
                    return;
                }
            }
            next.run();
        }
    }
}
