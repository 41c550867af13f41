// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Topology;
import io.meridian.proto.FeedRequest;
import io.meridian.proto.FeedUpdate;
import io.meridian.proto.TopologyRecord;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.Frontend;
import io.meridian.router.local.BlockedClients;
import io.meridian.router.route.FeedFilter;
import io.meridian.router.route.FeedStream;
import io.meridian.router.route.Layouts;
import io.meridian.router.route.Peers;
import io.meridian.router.route.RemoteReplica;
import io.meridian.router.testing.CreatedDatabases;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.NoPeers;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.testing.Topologies;
import io.meridian.router.tracking.ChangeInterests;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** A node without a replica, and two possible upstreams: one in its region, and the distant leader. */
final class ReplicaFeedTest {
    private static final long LATENCY_MILLIS = 10;

    private final ManualTime time = new ManualTime();
    private final ScheduledExecutorService loop = time.loop();
    private final AtomicLong ids = new AtomicLong(1);
    private final Topology unlimited = Topologies.of("us far", "eu near here");
    private final Topology limited = limited();
    private final Map<String, EngineReplica> replicas =
            Map.of("far", new EngineReplica("us/0", "far", loop), "near", new EngineReplica("us/0", "near", loop));
    private final Map<String, Router> upstreams = new HashMap<>();
    private final Set<String> silent = new HashSet<>();
    private final List<Asked> reads = new ArrayList<>();
    private final List<String> leaders = new ArrayList<>();
    private final Map<String, Replica> own = new HashMap<>();
    private final Router router;

    private record Asked(String node, Peers.ForwardedRead read, Replica.ReadCompletion completion) {
        void answer(long index, long stalenessMillis) {
            completion.done(
                    Reply.Bulk.of(node),
                    new Replica.ReadPosition(EngineReplica.INCARNATION, index, true, stalenessMillis));
        }
    }

    ReplicaFeedTest() {
        replica("near").follow("far");
        replicas.forEach((node, replica) -> upstreams.put(node, router(node, unlimited, Map.of("us/0", replica))));
        router = router("here", limited, own);
        time.pass(4 * LATENCY_MILLIS);
    }

    private EngineReplica replica(String node) {
        return Objects.requireNonNull(replicas.get(node));
    }

    private Topology limited() {
        TopologyRecord.Builder record = unlimited.record().toBuilder().putReplicas("eu", 1);
        record.getGroupsBuilder(0).addLearners("near");
        return new Topology(record.build());
    }

    private Router router(String node, Topology topology, Map<String, Replica> ownReplicas) {
        return Routers.of(
                new Router.Settings(node, 2_000, 50, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
                topology,
                ownReplicas,
                new Network(),
                time,
                ids::getAndIncrement,
                SingleNode.credentials(Optional.of("main")));
    }

    private final class Network extends NoPeers {
        @Override
        public void becameLeader(String node) {
            leaders.add(node);
        }

        @Override
        public Runnable awaitWakeup(String node, WakeupRequest request, BlockedClients.Completion completion) {
            return () -> {};
        }

        @Override
        public void read(String node, ForwardedRead read, Replica.ReadCompletion completion) {
            reads.add(new Asked(node, read, completion));
        }

        @Override
        public FeedStream<FeedRequest> openFeed(String node, FeedStream<FeedUpdate> feed) {
            return delayed(
                    node,
                    Objects.requireNonNull(upstreams.get(node)).feedSender().open(delayed(node, feed), loop));
        }

        private <T> FeedStream<T> delayed(String node, FeedStream<T> to) {
            return new FeedStream<>() {
                private boolean isEnded;

                @Override
                public void send(T item) {
                    later(() -> to.send(item));
                }

                @Override
                public void end() {
                    later(to::end);
                    isEnded = true;
                }

                private void later(Runnable action) {
                    if (!isEnded && !silent.contains(node)) {
                        time.after(TimeUnit.MILLISECONDS.toNanos(LATENCY_MILLIS), action);
                    }
                }
            };
        }
    }

    private final class Client extends SilentConnection {
        final RouterSession session;
        final List<String> received = new ArrayList<>();

        Client(Router at) {
            session = at.loopContext(loop).open(Frontend.RESP, this);
        }

        boolean send(String line) {
            boolean isAccepted = session.execute(Args.of(line.split(" ")), reply -> received.add(reply.toString()));
            time.settle();
            return isAccepted;
        }

        @Override
        public void push(Reply message) {
            received.add(message.toString());
        }

        @Override
        public void kill() {
            received.add("killed");
        }
    }

    private void writeNear(String line) {
        replica("near").lead(true);
        new Client(Objects.requireNonNull(upstreams.get("near"))).send(line);
        replica("near").follow("far");
        time.pass(2 * LATENCY_MILLIS);
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            router.tick();
            time.pass(1_000);
        }
    }

