// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.meridian.control.common.ControlConfig;
import io.meridian.control.operation.Outcome;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.proto.CatalogPeerGrpc;
import io.meridian.proto.EnterAnswer;
import io.meridian.proto.EnterRequest;
import io.meridian.proto.ExchangeAnswer;
import io.meridian.proto.ExchangeRequest;
import io.meridian.proto.MoveProgress;
import io.meridian.proto.MoveProgressRequest;
import io.meridian.proto.NodeRecord;
import io.meridian.proto.ProposeAnswer;
import io.meridian.proto.ProposeRequest;
import io.meridian.proto.SwitchAnswer;
import io.meridian.proto.SwitchRequest;
import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import io.meridian.store.peer.PeerGuard;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** The gRPC service for topology gossip, proposals, layout switches and join requests. */
public final class MetadataService extends CatalogPeerGrpc.CatalogPeerImplBase {
    /**
     * Limit (peers): Topology requests from other nodes that run at once | {IN_FLIGHT_MAX} | Refused, and retried
     *
     * <p>Each peer has only a few requests in flight.
     */
    private static final int IN_FLIGHT_MAX = 1_024;

    private final ControlConfig config;
    private final Audit audit;
    private final MetadataLoader loader;
    private final TopologyChanges changes;
    // Topology changes are serialized anyway.
    private final Semaphore adding = new Semaphore(1);
    private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX);

    public MetadataService(ControlConfig config, MetadataLoader loader, Audit audit) {
        this.config = config;
        this.audit = audit;
        this.loader = loader;
        this.changes = new TopologyChanges(loader);
    }

    @Override
    public void exchange(ExchangeRequest request, StreamObserver<ExchangeAnswer> answer) {
        // Off the thread for forwarded requests: a report may wait for the disk.
        respondAsync(answer, () -> {
            loader.learn(request.getTopology());
            ExchangeAnswer.Builder response = ExchangeAnswer.newBuilder();
            loader.freezeLogs(request);
            if (request.getWantsReports()) {
                response.addAllReports(loader.reports(request.getWantsTerms()));
                response.addAllRestoredGroups(loader.waitingGroups().missingFrom(loader.topology()));
            }
            if (request.hasCapacity()) {
                response.setLoad(loader.load(request.getCapacity()));
            }
            loader.moveTarget(request.getMoveTarget(), loader.self()).ifPresent(response::setMoveTarget);
            // After the reports: if they show this node as the leader, its log had every committed version by then.
            if (request.getWantsNewest()) {
                loader.learnFromLog();
            }
            // Before the topology, which then has whatever this node no longer lists.
            response.setIsReturning(loader.isReturning())
                    .putAllRoundTripMicros(loader.ownRoundTripMicros())
                    .addAllForgottenGroups(loader.known().forgottenGroups());
            Topology own = loader.topology();
            if (own.version() > request.getTopology().getVersion()) {
                response.setTopology(own.record());
            }
            return response.build();
        });
    }

    @Override
    public void propose(ProposeRequest request, StreamObserver<ProposeAnswer> answer) {
        respondAsync(answer, () -> {
            // Parsed first: every node must be able to read what goes into the log.
            var _ = loader.proposeLocally(new Topology(request.getTopology()).record())
                    .join();
            return ProposeAnswer.newBuilder()
                    .setTopology(loader.topology().record())
                    .build();
        });
    }

    @Override
    public void enter(EnterRequest request, StreamObserver<EnterAnswer> answer) {
        String caller = PeerGuard.caller().orElse("");
        respondAsync(answer, () -> {
            EnterAnswer.Builder response = EnterAnswer.newBuilder();
            if (loader.isFixed()) {
                response.setRefusal(request.hasNode() ? add(request.getNode(), caller) : "");
                response.setTopology(loader.topology().record());
            }
            return response.build();
        });
    }

    @Override
    public void switchLayout(SwitchRequest request, StreamObserver<SwitchAnswer> answer) {
        respondAsync(answer, () -> {
            loader.moves().switchLocally(request);
            return SwitchAnswer.getDefaultInstance();
        });
    }

    @Override
    public void tellMove(MoveProgressRequest request, StreamObserver<MoveProgress> answer) {
        respondAsync(answer, loader.moves()::localProgress);
    }

    /** Handles a join request; returns the reason if it is refused, or an empty string. */
    private String add(NodeRecord joining, String caller) {
        if (!config.join().accepts()) {
            return "node " + config.node() + " accepts no join requests: it lacks 'join.accept: true'";
        }
        if (!joining.getName().equals(caller)) {
            return "a node may only request to add itself";
        }
        if (config.isTlsOnlyPeerAuth()) {
            // The CA may also sign certificates for parties that are not nodes.
            return "a cluster with TLS accepts join requests only if it has a 'peer-secret'";
        }
        NodeAddress node = new NodeAddress(
                new NodeId(joining.getName()), new RegionId(joining.getRegion()), HostPort.parse(joining.getPeer()));
        if (!adding.tryAcquire()) {
            return "another node is being added";
        }
        try {
            boolean wasMember = loader.topology().findNode(node.id()).isPresent();
            Outcome outcome = changes.make(
                    new TopologyChanges.ChangeRequest(ChangeKind.JOIN.of(node.id()), "", false, false), (edit, _) -> {
                        // A join request never replaces an existing member.
                        if (edit.now().findNode(node.id()).isEmpty()) {
                            edit.addNode(node);
                            // The node may disappear before it catches up, and no operator is watching the change.
                            edit.awaitNoNodes();
                        }
                    });
            // Refusals are not audited: a joining node retries twice a second.
            if (!wasMember && outcome.state() != Outcome.State.REFUSED) {
                boolean isMember = loader.topology().findNode(node.id()).isPresent();
                audit.record(new AuditEvent(
                        AuditEvent.Kind.ORDER,
                        caller,
                        "",
                        joining.getPeer(),
                        "join region=" + node.region(),
                        isMember ? AuditEvent.Result.DONE : AuditEvent.Result.UNKNOWN,
                        ""));
            }
            return outcome.state() == Outcome.State.REFUSED ? outcome.message() : "";
        } finally {
            adding.release();
        }
    }

    private <A> void respondAsync(StreamObserver<A> answer, Supplier<A> work) {
        if (!inFlight.tryAcquire()) {
            answer.onError(Status.RESOURCE_EXHAUSTED.asRuntimeException());
            return;
        }
        Thread.ofVirtual().name("metadata-answer").start(() -> {
            try {
                answer.onNext(work.get());
                answer.onCompleted();
            } catch (RuntimeException failed) {
                answer.onError(
                        Status.INTERNAL.withDescription(failed.toString()).asRuntimeException());
            } finally {
                inFlight.release();
            }
        });
    }
}
