// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge;

import static io.meridian.edge.RawLink.covers;
import static io.meridian.edge.RawLink.line;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.RunningCluster;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.metadata.Consistency;
import io.meridian.router.edge.protocol.EdgeRequests;
import io.meridian.router.edge.protocol.Fill;
import io.meridian.router.edge.protocol.LinkGrant;
import io.meridian.router.edge.protocol.Progress;
import io.meridian.router.edge.protocol.SessionState;
import io.meridian.router.stats.Traffic;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The commands {@code MERIDIAN EDGE} at a single node, without an edge. */
class OriginIT {
    private static final String NODE = "us-1";
    private static final String TOKEN = LocalCluster.token("us");
    private static final int METERED = 5;

    @RegisterExtension
    static final RunningCluster CLUSTER =
            new RunningCluster(ClusterPlan.oneRegion(1).with("""
              open: {id: 1, home: us}
              listed: {id: 2, home: us, allowed-ips: "127.0.0.1, 192.0.2.0/24", users: {default: {token: listed-token}}}
              signed: {id: 3, home: us, requires-signature: true, users: {default: {token: signed-token}}}
              daily: {id: 4, home: us, commands-per-day: 10, users: {default: {token: daily-token}}}
              metered: {id: 5, home: us, users: {default: {token: metered-token}}}
              slow: {id: 6, home: us, commands-per-second: 2, users: {default: {token: slow-token}}}
            anonymous-database: open
            management:
              domain: db.example.com
              token-key: a-key-for-tests-0123456789-0123456789
            """));

    private final LocalCluster cluster = CLUSTER.get();
    private final InetSocketAddress origin = cluster.resp(NODE);

    private static Args withPassword(String user, String password) {
        return EdgeRequests.linkWithPassword(Bytes.of(user), Bytes.of(password));
    }

    @Test
    void aLinkLearnsWhatTheEdgeMustEnforce() {
        try (RawLink link = new RawLink(origin)) {
            LinkGrant grant = link.login(withPassword("default+bounded.500", "listed-token"));

            assertThat(grant.databaseId()).isEqualTo(2);
            assertThat(grant.userLevel()).contains(Consistency.bounded(500));
            assertThat(grant.respLevel()).isEqualTo(Consistency.SESSION);
            assertThat(grant.restLevel()).isEqualTo(Consistency.EVENTUAL);
            assertThat(grant.hitsAllowed()).isEqualTo(Long.MAX_VALUE);
            InetAddress inside = InetAddress.ofLiteral("192.0.2.7");
            assertThat(grant.admits(inside, List.of("listed.db.example.com:443", "edge.example.com")))
                    .isTrue();
            assertThat(grant.admits(inside, List.of("other.db.example.com"))).isFalse();
            assertThat(grant.admits(InetAddress.ofLiteral("198.51.100.1"), List.of()))
                    .isFalse();
        }
    }

    @Test
    void aLinkNeedsACredentialThatAClientCouldUse() {
        try (RawLink link = new RawLink(origin)) {
            assertThat(link.refusal(withPassword("default", "wrong"))).startsWith("WRONGPASS");
            assertThat(link.refusal(EdgeRequests.linkWithToken(Bytes.of("wrong"))))
                    .startsWith("WRONGPASS");
            assertThat(link.refusal(EdgeRequests.linkWithToken(Bytes.of("signed-token"))))
                    .contains("only signed");
            assertThat(link.refusal(line("GET k"))).startsWith("NOAUTH");
            assertThat(link.refusal(EdgeRequests.read(0, line("GET k")))).contains("needs a cache link");
            assertThat(link.refusal(line("MERIDIAN EDGE LINK TOKEN"))).startsWith("ERR expected");

            assertThat(link.login(EdgeRequests.linkAnonymously()).database()).isEqualTo("open");
        }
    }

    @Test
    void aLinkRunsOnlyCacheableReadsThatItsUserMayRun() {
        try (Client client = cluster.client(NODE);
                RawLink link = new RawLink(origin)) {
            client.run("ACL SETUSER narrow on >secret ~mine:* +get +llen");
            client.run("SET mine:text 1");
            client.run("SET mine:large " + "x".repeat(2 << 20));
            var _ = link.login(withPassword("default/narrow", "secret"));

            assertThat(link.read("GET mine:text").reply()).isEqualTo(Reply.Bulk.of("1"));
            assertThat(link.refusal(EdgeRequests.read(1, line("GET mine:text"))))
                    .startsWith("NOPERM");
            assertThat(link.refusal(EdgeRequests.read(0, line("GET yours")))).startsWith("NOPERM");
            assertThat(link.refusal(EdgeRequests.read(0, line("LLEN mine:text"))))
                    .startsWith("WRONGTYPE");
            for (String command : List.of("SET mine:text 2", "TTL mine:text", "GET mine:large")) {
                assertThat(link.refusal(EdgeRequests.read(0, line(command)))).startsWith("ERR not cacheable");
            }
            assertThat(link.refusal(line("GET mine:text"))).contains("only MERIDIAN EDGE");
        }
    }

