// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.Command;
import io.meridian.engine.family.AllCommands;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.Frontend;
import io.meridian.router.testing.EngineReplica;
import io.meridian.router.testing.ManualTime;
import io.meridian.router.testing.RemoteLeaderFixture;
import io.meridian.router.testing.SilentConnection;
import io.meridian.router.testing.SingleNode;
import io.meridian.router.testing.Topologies;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Clients of a node that has just started, and does not yet know how the configured users were changed. */
final class EarlyLoginTest {
    private static final long REQUEST_MILLIS = 600;

    private final ManualTime time = new ManualTime();
    private final EngineReplica replica = new EngineReplica("us/0", "here", time.loop());

    private Router start() {
        return Routers.alone(replica, time, REQUEST_MILLIS);
    }

    private final class Client extends SilentConnection {
        final List<Reply> replies = new ArrayList<>();
        final RouterSession session;
        boolean isClosed;

        Client(Router router) {
            session = router.loopContext(time.loop()).open(Frontend.RESP, this);
        }

        void send(String line) {
            var _ = session.execute(Args.of(line.split(" ")), replies::add);
            time.settle();
        }

        @Override
        public void kill() {
            isClosed = true;
        }
    }

    /** A client may only listen, and never send a command that would trigger a new check. */
    @Test
    void clientWithARevokedPasswordIsDisconnectedOnceUsersAreLoaded() {
        Client admin = new Client(start());
        admin.send("ACL DELUSER reader");
        assertThat(admin.replies).containsExactly(Reply.Int.of(1));

        replica.serve(false);
        Router again = start();
        Client revoked = new Client(again);
        revoked.send("AUTH reader " + SingleNode.READER_TOKEN);
        Client other = new Client(again);
        other.send("AUTH default " + SingleNode.TOKEN);
        assertThat(revoked.replies).containsExactly(Reply.OK);
        again.tick();
        time.settle();
        assertThat(revoked.isClosed).as("nobody knows better yet").isFalse();

        replica.serve(true);
        again.tick();
        time.settle();

        assertThat(revoked.isClosed).isTrue();
        assertThat(other.isClosed).isFalse();
    }

    /** An application treats an invalid-token error as final, and does not retry. */
    @Test
    void unknownTokenGetsLoadingUntilUsersAreLoaded() {
        String strong = "a-password-of-more-than-thirty-two-characters";
        new Client(start()).send("ACL SETUSER default >" + strong);
        replica.serve(false);
        Credentials credentials = start().credentials();
        String made = credentials
                .restToken(0, Bytes.of("reader"), Bytes.of(SingleNode.READER_TOKEN))
                .orElseThrow();

        assertThat(credentials.open(Bytes.of(SingleNode.TOKEN))).isPresent();
        assertThat(credentials.open(Bytes.of(made))).isPresent();
        assertThatThrownBy(() -> credentials.open(Bytes.of(strong))).hasMessageStartingWith("LOADING");
        assertThatThrownBy(() -> credentials.open(Bytes.of("a-token-of-nobody-that-is-as-long-as-a-good-one")))
                .hasMessageStartingWith("LOADING");
        assertThat(credentials.open(Bytes.of("weak")))
                .as("where there are several databases")
                .isEmpty();

        replica.serve(true);

        assertThat(credentials.open(Bytes.of(strong))).isPresent();
        assertThat(credentials.open(Bytes.of("a-token-of-nobody-that-is-as-long-as-a-good-one")))
                .isEmpty();
    }

    /** A user that needs no password in the configuration may have been given one since. */
    @Test
    void noCommandRunsBeforeTheClientsUserIsLoaded() {
        replica.serve(false);
        Client client = new Client(start());
        Args line = Args.of("SET", "a", "1");

        assertThat(client.session.execute(line, client.replies::add)).isFalse();
        time.pass(REQUEST_MILLIS);
        client.send("SET a 1");
        assertThat(client.replies.toString()).contains("CLUSTERDOWN").contains("nothing was applied");

        replica.serve(true);
        client.send("SET a 1");
        assertThat(client.replies).endsWith(Reply.OK);
    }

    /** A client sends its whole pipeline, whatever the replies to the first commands are. */
    @Test
    void transactionStaysAtomicWhenUsersAreLoadedMidway() {
        replica.serve(false);
        Client client = new Client(start());
        assertThat(client.session.execute(Args.of("WATCH", "a"), client.replies::add))
                .isFalse();
        time.pass(REQUEST_MILLIS);
        client.send("WATCH a");
        client.send("MULTI");

        replica.serve(true);
        client.send("SET a 1");
        client.send("EXEC");

        assertThat(client.replies).hasSize(4);
        assertThat(client.replies.get(0).toString()).contains("CLUSTERDOWN");
        assertThat(client.replies.subList(1, 3)).containsExactly(Reply.OK, Reply.QUEUED);
        assertThat(client.replies.get(3).toString()).contains("a WATCH before it has failed");
    }