    private String upstream() {
        return Routers.route(router).remote().orElseThrow().status().upstream();
    }

    @Test
    void subscriptionIsConfirmedOnlyAfterTheUpstreamHasTheFilter() {
        Client subscriber = new Client(router);
        subscriber.send("SUBSCRIBE news");
        assertThat(subscriber.received).isEmpty();
        assertThat(subscriber.send("PING")).isFalse();

        time.pass(2 * LATENCY_MILLIS);
        assertThat(subscriber.received).hasSize(1);
        writeNear("PUBLISH news hello");
        assertThat(subscriber.received).hasSize(2).last().asString().contains("hello");
    }

    @Test
    void subscriptionInAForwardedTransactionAlsoWaitsForTheUpstream() {
        Client subscriber = new Client(router);
        List.of("MULTI", "GET k", "SUBSCRIBE news", "EXEC").forEach(subscriber::send);
        reads.getLast()
                .completion()
                .done(
                        new Reply.Array(List.of(Reply.NIL)),
                        new Replica.ReadPosition(EngineReplica.INCARNATION, 1, true, 0));
        time.settle();
        assertThat(subscriber.received).hasSize(3);

        time.pass(2 * LATENCY_MILLIS);
        assertThat(subscriber.received).hasSize(4);
        writeNear("PUBLISH news hello");
        assertThat(subscriber.received).last().asString().contains("hello");
    }

    /** Such a reply may refer to the frontend's input buffer, which other clients' bytes overwrite next. */
    @Test
    void otherRepliesOfATrackingClientAreNotDelayed() {
        Client tracker = new Client(router);
        tracker.send("CLIENT TRACKING ON");
        time.pass(2 * LATENCY_MILLIS);
        new Client(router).send("SUBSCRIBE news");

        tracker.send("ECHO mine");

        assertThat(tracker.received).last().asString().contains("mine");
    }

    @Test
    void laggingUpstreamDoesNotRollBackTheUsers() {
        passSeconds(1);
        writeNear("ACL SETUSER ada on >secret");
        passSeconds(1);
        assertThat(router.credentials().knownUser(Bytes.of("ada"))).isEqualTo("ada");

        silent.add("near");
        passSeconds(6);

        assertThat(upstream()).isEqualTo("far");
        assertThat(router.credentials().knownUser(Bytes.of("ada"))).isEqualTo("ada");
    }

    @Test
    void feedCarriesACreatedDatabaseOnlyWhileItIsActive() {
        int shop = CreatedDatabases.FIRST_ID;
        Router near = Objects.requireNonNull(upstreams.get("near"));
        replica("near").open(shop);
        for (Router node : List.of(router, near)) {
            node.catalog().put(CreatedDatabases.of(shop));
            node.catalog().put(CreatedDatabases.of(shop + 1));
        }
        replica("near").lead(true);
        Client admin = new Client(near);
        admin.send("AUTH " + CreatedDatabases.token(shop, 0));
        admin.send("ACL SETUSER ada on >secret");
        replica("near").follow("far");
        passSeconds(2);
        RemoteReplica remote = Routers.route(router).remote().orElseThrow();
        assertThat(remote.viewOf(shop)).isEmpty();

        Client ada = new Client(router);
        String login = "AUTH " + CreatedDatabases.nameOf(shop) + "/ada secret";
        assertThat(ada.send(login)).isFalse();
        time.pass(2 * LATENCY_MILLIS);
        assertThat(ada.send(login)).isTrue();
        assertThat(remote.viewOf(shop + 1)).isEmpty();

        replica("near").lead(true);
        // The first connection is still waiting for the other region.
        Client second = new Client(near);
        second.send("AUTH " + CreatedDatabases.token(shop, 0));
        second.send("ACL DELUSER ada");
        replica("near").follow("far");
        time.pass(2 * LATENCY_MILLIS);
        assertThat(ada.received).containsExactly(Reply.OK.toString(), "killed");

        router.catalog().remove(shop);
        ada.session.close();
        passSeconds(Layouts.IDLE_TICKS_MAX + 3);
        assertThat(remote.viewOf(shop)).isEmpty();
    }

    @Test
    void nodeInAnOldEpochIsNotUsedAsUpstream() {
        TopologyRecord.Builder failedOver = limited.record().toBuilder();
        failedOver.getGroupsBuilder(0).getLineageBuilder().getEpochBuilder().setNumber(9);

        router.topology(new Topology(failedOver.build()));
        passSeconds(2);

        assertThat(upstream()).isEmpty();
        assertThat(router.leaderOf("us/0")).isEmpty();
    }

