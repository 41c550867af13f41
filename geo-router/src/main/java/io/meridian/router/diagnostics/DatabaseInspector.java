// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.diagnostics;

import com.google.protobuf.InvalidProtocolBufferException;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.meridian.proto.InspectReply;
import io.meridian.proto.InspectRequest;
import io.meridian.proto.NodeRequest;
import io.meridian.router.common.NodeContext;
import io.meridian.router.peer.NodeCalls;
import io.meridian.rpc.Broadcast;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Asks all nodes, including this one, about one database. The caller must have checked permissions. Safe for any
 * thread, but the methods block.
 */
public final class DatabaseInspector {
    /** The limit on the monitors and samples of one owner's databases. */
    public static final int TAPS_PER_OWNER_MAX = TapLeases.TAPS_PER_OWNER_MAX;

    /** Limit (diagnostics): Console: waiting for a node | {TIMEOUT_MILLIS} | It is listed in {@code missing_nodes} */
    static final long TIMEOUT_MILLIS = 2_000;

    /**
     * Limit (diagnostics): Console: a monitor or sample that its node no longer polls | {LEASE_MILLIS} | It is closed
     */
    static final int LEASE_MILLIS = 5_000;

    private final NodeContext context;
    private final NodeInspector local;
    private final NodeCalls calls;

    /**
     * What the nodes said, sorted by their names.
     *
     * @param missingNodes those that did not answer in time, or could not take part
     */
    public record Answers(Map<String, InspectReply> byNode, List<String> missingNodes) {
        public long total() {
            return byNode.values().stream().mapToLong(InspectReply::getTotal).sum();
        }
    }

    public DatabaseInspector(NodeContext context, NodeInspector local, NodeCalls calls) {
        this.context = context;
        this.local = local;
        this.calls = calls;
    }

    /** This node's part. */
    public NodeInspector local() {
        return local;
    }

    /** Each node's newest slow commands. */
    public Answers slowLog(int database, boolean isManaged, int limit) {
        return askAll(about(database)
                .setSlowLog(InspectRequest.SlowLog.newBuilder().setLimit(limit).setManaged(isManaged)));
    }

    public Answers resetSlowLog(int database) {
        return askAll(about(database).setResetSlowLog(InspectRequest.ResetSlowLog.getDefaultInstance()));
    }

    /** Each node's oldest clients that match a text; all match an empty one. */
    public Answers clients(int database, String search, int limit) {
        return askAll(about(database)
                .setClients(InspectRequest.Clients.newBuilder().setLimit(limit).setSearch(search)));
    }

    /** Disconnects a client. Its node answers with a total of 1, and the other nodes are then not waited for. */
    public Answers kill(int database, long client) {
        return askUntil(about(database).setKill(client), reply -> reply.getTotal() > 0);
    }

    /** Counts commands by key on all nodes for some time. Empty if this node has too many open taps. */
    public Optional<Answers> sampleKeys(int database, String owner, Duration time) throws InterruptedException {
        long tap = context.environment().uniqueId();
        InspectRequest open = about(database)
                .setSample(lease(tap, owner, Math.toIntExact(time.toMillis()) + LEASE_MILLIS))
                .build();
        if (local.answer(open).join().getNoTap()) {
            return Optional.empty();
        }
        // A node that does not open its tap is reported as missing when the tap is closed.
        var _ = Broadcast.send(context.otherNodes(), node -> ask(node, open));
        context.environment().clock().sleep(time.toMillis()); // the sampling period
        return Optional.of(askAll(about(database).setClose(tap)));
    }

    /** Starts to collect the commands of all nodes. Empty if this node has too many open taps. */
    public Optional<MergedMonitor> monitor(int database, String owner) {
        InspectRequest poll = about(database)
                .setMonitor(lease(context.environment().uniqueId(), owner, LEASE_MILLIS))
                .build();
        return local.answer(poll).join().getNoTap()
                ? Optional.empty()
                : Optional.of(new MergedMonitor(this, context.environment(), poll));
    }

    static InspectRequest.Builder about(int database) {
        return InspectRequest.newBuilder().setDatabase(database);
    }

    private static InspectRequest.Lease.Builder lease(long tap, String owner, int millis) {
        return InspectRequest.Lease.newBuilder().setTap(tap).setOwner(owner).setMillis(millis);
    }

    private Answers askAll(InspectRequest.Builder request) {
        return askUntil(request, _ -> false);
    }

    private Answers askUntil(InspectRequest.Builder builder, Predicate<InspectReply> isFinal) {
        InspectRequest request = builder.build();
        List<String> nodes = nodes();
        Map<String, InspectReply> replies = new TreeMap<>(Broadcast.send(nodes, node -> ask(node, request))
                .until(isFinal)
                .join()
                .replies());
        replies.values().removeIf(InspectReply::getNoTap);
        return new Answers(
                replies,
                nodes.stream().filter(node -> !replies.containsKey(node)).toList());
    }

    /** All nodes, sorted. */
    List<String> nodes() {
        return Stream.concat(Stream.of(context.self()), context.otherNodes().stream())
                .sorted()
                .toList();
    }

    /** Does not block. The call ends within the timeout. */
    CompletableFuture<InspectReply> ask(String node, InspectRequest request) {
        if (node.equals(context.self())) {
            return local.answer(request);
        }
        NodeRequest remote = NodeRequest.newBuilder().setDiagnostics(request).build();
        // Parsed on another thread, because the one that receives it also receives the replies to forwarded writes.
        return context.environment()
                .orTimeout(calls.call(node, remote), TIMEOUT_MILLIS)
                .thenApplyAsync(DatabaseInspector::parse, context.environment()::runInBackground);
    }

    private static InspectReply parse(Reply reply) {
        if (!(reply instanceof Reply.Bulk encoded)) {
            throw new CorruptBytesException("not a reply to a diagnostics request");
        }
        try {
            return InspectReply.parseFrom(encoded.bytes().toArray());
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalStateException("a malformed reply to a diagnostics request", malformed);
        }
    }
}
