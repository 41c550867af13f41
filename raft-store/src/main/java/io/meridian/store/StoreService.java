// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.meridian.proto.DigestAnswer;
import io.meridian.proto.DigestRequest;
import io.meridian.proto.FreshnessAnswer;
import io.meridian.proto.FreshnessQuestion;
import io.meridian.proto.Hello;
import io.meridian.proto.JoinRequest;
import io.meridian.proto.JoinResponse;
import io.meridian.proto.ReplaceAnswer;
import io.meridian.proto.ReplaceRequest;
import io.meridian.proto.SegmentChunk;
import io.meridian.proto.SegmentRequest;
import io.meridian.proto.SegmentStatus;
import io.meridian.proto.SegmentStatusRequest;
import io.meridian.proto.SleepFileChunk;
import io.meridian.proto.SleepFileRequest;
import io.meridian.proto.SnapshotChunk;
import io.meridian.proto.SnapshotRequest;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.proto.ValueAnswer;
import io.meridian.proto.ValueRequest;
import io.meridian.store.disk.PeerDisks;
import io.meridian.store.eviction.PeerMemory;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.membership.JoinClient;
import io.meridian.store.peer.PeerGuard;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.segment.repair.SegmentServer;
import io.meridian.store.time.WallClocks;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Serves the requests of other nodes' stores: staleness probes, join requests, replacements, digests and files. */
final class StoreService extends StorePeerGrpc.StorePeerImplBase {

    private final PeerIdentity self;
    private final NodeClock clock;
    private final WallClocks wallClocks;
    private final PeerDisks peerDisks;
    private final PeerMemory peerMemory;
    private final Map<String, Replica> replicas;
    private final Map<String, ReplicaFolder> folders;
    private final Predicate<String> hasFiles;
    private final SegmentServer segments;
    // The newest probe stream from each node.
    private final Map<String, ProbeStream> probeStreams = new ConcurrentHashMap<>();

    /**
     * @param wallClocks receives other nodes' clock readings
     * @param peerDisks receives other nodes' disk state
     * @param replicas a live map of the node's started replicas, by group
     * @param folders a live map of the folders of started and starting replicas, by group
     * @param hasFiles whether the node has a directory for a group
     */
    StoreService(
            PeerIdentity self,
            NodeClock clock,
            WallClocks wallClocks,
            PeerDisks peerDisks,
            PeerMemory peerMemory,
            Map<String, Replica> replicas,
            Map<String, ReplicaFolder> folders,
            Predicate<String> hasFiles,
            SegmentServer segments) {
        this.segments = segments;
        this.hasFiles = hasFiles;
        this.self = self;
        this.clock = clock;
        this.wallClocks = wallClocks;
        this.peerDisks = peerDisks;
        this.peerMemory = peerMemory;
        this.replicas = replicas;
        this.folders = folders;
    }

    @Override
    public StreamObserver<FreshnessQuestion> freshness(StreamObserver<FreshnessAnswer> answers) {
        return new ProbeStream(answers);
    }

    @Override
    public void introduce(JoinRequest joinRequest, StreamObserver<JoinResponse> answer) {
        Optional<String> problem = problemWith(joinRequest.hasHello(), joinRequest.getHello(), PeerGuard.caller());
        ReplicaFolder folder = folders.get(joinRequest.getGroup());
        if (problem.isPresent()) {
            answer.onError(
                    Status.PERMISSION_DENIED.withDescription(problem.get()).asRuntimeException());
            return;
        }
        String group = joinRequest.getGroup();
        Replica replica = replicas.get(group);
        boolean hasData = folder != null && (folder.persistedCommitIndex() > 0 || folder.newestSnapshot() > 0);
        // Until it is open, a replica has neither read its log nor asked the learners for copies.
        if (folder == null || (replica == null && !hasData)) {
            // Older builds wait only for NOT_OPEN_YET, and only at version 0, so that remains the answer there.
            boolean isOpening = joinRequest.getVersion() > 0 && (folder != null || hasFiles.test(group));
            answer.onError((isOpening ? JoinClient.OPENING : JoinClient.NOT_OPEN_YET)
                    .toStatus()
                    .withDescription("no replica of group " + group + " here, or not yet")
                    .asRuntimeException());
            return;
        }
        JoinResponse.Builder response = JoinResponse.newBuilder()
                .setHasCopy(hasData || (replica != null && replica.members().hasEntries()));
        response.setBegunEpoch(replica == null ? 0 : replica.members().begunEpoch());
        long applied = replica == null ? 0 : replica.incarnation();
        response.setIncarnation(applied == 0 ? folder.incarnation() : applied);
        response.setSkippedWriteTerm(folder.skippedWriteTerm());
        if (replica != null) {
            response.setStatus(replica.members().changes().statusOf(joinRequest));
        }
        boolean mayRemember =
                replica == null || replica.members().groupJoin().bootstrap().mayRemember();
        remember(
                folder,
                mayRemember
                        ? joinRequest
                        : joinRequest.toBuilder().clearToRemember().build(),
                response,
                answer);
    }