    /** Otherwise this node would keep routing the database to a group that does not have it. */
    @Test
    void moveThatAFailoverMayHaveLostIsForgotten() {
        Layout first = router.layouts().now(0);
        Layout moved = new Layout(first.generation() + 1, "us/0", List.of(), List.of());
        replica("near").setOwnership(new KeyOwnership("us/0", moved, moved, KeyOwnership.Stage.SETTLED, 1, 0));
        passSeconds(3);
        assertThat(router.layouts().now(0)).isEqualTo(moved);
        TopologyRecord.Builder failedOver = limited.record().toBuilder();
        failedOver.getGroupsBuilder(0).getLineageBuilder().getEpochBuilder().setNumber(9);

        router.topology(new Topology(failedOver.build()));
        passSeconds(2);

        assertThat(router.layouts().now(0)).isEqualTo(first);

        // The same holds on a node whose replica has the move and is still in the old epoch.
        Router near = Objects.requireNonNull(upstreams.get("near"));
        near.layouts().tick();
        assertThat(near.layouts().now(0)).isEqualTo(moved);
        near.topology(new Topology(failedOver.build()));
        assertThat(near.layouts().now(0)).isEqualTo(first);
    }

    /** Otherwise one group would take all nodes without a replica out of service together. */
    @Test
    void onlyTheFirstUpstreamIsRequiredForReadiness() {
        silent.addAll(List.of("near", "far"));
        passSeconds(5);

        assertThat(upstream()).isEmpty();
        assertThat(router.missingUpstream(false)).isEmpty();
        assertThat(router("here", limited, Map.of()).missingUpstream(false)).isPresent();
    }

    @Test
    void waitContinuesOnANewLocalReplica() {
        Client client = new Client(router);
        client.send("GET k");
        reads.getLast().answer(2, 0);
        time.settle();
        client.send("MERIDIAN SYNC "
                + client.session.consistencyControl().minIndexes().text());
        assertThat(client.received).hasSize(1);

        var _ = giveReplica(2);

        assertThat(client.received).last().isEqualTo(Reply.OK.toString());
    }

    @Test
    void longReadStaysWithItsUpstreamUntilThatGoesSilent() {
        new Client(router).send("KEYS *");
        passSeconds(1);
        assertThat(reads).extracting(Asked::node).containsExactly("near");

        silent.add("near");
        passSeconds(1);
        assertThat(reads).extracting(Asked::node).containsExactly("near", "far");
    }

    @Test
    void upstreamDropsInterestsThatAreNoLongerNeeded() {
        ChangeInterests ofUpstream = Routers.interests(Objects.requireNonNull(upstreams.get("near")));
        Client tracker = new Client(router);
        tracker.send("CLIENT TRACKING ON");
        passSeconds(2 * FeedFilter.LINGER_SECONDS);
        assertThat(ofUpstream.wantsAny(0)).isTrue();
        assertThat(ofUpstream.isAnyLocal(0)).isFalse();

        tracker.session.close();
        passSeconds(FeedFilter.LINGER_SECONDS + 1);
        assertThat(ofUpstream.wantsAny(0)).isFalse();
    }

    @Test
    void silentUpstreamIsReplacedAndTheLocalRegionPreferredAgain() {
        Client subscriber = new Client(router);
        subscriber.send("SUBSCRIBE news");
        passSeconds(1);
        assertThat(upstream()).isEqualTo("near");

        silent.add("near");
        passSeconds(5);
        assertThat(upstream()).isEqualTo("far");
        assertThat(subscriber.received).contains("killed");

        silent.clear();
        passSeconds(5);
        assertThat(upstream()).isEqualTo("near");
    }

    @Test
    void laggingUpstreamIsReplacedOnlyByAFreshOne() {
        Client subscriber = new Client(router);
        subscriber.send("SUBSCRIBE news");
        replicas.values().forEach(replica -> replica.staleness(5_000));
        passSeconds(5);
        assertThat(subscriber.received).doesNotContain("killed");

        replica("far").staleness(0);
        passSeconds(2);
        assertThat(upstream()).isEqualTo("far");
    }

    @Test
    void readFallsBackFromTheUpstreamToTheLeader() {
        Client client = new Client(router);
        client.send("GET k");
        reads.getLast().answer(5, 0);
        time.settle();
        client.send("GET k");
        assertThat(reads.getLast().read().minIndex()).isEqualTo(5);
        reads.getLast().completion().failed("it is behind");
        time.settle();
        reads.getLast().answer(5, 0);
        time.settle();

        assertThat(reads).extracting(Asked::node).containsExactly("near", "near", "far");
        assertThat(client.received).hasSize(2).last().asString().contains("far");
    }

