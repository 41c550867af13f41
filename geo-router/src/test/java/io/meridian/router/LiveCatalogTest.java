// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import static io.meridian.router.testing.CreatedDatabases.nameOf;
import static io.meridian.router.testing.CreatedDatabases.readOnlyToken;
import static io.meridian.router.testing.CreatedDatabases.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUsers;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.family.AllCommands;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.Catalog;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Database;
import io.meridian.metadata.Placement;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.User;
import io.meridian.metadata.limit.Quota;
import io.meridian.router.acl.Credentials;
import io.meridian.router.common.Access;
import io.meridian.router.common.Frontend;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.route.Layouts;
import io.meridian.router.route.Peers;
import io.meridian.router.testing.CreatedDatabases;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualCatalogSource;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.NoPeers;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.testing.Topologies;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A router whose catalog gains, changes and loses databases while clients are connected. */
final class LiveCatalogTest {
    private static final int SHOP = CreatedDatabases.FIRST_ID;
    private static final int BLOG = SHOP + 1;
    private static final String STRONG = "a-password-of-more-than-thirty-two-characters";

    private final ManualTime time = new ManualTime();
    private final EngineReplica replica = new EngineReplica("us/0", "here", time.loop());
    private final Router router = Routers.alone(replica, time, 600);
    private final Catalog catalog = router.catalog();

    LiveCatalogTest() {
        catalog.onChange(change -> replica.open(change.id()));
        catalog.put(CreatedDatabases.of(SHOP));
        catalog.put(CreatedDatabases.of(BLOG));
    }

    private final class Client extends SilentConnection {
        final List<Reply> replies = new ArrayList<>();
        final List<Reply> pushes = new ArrayList<>();
        final RouterSession session;
        boolean isClosed;

        Client() {
            this(router);
        }

        Client(Router at) {
            session = at.loopContext(time.loop()).open(Frontend.RESP, this);
        }

        /** Returns whether the command was accepted. */
        boolean offer(String line) {
            boolean isAccepted = session.execute(Args.of(line.split(" ")), replies::add);
            time.settle();
            return isAccepted;
        }

        Reply call(String line) {
            replies.clear();
            assertThat(offer(line)).as(line).isTrue();
            return replies.getFirst();
        }

        @Override
        public void push(Reply message) {
            pushes.add(message);
        }

        @Override
        public void kill() {
            isClosed = true;
        }
    }

    private Client client(String login) {
        Client client = new Client();
        assertThat(client.call("AUTH " + login)).as(login).isEqualTo(Reply.OK);
        return client;
    }