    @Override
    public void replace(ReplaceRequest request, StreamObserver<ReplaceAnswer> answer) {
        replicaFor(request.hasHello(), request.getHello(), request.getGroup(), answer)
                .ifPresent(replica -> replica.members()
                        .replacements()
                        .replace(request.getNode(), request.getDryRun(), replacement -> {
                            answer.onNext(ReplaceAnswer.newBuilder()
                                    .setState(ReplaceAnswer.State.valueOf(
                                            replacement.state().name()))
                                    .setText(replacement.text())
                                    .build());
                            answer.onCompleted();
                        }));
    }

    @Override
    public void digest(DigestRequest request, StreamObserver<DigestAnswer> answer) {
        replicaFor(request.hasHello(), request.getHello(), request.getGroup(), answer)
                .ifPresent(replica -> send(Verifier.answer(replica, request.getGroupTimeMillis()), answer));
    }

    @Override
    public void readSleepFile(SleepFileRequest request, StreamObserver<SleepFileChunk> answer) {
        replicaFor(request.hasHello(), request.getHello(), request.getGroup(), answer)
                .ifPresent(replica -> replica.sleep().repair().serve(request, chunk -> {
                    answer.onNext(chunk);
                    answer.onCompleted();
                }));
    }

    @Override
    public void readValue(ValueRequest request, StreamObserver<ValueAnswer> answer) {
        replicaFor(request.hasHello(), request.getHello(), request.getGroup(), answer)
                .ifPresent(replica -> send(replica.sleep().cold().serve(request), answer));
    }

    @Override
    public void readSnapshot(SnapshotRequest request, StreamObserver<SnapshotChunk> answer) {
        replicaFor(request.hasHello(), request.getHello(), request.getGroup(), answer)
                .ifPresent(replica -> replica.offers().serve(request, chunk -> {
                    answer.onNext(chunk);
                    answer.onCompleted();
                }));
    }

    @Override
    public void readSegment(SegmentRequest request, StreamObserver<SegmentChunk> answer) {
        if (admits(request.hasHello(), request.getHello(), answer)) {
            send(segments.answer(request), answer);
        }
    }

    @Override
    public void readSegmentStatus(SegmentStatusRequest request, StreamObserver<SegmentStatus> answer) {
        if (admits(request.hasHello(), request.getHello(), answer)) {
            send(segments.answer(request), answer);
        }
    }

    private static <T> void send(CompletableFuture<T> result, StreamObserver<T> answer) {
        var _ = result.whenComplete((value, failed) -> {
            if (failed == null) {
                answer.onNext(value);
                answer.onCompleted();
            } else {
                answer.onError(failed);
            }
        });
    }

    /** Whether the caller is a peer. Fails the call if it is not. */
    private boolean admits(boolean hasHello, Hello hello, StreamObserver<?> answer) {
        Optional<String> problem = problemWith(hasHello, hello, PeerGuard.caller());
        problem.ifPresent(reason ->
                answer.onError(Status.PERMISSION_DENIED.withDescription(reason).asRuntimeException()));
        return problem.isEmpty();
    }

    /** The replica that a call refers to. Fails the call if there is none, or if the caller is not a peer. */
    private Optional<Replica> replicaFor(boolean hasHello, Hello hello, String group, StreamObserver<?> answer) {
        if (!admits(hasHello, hello, answer)) {
            return Optional.empty();
        }
        Replica replica = replicas.get(group);
        if (replica == null) {
            answer.onError(Status.UNAVAILABLE
                    .withDescription("no replica of group " + group + " here, or not yet")
                    .asRuntimeException());
        }
        return Optional.ofNullable(replica);
    }