    @Test
    void aLinkReadsTheNumberedDatabasesThatItsUserMaySelect() {
        try (Client client = cluster.client(NODE);
                RawLink link = new RawLink(origin)) {
            client.run("ACL SETUSER selecting on >secret ~* +get +select");
            client.run("SET numbered 0");
            var _ = link.login(withPassword("default/selecting", "secret"));

            assertThat(Fill.of(link.send(EdgeRequests.read(1, line("GET numbered"))))
                            .reply())
                    .isEqualTo(Reply.NIL);
            assertThat(link.refusal(EdgeRequests.read(-1, line("GET numbered"))))
                    .contains("out of range");
        }
    }

    @Test
    void aFillEndsWithTheFirstKeyOrFieldThatExpires() {
        try (Client client = cluster.client(NODE);
                RawLink link = RawLink.open(origin, TOKEN)) {
            client.pipeline(List.of(
                    "SET lasting 1",
                    "SET hour 1 EX 3600",
                    "HSET fields a 1 b 2",
                    "EXPIRE fields 3600",
                    "HEXPIRE fields 600 FIELDS 1 b"));

            assertThat(link.read("MGET lasting missing").ttlMillis()).isEqualTo(Long.MAX_VALUE);
            assertThat(link.read("MGET lasting hour").ttlMillis()).isBetween(3_000_000L, 3_600_000L);
            Fill fields = link.read("HGETALL fields");
            assertThat(fields.ttlMillis()).isBetween(1L, 600_000L);
            assertThat(fields.reply()).isInstanceOf(Reply.Pairs.class);
            assertThat(fields.node()).isEqualTo(NODE);
            assertThat(covers(fields.lowerBound(), client.run("MERIDIAN TOKEN")))
                    .isTrue();
            assertThat(covers(fields.upperBound(), fields.lowerBound())).isTrue();

            client.pipeline(List.of("EXPIRE lasting 60", "HEXPIRE fields 60 FIELDS 1 a"));
            var _ = link.awaitProgress(client.run("MERIDIAN TOKEN"));
            assertThat(link.takeInvalidated()).containsExactly("lasting", "fields");
        }
    }

    @Test
    void progressFollowsTheInvalidationsThatItCoversAndEchoesThePing() {
        try (Client client = cluster.client(NODE);
                RawLink link = RawLink.open(origin, TOKEN)) {
            var _ = link.read("MGET read unchanged");
            client.pipeline(List.of("SET read 1", "SET unread 1"));
            var _ = link.awaitProgress(client.run("MERIDIAN TOKEN"));
            assertThat(link.takeInvalidated()).containsExactly("read");

            client.run("SWAPDB 0 2");
            var _ = link.awaitProgress(client.run("MERIDIAN TOKEN"));
            assertThat(link.takeInvalidated()).containsExactly(RawLink.ALL);

            assertThat(link.send(EdgeRequests.ping(7))).isEqualTo(Reply.OK);
            Progress echo = link.awaitProgress(progress -> progress.ping() == 7 && progress.sincePingMillis() > 0);
            assertThat(echo.stalenessMillis()).isLessThan(Long.MAX_VALUE);
        }
    }

    @Test
    void aLinkIsResetWhenItsUserChangesButNotWhenAnotherDoes() {
        try (Client client = cluster.client(NODE)) {
            for (String change : List.of("SETUSER ada <old", "SETUSER ada off", "SETUSER ada -get", "DELUSER ada")) {
                client.run("ACL SETUSER ada on >old >new ~* +get");
                try (RawLink link = new RawLink(origin)) {
                    var _ = link.login(withPassword("default/ada", "old"));
                    client.run("ACL SETUSER bystander on >" + change.length());
                    assertThat(link.read("GET nothing").reply()).isEqualTo(Reply.NIL);

                    assertThat(client.run("ACL " + change)).doesNotStartWith("-");
                    link.awaitReset();
                }
            }
        }
    }