    /** It is also unknown who may monitor other clients or configure the node. */
    @Test
    void onlyDiagnosticCommandsRunBeforeUsersAreLoaded() {
        replica.serve(false);
        Client client = new Client(start());
        for (String line :
                List.of("MONITOR", "CONFIG SET maxmemory 1", "CLIENT PAUSE 1000", "CLIENT TRACKING ON BCAST")) {
            assertThat(client.session.execute(Args.of(line.split(" ")), client.replies::add))
                    .as(line)
                    .isFalse();
        }
        client.send("PING");
        assertThat(client.replies).containsExactly(Reply.PONG);
    }

    /** Jedis and redis-py send these first. An operator's script would block on them and never reach its INFO. */
    @Test
    void clientLibraryHandshakeRunsBeforeUsersAreLoaded() {
        replica.serve(false);
        Client client = new Client(start());

        client.send("AUTH default " + SingleNode.TOKEN);
        client.send("CLIENT SETINFO LIB-NAME jedis");
        client.send("CLIENT SETNAME watchdog");

        assertThat(client.replies).containsExactly(Reply.OK, Reply.OK, Reply.OK);
    }

    /** A node that has lost its disk has no usable replica until an operator intervenes. */
    @Test
    void leaderSuppliesTheUsersWhileTheLocalReplicaCannot() {
        Follower follower = new Follower();
        follower.own.serve(false);
        Client admin = admin();
        admin.send("ACL SETUSER default resetpass >new");
        Client revoked = follower.client("AUTH reader " + SingleNode.READER_TOKEN);
        Client early = follower.client("AUTH new");
        assertThat(early.replies).containsExactly(Credentials.USERS_NOT_LOADED);

        admin.send("ACL DELUSER reader");
        follower.tick();

        assertThat(revoked.isClosed).isTrue();
        Client late = follower.client("AUTH new");
        assertThat(late.replies).containsExactly(Reply.OK);

        admin.send("ACL SETUSER default >newer");
        follower.tick();
        late.send("AUTH newer");
        assertThat(late.replies).containsExactly(Reply.OK, Reply.OK);
    }

    @Test
    void userMissingFromTheReplicaIsDisconnectedOnceItServes() {
        Follower follower = new Follower();
        follower.own.serve(false);
        admin().send("ACL SETUSER bob on >pw +@all ~*");
        follower.tick();
        Client bob = follower.client("AUTH main/bob pw");
        assertThat(bob.replies).containsExactly(Reply.OK);

        // The local replica takes over, and has never seen this user.
        follower.own.serve(true);
        follower.tick();

        assertThat(bob.isClosed).isTrue();
    }

    /** A replica that is out of disk space answers reads for hours, and never learns of deleted users. */
    @Test
    void leaderSuppliesTheUsersWhileTheReplicaIsFarBehind() {
        Follower follower = new Follower();
        Client admin = admin();
        Client reader = follower.client("AUTH reader " + SingleNode.READER_TOKEN);
        follower.own.staleness(3_000);
        admin.send("ACL DELUSER reader");
        follower.tick();
        assertThat(reader.isClosed)
                .as("the follower soon catches up on its own")
                .isFalse();

        follower.own.staleness(11_000);
        follower.tick();
        assertThat(reader.isClosed).isTrue();

        follower.own.staleness(3_000);
        follower.tick();
        assertThat(follower.client("AUTH reader " + SingleNode.READER_TOKEN).replies)
                .as("what the replica has may still be older than that")
                .doesNotContain(Reply.OK);
    }

    /** As in Redis, a new password applies only to later logins. */
    @Test
    void authenticatedClientStaysConnectedWhenTheReplicaStops() {
        Follower follower = new Follower();
        Client client = follower.client("AUTH default " + SingleNode.TOKEN);
        Client admin = follower.client("AUTH default " + SingleNode.TOKEN);
        follower.own.follow("here");
        follower.own.lead(true);
        admin.send("ACL SETUSER default resetpass >new");
        assertThat(admin.replies).endsWith(Reply.OK);

        follower.own.serve(false);
        follower.own.reportGap();
        time.settle();
        client.send("PING");

        assertThat(client.isClosed).isFalse();
        assertThat(client.replies).endsWith(Reply.PONG);
    }

    private Client admin() {
        Client admin = new Client(start());
        admin.send("AUTH " + SingleNode.TOKEN);
        return admin;
    }

    /** A node that is not the leader. */
    private final class Follower {
        final RemoteLeaderFixture home = new RemoteLeaderFixture() {};
        final EngineReplica own = new EngineReplica("us/0", "here", time.loop());
        final Router router = Routers.of(
                new Router.Settings("here", REQUEST_MILLIS, 50, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
                Topologies.of("us here home"),
                own,
                home.new RemoteLeader(),
                time,
                new AtomicLong(1)::getAndIncrement);

        Follower() {
            own.follow("home");
        }

        Client client(String login) {
            Client client = new Client(router);
            client.send(login);
            return client;
        }

        void tick() {
            router.tick();
            answer(home.leaderReads);
            time.settle();
        }
    }

    private void answer(List<RemoteLeaderFixture.LeaderRead> requests) {
        for (RemoteLeaderFixture.LeaderRead asked : requests) {
            Args line = asked.read().args();
            Command.Query query =
                    ((Command.Read) AllCommands.TABLE.require(line)).parser().parse(line);
            asked.completion().done(replica.read(asked.read().database(), 0, query), replica.readPosition(0, 0, 0));
        }
        requests.clear();
    }
}