    private static void remember(
            ReplicaFolder folder,
            JoinRequest joinRequest,
            JoinResponse.Builder response,
            StreamObserver<JoinResponse> answer) {
        try {
            String known = folder.remember(
                    joinRequest.getHello().getFromNode(), joinRequest.getReplica(), joinRequest.getToRemember());
            answer.onNext(response.setReplica(known)
                    .setInitialState(folder.initialState())
                    .build());
            answer.onCompleted();
        } catch (IOException failed) {
            answer.onError(Status.INTERNAL.withDescription(failed.toString()).asRuntimeException());
        }
    }

    private Optional<String> problemWith(boolean hasHello, Hello hello, Optional<String> caller) {
        return hasHello ? self.problemWith(hello, caller) : Optional.of("it sent no hello");
    }

    private FreshnessAnswer answer(String node, FreshnessQuestion question) {
        FreshnessAnswer.Builder answer = FreshnessAnswer.newBuilder().setNumber(question.getNumber());
        for (String group : question.getGroupsList()) {
            Replica replica = replicas.get(group);
            if (replica != null) {
                Long timeAhead = question.getTimeAheadMicrosMap().get(group);
                if (timeAhead != null) {
                    long now = clock.micros();
                    replica.leadership().onPeerTime(now + timeAhead, now + question.getWallAheadMicros());
                }
                if (!question.getUnreadyList().contains(group)) {
                    replica.onFollowerReady(node, question.getIsCold());
                }
                // A new leader may be waiting for the wall clock in this probe.
                replica.leadership().checkClocksIfWaiting();
                replica.freshnessAnswers()
                        .answer()
                        .ifPresent(fresh -> answer.addGroups(fresh.toBuilder()
                                .putAllRetentionFloors(
                                        replica.snapshots().retention().floors().byName())));
            }
        }
        for (String group : question.getStalledList()) {
            Replica replica = replicas.get(group);
            if (replica != null) {
                replica.freshnessAnswers().unstall();
            }
        }
        question.getExpiredMap().forEach((group, databases) -> {
            Replica replica = replicas.get(group);
            if (replica != null) {
                replica.sleeperExpiry().onOverdue(databases.getIdsList());
            }
        });
        return answer.setMonotonicMicros(clock.micros()).build();
    }

    /** One node's probe stream; runs on its event loop. It may propose an entry, but never waits for one. */
    private final class ProbeStream implements StreamObserver<FreshnessQuestion> {
        private final StreamObserver<FreshnessAnswer> answers;
        private final Optional<String> caller = PeerGuard.caller();
        // Empty until the other node has sent its hello.
        private String node = "";
        private boolean isClosed;

        ProbeStream(StreamObserver<FreshnessAnswer> answers) {
            this.answers = answers;
        }

        @Override
        public void onNext(FreshnessQuestion question) {
            if (isClosed) {
                return;
            }
            if (node.isEmpty()) {
                Optional<String> problem = problemWith(question.hasHello(), question.getHello(), caller);
                if (problem.isPresent()) {
                    isClosed = true;
                    answers.onError(Status.PERMISSION_DENIED
                            .withDescription(problem.get())
                            .asRuntimeException());
                    return;
                }
                node = question.getHello().getFromNode();
                probeStreams.put(node, this);
            }
            if (question.hasWallAheadMicros()) {
                wallClocks.update(node, question.getWallAheadMicros());
            }
            peerDisks.update(
                    node, question.getShouldNotLead(), question.getRefusesWrites(), question.getRefusesEntries());
            peerMemory.update(node, question.getUnsharedBytes(), question.getVersion());
            answers.onNext(answer(node, question));
        }

        @Override
        public void onError(Throwable broken) {
            end();
        }

        @Override
        public void onCompleted() {
            end();
            answers.onCompleted();
        }

        private void end() {
            isClosed = true;
            // A broken connection may be noticed only after the node has opened another one.
            if (probeStreams.remove(node, this)) {
                peerDisks.forget(node);
                peerMemory.update(node, 0, 0);
            }
        }
    }
}