    @Test
    void roundTripCountsTowardsTheStalenessBound() {
        Client client = new Client(router);
        client.session.consistencyControl().level(Consistency.parse("bounded=200"));
        client.send("GET k");
        time.pass(150);
        reads.getLast().answer(5, 100);
        time.settle();

        assertThat(client.received).isEmpty();
        assertThat(reads.getLast().node()).isEqualTo("far");
        assertThat(reads.getLast().read().linearizable()).isTrue();
    }

    @Test
    void minIndexFromAnEarlierReplicaAppliesToTheNext() {
        EngineReplica first = giveReplica(3);
        Client client = new Client(router);
        client.send("GET k");
        assertThat(client.received).hasSize(1);

        router.topology(limited);
        router.followReplicas();
        first.close();
        EngineReplica second = giveReplica(2);
        client.send("GET k");
        assertThat(client.received).as("it would read backwards").hasSize(1);

        second.applyOne();
        time.settle();
        assertThat(client.received).hasSize(2);
    }

    /** A partitioned node learns in one step that a group was removed and that a new one has its name. */
    @Test
    void databaseUsesTheNewReplicaOfAGroupWhoseNameWasReused() {
        EngineReplica earlier = giveReplica(1);
        TopologyRecord.Builder record = unlimited.record().toBuilder();
        record.getGroupsBuilder(0).getLineageBuilder().setSince(9);

        router.topology(new Topology(record.build()));
        router.followReplicas();
        assertThat(router.views()).doesNotContain(earlier);
        EngineReplica later = new EngineReplica("us/0", "here", time.loop());
        own.put("us/0", later);
        router.followReplicas();

        assertThat(Routers.routeOf(new Client(router).session).localReplica()).isSameAs(later);
    }

    @Test
    void otherClientsReadsWaitForAWatchAnsweredByTheLeader() {
        new Client(router).send("WATCH k");
        reads.getFirst().completion().failed("is behind");
        time.settle();
        assertThat(reads.getLast().node()).isEqualTo("far");
        reads.getLast()
                .completion()
                .done(
                        new Reply.Array(List.of(Reply.ONE)),
                        new Replica.ReadPosition(EngineReplica.INCARNATION, 8, true, 0));
        time.settle();

        new Client(router).send("GET k");
        assertThat(reads.getLast().read().minIndex()).isEqualTo(8);
    }

    /** The next upstream may be behind the one that answered. */
    @Test
    void otherClientsReadsWaitForAWatchAnsweredByTheUpstream() {
        writeNear("SET k v");
        passSeconds(2);
        new Client(router).send("WATCH k");
        reads.getLast()
                .completion()
                .done(
                        new Reply.Array(List.of(Reply.ONE)),
                        new Replica.ReadPosition(EngineReplica.INCARNATION, 1, true, 0));
        time.settle();

        new Client(router).send("GET k");

        assertThat(reads.getLast().read().minIndex()).isOne();
    }

    /** The upstream still names this node as the leader, although its replica is gone. */
    @Test
    void readWaitsForTheNextLeaderIfThisNodeIsWronglyNamed() {
        nameAsLeader("here");
        Client client = new Client(router);
        client.send("GET k");
        reads.getLast().completion().failed("is behind");
        time.pass(4 * LATENCY_MILLIS);
        assertThat(client.received).isEmpty();

        nameAsLeader("far");
        reads.getLast().completion().failed("is behind");
        time.settle();

        assertThat(reads).extracting(Asked::node).containsExactly("near", "near", "far");
    }

    @Test
    void writeIsNotAppliedIfThisNodeIsWronglyNamedAsLeader() {
        nameAsLeader("here");
        Client client = new Client(router);

        client.send("SET k v");
        passSeconds(3);

        assertThat(client.received).singleElement().asString().contains("this node has no replica of group us/0");
    }

    @Test
    void leaderChangesStillArriveAfterAClientBlockedOnThisNode() {
        nameAsLeader("here");
        new Client(router).send("BLPOP k 0");
        time.settle();
        leaders.clear();

        nameAsLeader("far");

        assertThat(leaders).as("reported by the upstream router and this one").containsExactly("far", "far");
    }

    private void nameAsLeader(String node) {
        replica("near").follow(node);
        time.pass(4 * LATENCY_MILLIS);
    }

    private EngineReplica giveReplica(int entries) {
        EngineReplica replica = new EngineReplica("us/0", "here", time.loop());
        for (int i = 0; i < entries; i++) {
            replica.applyOne();
        }
        time.settle();
        own.put("us/0", replica);
        router.topology(unlimited);
        router.followReplicas();
        time.settle();
        return replica;
    }
}
