// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.meridian.proto.CatalogPeerGrpc;
import io.meridian.proto.EnterAnswer;
import io.meridian.proto.EnterRequest;
import io.meridian.proto.ExchangeAnswer;
import io.meridian.proto.ExchangeRequest;
import io.meridian.proto.MoveProgress;
import io.meridian.proto.MoveProgressRequest;
import io.meridian.proto.ProposeAnswer;
import io.meridian.proto.ProposeRequest;
import io.meridian.proto.SwitchAnswer;
import io.meridian.proto.SwitchRequest;
import io.meridian.rpc.Broadcast;
import io.meridian.store.identity.ClusterIdentity;
import io.meridian.store.peer.PeerAddresses;
import io.meridian.store.peer.PeerChannels;
import io.meridian.store.peer.PersistentChannels;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The gRPC client for other nodes' metadata service. Every call has a deadline. */
public final class MetadataClient implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataClient.class);
    /** Each moved database adds about 70 bytes to a topology, and a few hundred to the reports for a failover. */
    private static final int ANSWER_BYTES_MAX = 64 << 20;
    /** Enough for an intercontinental TLS handshake plus the call. */
    private static final long CALL_TIMEOUT_MILLIS = 3_000;
    /** The same, plus committing an entry. */
    private static final long PROPOSAL_TIMEOUT_MILLIS = 6_000;

    private final PersistentChannels channels;
    private final ClusterIdentity identity;

    public MetadataClient(PeerChannels peers, PeerAddresses addresses) {
        this.channels = new PersistentChannels(peers, addresses, ANSWER_BYTES_MAX);
        this.identity = peers.clusterIdentity();
    }

    ClusterIdentity identity() {
        return identity;
    }

    CompletableFuture<ExchangeAnswer> exchange(String node, ExchangeRequest request) {
        return call(node, answer -> stub(node, CALL_TIMEOUT_MILLIS).exchange(request, answer));
    }

    CompletableFuture<ProposeAnswer> propose(String node, ProposeRequest request) {
        return call(node, answer -> stub(node, PROPOSAL_TIMEOUT_MILLIS).propose(request, answer));
    }

    CompletableFuture<SwitchAnswer> switchLayout(String node, SwitchRequest request) {
        return call(
                node,
                answer -> stub(node, CALL_TIMEOUT_MILLIS + request.getHoldMillis())
                        .switchLayout(request, answer));
    }

    CompletableFuture<MoveProgress> moveProgress(String node) {
        return call(
                node,
                answer -> stub(node, CALL_TIMEOUT_MILLIS).tellMove(MoveProgressRequest.getDefaultInstance(), answer));
    }

    CompletableFuture<EnterAnswer> enter(String node, EnterRequest request) {
        return call(
                node,
                answer -> stub(
                                node,
                                request.hasNode() ? CALL_TIMEOUT_MILLIS + PROPOSAL_TIMEOUT_MILLIS : CALL_TIMEOUT_MILLIS)
                        .enter(request, answer));
    }

    private CatalogPeerGrpc.CatalogPeerStub stub(String node, long millis) {
        return CatalogPeerGrpc.newStub(channels.to(node)).withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
    }

    /** Returns those of the nodes that respond but have no metadata service, as in release 8ceb6ca. Blocks. */
    public List<String> nodesWithoutService(Collection<String> nodes) {
        return fetchTopology(nodes).await().failures().entrySet().stream()
                .filter(failure -> Status.fromThrowable(failure.getValue()).getCode() == Status.Code.UNIMPLEMENTED)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /** Asks nodes for their topology. Nodes answer this even if the caller is not a member. */
    Broadcast<EnterAnswer> fetchTopology(Collection<String> nodes) {
        return Broadcast.send(nodes, node -> enter(node, EnterRequest.getDefaultInstance()));
    }

    /** Waits for a call; empty if it failed. */
    static <R> Optional<R> await(CompletableFuture<R> call) {
        return call.thenApply(Optional::of).exceptionally(_ -> Optional.empty()).join();
    }

    private static <R> CompletableFuture<R> call(String node, Consumer<StreamObserver<R>> start) {
        return Broadcast.unary(start).whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.debug("metadata call to node {} failed: {}", node, Status.fromThrowable(failure));
            }
        });
    }

    @Override
    public void close() {
        channels.close();
    }
}