    @Test
    void onlyReadsAndPlausibleHitsAreMetered() {
        try (RawLink link = RawLink.open(origin, "metered-token")) {
            Traffic.Sum before = metered();
            var _ = link.send(EdgeRequests.hits(5, 50, 50));
            var _ = link.send(EdgeRequests.ping(1));
            var _ = link.awaitProgress(progress -> progress.ping() == 1);
            assertThat(metered()).as("no hit is possible before a fill").isEqualTo(before);

            var _ = link.read("GET k");
            var _ = link.send(EdgeRequests.hits(5, 100, 200));
            assertThat(metered().readCommands()).isEqualTo(6);
            assertThat(metered().otherCommands()).isZero();
            assertThat(metered().writtenBytes() - before.writtenBytes()).isBetween(200L, 250L);

            var _ = link.send(EdgeRequests.hits(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE));
            assertThat(metered().readCommands()).isBetween(6L, 10_000_006L);
            assertThat(metered().writtenBytes()).isBetween(0L, 10_000_001_000L);
            assertThat(link.refusal(EdgeRequests.hits(-1, 0, 0))).contains("negative");
        }
    }

    private Traffic.Sum metered() {
        return cluster.node(NODE).router().traffic(METERED);
    }

    @Test
    void hitsUseUpTheQuotas() {
        try (RawLink daily = RawLink.open(origin, "daily-token");
                RawLink slow = RawLink.open(origin, "slow-token")) {
            var _ = daily.read("GET k");
            var _ = daily.awaitProgress(progress -> progress.hitsAllowed() == 9);
            assertThat(daily.send(EdgeRequests.hits(4, 0, 0))).isEqualTo(Reply.Int.of(5));
            assertThat(daily.send(EdgeRequests.hits(50, 0, 0))).isEqualTo(Reply.ZERO);
            assertThat(daily.refusal(EdgeRequests.read(0, line("GET k")))).contains("limit exceeded");

            var _ = slow.read("GET k");
            assertThat(slow.send(EdgeRequests.hits(50, 0, 0))).isEqualTo(Reply.ZERO);
        }
    }

    @Test
    void theSessionCommandsLeaveNoTraceInAClientsTransaction() {
        try (Client writer = cluster.client(NODE);
                Client client = cluster.client(NODE)) {
            writer.run("ACL SETUSER least on >least ~* +multi +exec +incr +select");
            writer.run("SET elsewhere 1");
            String token = writer.run("MERIDIAN TOKEN");
            client.pipeline(List.of("AUTH default/least least", "SELECT 3", "MULTI", "INCR counter"));

            assertThat(client.run("MERIDIAN EDGE RAISE " + token)).isEqualTo("OK");
            assertThat(client.run("MERIDIAN EDGE NONSENSE")).startsWith("-ERR unknown subcommand");
            assertThat(stateOf(client)).isEqualTo(new SessionState(token, 0, 3, Consistency.SESSION, 3));

            List<String> replies = client.pipeline(List.of("EXEC", "MERIDIAN EDGE SESSION"));
            assertThat(replies.getFirst()).isEqualTo("[1]");
            assertThat(replies.getLast()).contains(stateOf(client).token()).doesNotContain(token);
        }
    }

    private static SessionState stateOf(Client client) {
        return SessionState.of(
                RawLink.replyOf(client.send(EdgeRequests.session().bytesFrom(0).toArray(Bytes[]::new))));
    }

    @Test
    void aReportedClientOnlyRestrictsTheConnection() {
        assertThat(loginBehindEdge("192.0.2.7", "listed.db.example.com")).isEqualTo(Reply.OK);
        assertThat(loginBehindEdge("2001:db8::7", "listed.db.example.com")).isInstanceOf(Reply.Failure.class);
        assertThat(loginBehindEdge("192.0.2.7", "other.db.example.com")).isInstanceOf(Reply.Failure.class);
    }

    private Reply loginBehindEdge(String address, String serverName) {
        try (RawLink connection = new RawLink(origin)) {
            InetSocketAddress client = new InetSocketAddress(InetAddress.ofLiteral(address), 4242);
            assertThat(connection.send(EdgeRequests.client(client, Optional.of(serverName))))
                    .isEqualTo(Reply.OK);
            assertThat(connection.refusal(line("MERIDIAN EDGE CLIENT 192.0.2.7")))
                    .contains("already known");
            assertThat(connection.refusal(line("GET k")))
                    .as("the anonymous database has another endpoint")
                    .startsWith("NOAUTH");
            return connection.send(line("AUTH listed-token"));
        }
    }
}
