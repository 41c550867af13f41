// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.meridian.proto.JoinRequest;
import io.meridian.proto.JoinResponse;
import io.meridian.proto.StorePeerGrpc;
import io.meridian.store.files.ReplicaFolder;
import io.meridian.store.peer.PeerChannels;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.peer.PollChannels;
import io.meridian.store.raft.RaftConfiguration;
import io.meridian.time.NodeClock;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a replica's join requests to other nodes, at most one at a time to each. Thread-safe. */
public final class JoinClient {
    /**
     * The status for a join request while the replica is not open: always at topology version 0, later only if the node
     * has no files of the group. The requester waits for such a node only at version 0.
     */
    public static final Status.Code NOT_OPEN_YET = Status.Code.NOT_FOUND;

    /** The node has files of the group but has not read them yet, so the requester must wait. Not sent at version 0. */
    public static final Status.Code OPENING = Status.Code.ABORTED;

    private static final Logger LOG = LoggerFactory.getLogger(JoinClient.class);
    private static final int ANSWER_BYTES_MAX = 64 * 1024;
    private static final long DEADLINE_SECONDS = 3;
    /** The interval between requests whose answer is not expected to change soon. */
    private static final long INTERVAL_NANOS = 1_000_000_000;

    /** Receives the outcome of a join request, on any thread. */
    interface Listener {
        void answered(String node, JoinRequest request, JoinResponse answer);

        default void failed(String node, JoinRequest request, Status status) {}
    }

    private final PeerIdentity self;
    private final NodeClock nodeClock;
    private final PeerChannels channels;
    private final PollChannels polls;
    private final RaftConfiguration configuration;
    private final ReplicaFolder folder;
    private final Set<String> outstanding = ConcurrentHashMap.newKeySet();
    private volatile long askedNanos;

    JoinClient(
            PeerIdentity self,
            PeerChannels channels,
            PollChannels polls,
            RaftConfiguration configuration,
            ReplicaFolder folder,
            NodeClock nodeClock) {
        this.self = self;
        this.channels = channels;
        this.polls = polls;
        this.configuration = configuration;
        this.folder = folder;
        this.nodeClock = nodeClock;
        this.askedNanos = nodeClock.nanos() - INTERVAL_NANOS;
    }

    /** Whether the interval between requests has passed; if so, starts the next interval. */
    boolean tryStartRound() {
        boolean isTime = nodeClock.nanos() - askedNanos >= INTERVAL_NANOS;
        if (isTime) {
            askedNanos = nodeClock.nanos();
        }
        return isTime;
    }

    void resetInterval() {
        askedNanos = nodeClock.nanos() - INTERVAL_NANOS;
    }

    /**
     * Sends a request to each of the nodes that has none outstanding. Each uses a new connection, so that a failure
     * shows that the node cannot be reached now.
     */
    void send(Collection<String> nodes, boolean toRemember, Listener listener) {
        for (String node : nodes) {
            if (!outstanding.add(node)) {
                continue;
            }
            JoinRequest request = requestTo(node, toRemember);
            ManagedChannel channel = channels.open(node, ANSWER_BYTES_MAX).orElse(null);
            if (channel == null) {
                listener.failed(node, request, Status.UNAVAILABLE.withDescription("no connection can be made"));
                outstanding.remove(node);
            } else {
                call(channel, node, request, listener, _ -> channel.shutdownNow());
            }
        }
    }

    /** Like {@link #send}, but over the connections that all replicas of the node share. */
    void poll(Collection<String> nodes, Listener listener) {
        poll(nodes, listener, UnaryOperator.identity());
    }

    /** Like {@link #poll}, but does not ask to be admitted: no replica is in the epoch that it names. */
    void inquire(Collection<String> nodes, Listener listener) {
        poll(
                nodes,
                listener,
                request -> request.toBuilder().setEpoch(Long.MAX_VALUE).build());
    }

    private void poll(Collection<String> nodes, Listener listener, UnaryOperator<JoinRequest> change) {
        for (String node : nodes) {
            if (outstanding.add(node)) {
                call(polls.to(node), node, change.apply(requestTo(node, false)), listener, status -> {
                    if (status.getCode() != Status.Code.DEADLINE_EXCEEDED) {
                        polls.answered(node);
                    }
                });
            }
        }
    }

    private JoinRequest requestTo(String node, boolean toRemember) {
        // Read before the directory id, which is assigned before the epoch is entered.
        long epoch = folder.epoch();
        return JoinRequest.newBuilder()
                .setHello(self.helloTo(node))
                .setGroup(configuration.desired().group())
                .setReplica(folder.replicaId())
                .setToRemember(toRemember)
                .setDirectoryId(folder.directoryId())
                .setEpoch(epoch)
                .setVersion(configuration.desired().version())
                .build();
    }

    private void call(Channel channel, String node, JoinRequest request, Listener listener, Consumer<Status> onEnd) {
        StorePeerGrpc.newStub(channel)
                .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                .introduce(request, new StreamObserver<>() {
                    @Override
                    public void onNext(JoinResponse answer) {
                        listener.answered(node, request, answer);
                    }

                    @Override
                    public void onError(Throwable failed) {
                        LOG.debug("the join request to node {} failed: {}", node, failed.toString());
                        Status status = Status.fromThrowable(failed);
                        listener.failed(node, request, status);
                        end(status);
                    }

                    @Override
                    public void onCompleted() {
                        end(Status.OK);
                    }

                    private void end(Status status) {
                        outstanding.remove(node);
                        onEnd.accept(status);
                    }
                });
    }
}