    private Optional<Access> open(String token) {
        return router.credentials().open(Bytes.of(token));
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            time.pass(1_000);
            router.tick();
            time.settle();
        }
    }

    @Test
    void createdDatabaseHasItsOwnKeys() {
        assertThat(client(token(SHOP, 0)).call("SET k shop")).isEqualTo(Reply.OK);

        assertThat(client("default " + token(SHOP, 0)).call("GET k")).isEqualTo(Reply.Bulk.of("shop"));
        assertThat(client(token(BLOG, 0)).call("GET k")).isEqualTo(Reply.NIL);
        assertThat(new Client().call("GET k")).isEqualTo(Reply.NIL);
    }

    @Test
    void readOnlyTokenWorksUnderTheDefaultNameAndListsNoKeys() {
        for (String name : List.of("", "default ", "default_ro ", "default+linearizable ")) {
            Client reader = client(name + readOnlyToken(SHOP));
            assertThat(reader.call("GET k")).isEqualTo(Reply.NIL);
            for (String line : List.of("SET k v", "SCAN 0", "KEYS *", "RANDOMKEY")) {
                assertThat(reader.call(line).toString()).as(line).contains("NOPERM");
            }
        }
        assertThat(new Client().call("AUTH default_ro " + token(SHOP, 0))).isEqualTo(RouterErrors.WRONG_PASS);
    }

    @Test
    void readOnlyTokenIsToldOnlyOfKeysThatItNames() {
        Client owner = client(token(SHOP, 0));
        Client reader = client(readOnlyToken(SHOP));
        assertThat(reader.call("CLIENT TRACKING ON BCAST").toString()).contains("NOPERM");
        router.sessions().setNotificationFilter(SHOP, "KEA");
        Client trusted = client(token(SHOP, 0));
        for (String line : List.of(
                "SUBSCRIBE news __keyevent@0__:set",
                "PSUBSCRIBE __keyspace@0__:*",
                "PSUBSCRIBE __keyevent*",
                "PSUBSCRIBE __key*__:*")) {
            assertThat(reader.call(line).toString()).as(line).contains("NOPERM");
        }
        assertThat(reader.call("GET known")).as("it has no subscription").isEqualTo(Reply.NIL);
        for (Client each : List.of(reader, trusted)) {
            each.offer("SUBSCRIBE __keyspace@0__:known");
            assertThat(each.call("PSUBSCRIBE __keyboard* *")).isInstanceOf(Reply.Push.class);
            each.pushes.clear();
        }

        List.of("SET secret v", "SET known v", "PUBLISH news hello").forEach(owner::call);

        assertThat(trusted.pushes.toString()).contains("secret");
        assertThat(reader.pushes.toString()).doesNotContain("secret").contains("__keyspace@0__:known", "hello");
    }

    @Test
    void readOnlyTokenIsToldOfAllKeysWhileItMayScan() {
        Client owner = client(token(SHOP, 0));
        router.sessions().setNotificationFilter(SHOP, "KEA");
        assertThat(owner.call("ACL SETUSER default_ro +scan")).isEqualTo(Reply.OK);
        Client tracker = client(readOnlyToken(SHOP));
        Client subscriber = client(readOnlyToken(SHOP));
        assertThat(tracker.call("CLIENT TRACKING ON BCAST")).isEqualTo(Reply.OK);
        assertThat(subscriber.call("PSUBSCRIBE __keyspace@0__:*")).isInstanceOf(Reply.Push.class);

        owner.call("SET granted v");
        assertThat(subscriber.pushes.toString()).contains("granted");

        owner.call("ACL SETUSER default_ro -scan");
        assertThat(List.of(tracker, subscriber)).allMatch(client -> client.isClosed);
    }

    @Test
    void switchingToTheReadOnlyTokenEndsAConnectionThatWouldMissNotifications() {
        Client client = client(token(SHOP, 0));
        client.call("HELLO 3");
        client.call("PSUBSCRIBE __keyspace@0__:*");

        client.offer("AUTH " + readOnlyToken(SHOP));

        assertThat(client.isClosed).isTrue();
    }

    @Test
    void passwordAloneNeverSelectsACreatedDatabase() {
        Client shop = client(token(SHOP, 0));
        shop.call("ACL SETUSER bob on +@all ~* >" + STRONG);
        shop.call("ACL SETUSER default >" + STRONG + " >" + token(BLOG, 0) + " >" + SingleNode.OTHER_TOKEN);

        assertThat(new Client().call("AUTH bob " + STRONG)).isEqualTo(RouterErrors.WRONG_PASS);
        assertThat(open(STRONG)).isEmpty();
        assertThat(client(token(BLOG, 0)).session.databaseId()).isEqualTo(BLOG);
        assertThat(client(SingleNode.OTHER_TOKEN).session.databaseId()).isEqualTo(1);
        assertThat(client(nameOf(SHOP) + "/bob " + STRONG).session.databaseId()).isEqualTo(SHOP);

        String made =
                ((Reply.Bulk) shop.call("ACL RESTTOKEN bob " + STRONG)).bytes().toString();
        assertThat(open(made).map(Access::databaseId)).contains(SHOP);
        assertThat(client(made).session.databaseId()).isEqualTo(SHOP);
    }

    @Test
    void tokenOfARemovedDatabaseOpensNoOther() {
        new Client().call("ACL SETUSER default >" + token(BLOG, 0));
        catalog.remove(BLOG);

        assertThat(open(token(BLOG, 0))).isEmpty();
        assertThat(new Client().call("AUTH default " + token(BLOG, 0))).isEqualTo(RouterErrors.WRONG_PASS);
    }

    @Test
    void changeOfOneDatabaseLeavesOtherAccessesCurrent() {
        Access shop = open(token(SHOP, 0)).orElseThrow();
        Access blog = open(token(BLOG, 0)).orElseThrow();

        client(token(SHOP, 0)).call("ACL SETUSER bob on");
        catalog.put(CreatedDatabases.of(BLOG + 1));

        assertThat(shop.isCurrent()).isFalse();
        assertThat(blog.isCurrent()).isTrue();
    }

    @Test
    void limitsAndDefaultLevelApplyToOpenConnections() {
        Client follows = client(token(SHOP, 0));
        Client chose = client(token(SHOP, 0));
        chose.call("MERIDIAN CONSISTENCY session");

        catalog.put(CreatedDatabases.of(
                SHOP,
                record ->
                        record.setRespConsistency("eventual").getLimitsBuilder().setRequestBytes(30)));

        assertThat(follows.call("MERIDIAN CONSISTENCY")).isEqualTo(Reply.Bulk.of("eventual"));
        assertThat(chose.call("MERIDIAN CONSISTENCY")).isEqualTo(Reply.Bulk.of("session"));
        assertThat(follows.call("SET k " + "v".repeat(40))).isInstanceOf(Reply.Failure.class);
        catalog.put(CreatedDatabases.of(SHOP));
        assertThat(follows.call("SET k " + "v".repeat(40))).isEqualTo(Reply.OK);
    }

    @Test
    void rotationDisconnectsTheClientsOfThatUserOnly() {
        Client blocked = client(token(SHOP, 0));
        blocked.call("ACL SETUSER default >planted");
        blocked.offer("BLPOP list 0");
        Client subscriber = client(nameOf(SHOP) + "/default planted");
        subscriber.offer("SUBSCRIBE news");
        Client reader = client(readOnlyToken(SHOP));
        Client neighbour = client(token(BLOG, 0));
        Access cached = open(token(SHOP, 0)).orElseThrow();

        catalog.put(CreatedDatabases.rotated(SHOP));
        time.settle();

        assertThat(List.of(blocked, subscriber)).allMatch(client -> client.isClosed);
        assertThat(List.of(reader, neighbour)).noneMatch(client -> client.isClosed);
        assertThat(cached.isCurrent()).isFalse();
        assertThat(router.credentials().reopened(cached)).isEmpty();
        assertThat(open(token(SHOP, 0))).isEmpty();
    }

    @Test
    void removalDisconnectsAllClientsAndLeavesNothingBehind() {
        int watchesBefore = replica.watching();
        List<Client> clients = new ArrayList<>();
        for (String line :
                List.of("BLPOP list 0", "SUBSCRIBE news", "CLIENT TRACKING ON BCAST", "MONITOR", "SET k v")) {
            clients.add(client(token(SHOP, 0)));
            clients.getLast().offer(line);
        }
        Access cached = open(token(SHOP, 0)).orElseThrow();
        int watchesOfClients = replica.watching() - watchesBefore;

        catalog.remove(SHOP);
        assertThat(clients).allMatch(client -> client.isClosed);
        clients.forEach(client -> client.session.close());
        passSeconds(Layouts.IDLE_TICKS_MAX + 2);

        assertThat(router.layouts().active()).containsExactlyInAnyOrder(0, 1);
        assertThat(watchesOfClients).isPositive();
        assertThat(replica.watching()).isEqualTo(watchesBefore);
        assertThat(router.traffic(SHOP).writeCommands()).isZero();

        // An HTTP request whose token was checked just before the removal.
        Client late = new Client();
        late.session.admit(Optional.of(cached));
        assertThat(late.call("GET k")).isEqualTo(RouterErrors.NO_AUTH);
        assertThat(late.isClosed).isTrue();
    }

    @Test
    void idleDatabaseIsReleasedAndKeepsItsUsersAndTotals() {
        assertThat(router.layouts().active()).containsExactlyInAnyOrder(0, 1);
        Client stays = client(token(BLOG, 0));
        Client leaves = client(token(SHOP, 0));
        leaves.call("ACL SETUSER bob on +@all ~* >pw");
        leaves.call("SET k v");
        leaves.session.close();
        long writes = router.traffic(SHOP).writeCommands();

        passSeconds(4 * Layouts.IDLE_TICKS_MAX);

        assertThat(router.layouts().active()).containsExactlyInAnyOrder(0, 1, BLOG);
        assertThat(stays.call("PING")).isEqualTo(Reply.PONG);
        client(nameOf(SHOP) + "/bob pw").call("SET k w");
        assertThat(router.traffic(SHOP).writeCommands()).isEqualTo(writes + 1);
    }

    @Test
    void unknownTokenIsRejectedOnlyAfterARefresh() {
        ManualCatalogSource source = ManualCatalogSource.of(catalog);
        Client created = new Client();
        Client rotated = new Client();
        Client wrong = new Client();
        assertThat(created.offer("AUTH " + token(BLOG + 1, 0))).isFalse();
        assertThat(rotated.offer("HELLO 3 AUTH default " + token(SHOP, 1))).isFalse();
        assertThat(wrong.offer("AUTH " + token(SHOP, 2))).isFalse();
        assertThat(wrong.offer("AUTH " + token(SHOP, 2))).isFalse();
        assertThat(source.refreshes()).hasSize(3);

        catalog.put(CreatedDatabases.of(BLOG + 1));
        catalog.put(CreatedDatabases.rotated(SHOP));
        source.refreshes().forEach(refresh -> refresh.complete(true));

        assertThat(created.call("AUTH " + token(BLOG + 1, 0))).isEqualTo(Reply.OK);
        assertThat(rotated.call("HELLO 3 AUTH default " + token(SHOP, 1))).isInstanceOf(Reply.Pairs.class);
        assertThat(wrong.call("AUTH " + token(SHOP, 2))).isEqualTo(RouterErrors.WRONG_PASS);
        passSeconds(2);
        assertThat(wrong.offer("AUTH " + token(SHOP, 2)))
                .as("that refresh is too old now")
                .isFalse();
    }

    @Test
    void unknownDatabaseGetsLoadingWhileTheMetadataGroupIsUnreachable() {
        ManualCatalogSource source = ManualCatalogSource.of(catalog);
        source.deleted().add(BLOG + 2);
        Client client = new Client();
        assertThat(client.call("AUTH " + token(BLOG + 2, 0))).isEqualTo(RouterErrors.WRONG_PASS);
        assertThat(client.call("AUTH typo/bob pw")).isEqualTo(RouterErrors.WRONG_PASS);

        for (String login : List.of(token(BLOG + 1, 0), nameOf(BLOG + 1) + "/bob secret")) {
            assertThat(client.offer("AUTH " + login)).isFalse();
            source.refreshes().remove().complete(false);
            assertThat(client.call("AUTH " + login).toString()).contains("LOADING", "metadata group");
        }
    }

    /** An active database has asked the leader for its users since the replica fell behind, but an idle one has not. */
    @Test
    void staleReplicaSuppliesUsersOnlyIfNoLeaderCan() {
        Client admin = client(token(SHOP, 0));
        admin.call("ACL SETUSER bob on +@all ~* >pw");
        List<Replica.ReadCompletion> asked = new ArrayList<>();
        Peers peers = new NoPeers() {
            @Override
            public void read(String node, ForwardedRead read, Replica.ReadCompletion completion) {
                asked.add(completion);
            }
        };
        replica.follow("home");
        replica.staleness(60_000);
        Router follower = Routers.of(
                new Router.Settings("here", 600, 50, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
                Topologies.of("us here home"),
                replica,
                peers,
                time,
                new AtomicLong(1_000)::getAndIncrement);
        follower.catalog().put(CreatedDatabases.of(SHOP));
        Supplier<Optional<Access>> login =
                () -> follower.credentials().open(Bytes.of(nameOf(SHOP) + "/bob"), Bytes.of("pw"));

        assertThatThrownBy(login::get).hasMessage(RouterErrors.LOOKUP_PENDING.line());
        asked.getFirst().failed("unreachable");
        assertThat(login.get()).isPresent();

        asked.getFirst().done(new Reply.Bulk(AclUsers.NONE.encoded()), replica.readPosition(SHOP, 0, 0));
        assertThat(login.get()).isEmpty();
    }

    @Test
    void longPasswordFindsAConfiguredDatabaseThatIsNotActive() {
        List<Database> configured = IntStream.range(0, 200)
                .mapToObj(id -> new Database(
                        "file-" + id,
                        id,
                        new Placement(new RegionId("us")),
                        Consistency.SESSION,
                        Consistency.EVENTUAL,
                        Optional.empty(),
                        Optional.empty(),
                        Quota.NONE,
                        List.of(new User("default", AccessToken.of("token-" + id), false, Optional.empty()))))
                .toList();
        Supplier<Router> start = () -> Routers.of(
                new Router.Settings("here", 600, 50, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
                Topologies.of("us here"),
                replica,
                SingleNode.noPeers(),
                time,
                new AtomicLong(1_000)::getAndIncrement,
                new Credentials(new Catalog(configured, Optional.empty()), AllCommands.TABLE));
        Client admin = new Client(start.get());
        admin.call("AUTH token-150");
        assertThat(admin.call("ACL SETUSER bob on +@all ~* >" + STRONG)).isEqualTo(Reply.OK);

        Router restarted = start.get();
        Client bob = new Client(restarted);
        assertThat(bob.call("AUTH bob another-" + STRONG)).isEqualTo(RouterErrors.WRONG_PASS);
        assertThat(restarted.layouts().active())
                .hasSameSizeAs(restarted.catalog().preloaded());
        assertThat(bob.call("AUTH bob " + STRONG)).isEqualTo(Reply.OK);
        assertThat(bob.session.databaseId()).isEqualTo(150);
    }

    @Test
    void loginWaitsForTheDatabasesGroupAndThenGetsLoading() {
        catalog.put(CreatedDatabases.of(BLOG + 1, record -> record.setFirstGroup("us/7")));
        Client client = new Client();

        assertThat(client.offer("AUTH " + token(BLOG + 1, 0))).isFalse();
        passSeconds(5);

        assertThat(client.call("AUTH " + token(BLOG + 1, 0))).isEqualTo(RouterErrors.LOOKUP_PENDING);
    }
}
