// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.grpc.stub.StreamObserver;
import io.meridian.control.common.SharedRun;
import io.meridian.metadata.Topology;
import io.meridian.proto.AuditLines;
import io.meridian.proto.AuditRequest;
import io.meridian.proto.Diagnostics;
import io.meridian.proto.DiagnosticsRequest;
import io.meridian.proto.DoctorPeerGrpc;
import io.meridian.proto.DoctorPeerGrpc.DoctorPeerStub;
import io.meridian.rpc.Broadcast;
import io.meridian.store.Store;
import io.meridian.store.StoreHealth;
import io.meridian.store.peer.PersistentChannels;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Asks all nodes for their state on behalf of callers that poll. It needs no leader, and keeps its connections open
 * from their first use. Thread-safe; its methods block.
 */
public final class ClusterPoller implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    /** Allows for an intercontinental TLS handshake as well. */
    private static final Duration CONNECTING_TIMEOUT = Duration.ofSeconds(2);
    /** After this long without a request, the connections may have closed. */
    private static final Duration IDLE = Duration.ofMinutes(1);

    /** Room for the most audit lines of the greatest length. */
    private static final int ANSWER_BYTES_MAX = 4 << 20;

    private final NodeClock clock;
    private final Doctor doctor;
    private final Supplier<Topology> topology;
    private final PersistentChannels channels;
    private final SharedRun<ClusterDiagnostics> status = new SharedRun<>(this::askForStatus);
    private final SharedRun<ClusterDiagnostics> examination;
    private volatile long usedNanos;

    public ClusterPoller(Doctor doctor, Store store, Supplier<Topology> topology) {
        this.clock = store.clock();
        this.usedNanos = clock.nanos() - IDLE.toNanos();
        StoreHealth vitals = new StoreHealth(store);
        this.doctor = doctor;
        this.topology = topology;
        this.channels = new PersistentChannels(vitals.channels(), ANSWER_BYTES_MAX);
        this.examination = new SharedRun<>(() -> doctor.askAll(vitals, topology.get(), true));
    }

    /** The name of the node that asks. */
    public String self() {
        return doctor.self();
    }

    /** The state of all replicas. It runs no check, and concurrent callers share one round of requests. */
    public ClusterDiagnostics status() {
        return status.get();
    }

    /** The same after each node has run its checks, which takes seconds. Concurrent callers share one run. */
    public ClusterDiagnostics examine() {
        return examination.get();
    }

    /** The latest lines of each node's audit log. */
    public NodeAnswers<AuditLines> audit(AuditRequest request) {
        return askAll(
                topology.get(),
                () -> CompletableFuture.completedFuture(doctor.audit().read(request)),
                (stub, reply) -> stub.readAudit(request, reply));
    }

    private ClusterDiagnostics askForStatus() {
        Topology now = topology.get();
        DiagnosticsRequest request = DiagnosticsRequest.getDefaultInstance();
        NodeAnswers<Diagnostics> answers =
                askAll(now, () -> doctor.diagnoseLocally(request), (stub, reply) -> stub.examine(request, reply));
        return new ClusterDiagnostics(now, answers.replies(), answers.unresponsive());
    }

    private <R> NodeAnswers<R> askAll(
            Topology now, Supplier<CompletableFuture<R>> local, BiConsumer<DoctorPeerStub, StreamObserver<R>> remote) {
        Duration timeout = clock.nanos() - usedNanos >= IDLE.toNanos() ? CONNECTING_TIMEOUT : TIMEOUT;
        Broadcast<R> sent = Broadcast.send(
                now.nodes().stream().map(node -> node.id().name()).toList(),
                node -> node.equals(self())
                        ? local.get()
                        : Broadcast.unary(reply -> remote.accept(
                                DoctorPeerGrpc.newStub(channels.to(node)).withDeadlineAfter(timeout), reply)));
        NodeAnswers<R> answers = NodeAnswers.await(sent, timeout);
        usedNanos = clock.nanos();
        return answers;
    }

    @Override
    public void close() {
        channels.close();
    }
}
