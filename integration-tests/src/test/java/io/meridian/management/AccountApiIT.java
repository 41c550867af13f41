// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static io.meridian.cluster.ManagementClient.idOf;
import static io.meridian.cluster.ManagementClient.pathOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.RunningCluster;
import io.meridian.management.identity.FailedLogins;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Who may see and change what: accounts, operators, teams, API keys and the audit logs. */
final class AccountApiIT {
    private static final String MEMBER = "/v2/teams/member";

    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(new ClusterPlan(List.of("us", "eu"), 1, 0, "")
            .with(ManagementClient.SETTINGS)
            .with("  per-owner: {databases: 4, dedicated: 0, teams: 20, members: 3, api-keys: 4, audit-entries: 6}"));

    private final LocalCluster cluster = CLUSTER.get();
    private final String eu = cluster.consoleUrl("eu-1");
    private final ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
    private final ManagementClient bob = ManagementClient.of(cluster, "us-1", "bob");
    private final ManagementClient carol = ManagementClient.of(cluster, "us-1", "carol");
    private final ManagementClient root = ManagementClient.of(cluster, "us-1", "root");

    @BeforeAll
    static void awaitFeatureLevel() {
        ManagementClient.of(CLUSTER.get(), "us-1", "root").create("first", ",'read_regions':['eu']");
    }

    @Test
    void anOperatorCreatesDisablesAndDeletesAnAccount() {
        alice.post("/v2/accounts", "{'email':'ci@example.com'}").fails(403, "only an operator");
        alice.get("/v2/accounts").fails(403, "only an operator");
        root.post("/v2/accounts", "{'email':'Alice@example.com'}").fails(409, "has this address");
        root.send("PATCH", "/v2/accounts/alice", "{'disabled':true}").fails(409, "part of the configuration");
        String path = "/v2/accounts/"
                + root.post("/v2/accounts", "{'email':'CI@example.com'}")
                        .ok()
                        .get("name")
                        .asText();
        String key = root.post("/v2/api-key", "{'name':'ci','account':'ci@example.com'}")
                .ok()
                .get("api_key")
                .asText();
        ManagementClient ci =
                new ManagementClient(eu, Map.of("X-Forwarded-For", "192.0.2.200")).as("ci@example.com", key);
        String team = newTeam();
        var _ = alice.post(MEMBER, member(team, "ci@example.com", "dev")).ok();
        assertThat(ci.get("/v2/teams").ok().findValuesAsText("team_id")).containsExactly(team);

        var _ = root.send("PATCH", path, "{'disabled':true}").ok();
        ci.get("/v2/teams").fails(401, "wrong");
        root.delete(path).fails(409, "is in a team");
        var _ = alice.send("DELETE", MEMBER, member(team, "ci@example.com", "")).ok();
        var _ = root.send("PATCH", path, "{'disabled':false}").ok();
        assertThat(ci.get("/v2/teams").ok()).isEmpty();

        var _ = root.delete(path).ok();
        ci.get("/v2/teams").fails(401, "wrong");
        assertThat(root.get("/v2/accounts").ok().findValuesAsText("name")).containsExactly("alice", "bob", "carol");
    }

    @Test
    void onlyATeamsManagersSeeAndChangeItsInvitations() {
        String team = newTeam();
        var _ = alice.post(MEMBER, member(team, "bob", "dev")).ok();
        String body = "{'email':'Dan@example.com','team_id':'" + team + "'}";
        bob.post("/v2/invitation", body).fails(403, "owner and admins");
        carol.post("/v2/invitation", body).fails(404, "no such team");
        alice.post("/v2/invitation", "{'email':'dan@example.com'}").fails(400, "only an operator");
        var _ = alice.post("/v2/invitation", body).ok();
        String id = alice.post("/v2/invitation", body).ok().get("invitation_id").asText();

        assertThat(alice.at(eu).get("/v2/invitations").ok().findValuesAsText("email"))
                .containsExactly("dan@example.com");
        assertThat(bob.get("/v2/invitations").ok()).isEmpty();
        bob.delete("/v2/invitation/" + id).fails(404, "no such invitation");
        var _ = alice.delete("/v2/team/" + team).ok();
        assertThat(root.get("/v2/invitations").ok()).isEmpty();
    }

    @Test
    void anInvitationEndsWithItsAuthorsRightsAndWithTheMembership() {
        String team = newTeam();
        var _ = alice.post(MEMBER, member(team, "bob", "admin")).ok();
        var _ = bob.post("/v2/invitation", "{'email':'private@example.com','team_id':'" + team + "'}")
                .ok();
        var _ = alice.post("/v2/invitation", "{'email':'cy@example.com','team_id':'" + team + "'}")
                .ok();
        String cy = root.post("/v2/accounts", "{'email':'cy@example.com'}")
                .ok()
                .get("name")
                .asText();
        assertThat(alice.get("/v2/invitations").ok()).hasSize(2);

        var _ = alice.post(MEMBER, member(team, "cy@example.com", "dev")).ok();
        var _ = alice.send("DELETE", MEMBER, member(team, "bob", "")).ok();
        var _ = alice.post(MEMBER, member(team, "bob", "admin")).ok();

        assertThat(alice.get("/v2/invitations").ok()).isEmpty();
        var _ = alice.delete("/v2/team/" + team).ok();
        var _ = root.delete("/v2/accounts/" + cy).ok();
    }

    @Test
    void aJoinBundleIsHandedOutOnceAtAnyNode() {
        String claim = "{'id':'" + "a".repeat(64) + "'}";
        String bundle = claim.replace("}", ",'ciphertext':'sealed'}");
        ManagementClient anyone = new ManagementClient(eu, Map.of());
        alice.post("/v2/join-bundle", bundle).fails(403, "only an operator");
        var _ = root.post("/v2/join-bundle", bundle).ok();

        assertThat(anyone.post("/v2/join-bundle/claim", claim)
                        .ok()
                        .get("ciphertext")
                        .asText())
                .isEqualTo("sealed");
        anyone.post("/v2/join-bundle/claim", claim).fails(404, "has expired or was used");
    }

    private String newTeam() {
        return alice.post("/v2/team", "{'team_name':'" + UUID.randomUUID() + "'}")
                .ok()
                .get("team_id")
                .asText();
    }

    private static String member(String team, String account, String role) {
        return "{'team_id':'%s','member_email':'%s','member_role':'%s'}".formatted(team, account, role);
    }

    /** Creates a key, and uses it at the other node. Its failed logins count against an address of its own. */
    private ManagementClient keyOf(ManagementClient creator, String moreFields) {
        JsonNode key =
                creator.post("/v2/api-key", "{'name':'ci'" + moreFields + "}").ok();
        return creator.at(eu)
                .as(key.get("account").asText(), key.get("api_key").asText())
                .with(
                        "X-Forwarded-For",
                        "2001:db8:" + key.get("api_key_id").asText().substring(0, 4) + "::1");
    }

    private ManagementClient teamKey(ManagementClient creator, String team) {
        return keyOf(creator, ",'team_id':'" + team + "'");
    }

    private static JsonNode create(ManagementClient owner, String label) {
        return owner.create(label, ",'read_regions':['eu']");
    }

    @Test
    void aTeamsKeySeesOnlyThatTeamsDatabases() {
        String team = newTeam();
        String other = newTeam();
        ManagementClient ofTeam = teamKey(alice, team);
        JsonNode own = create(alice, "own");
        JsonNode shared = create(ofTeam, "shared");

        assertThat(ofTeam.labels()).containsExactly("shared");
        assertThat(alice.labels()).contains("own").doesNotContain("shared");
        String missing = ofTeam.get("/v2/redis/database/" + UUID.randomUUID()).body();
        for (ManagementClient.Answer answer : List.of(
                ofTeam.get(pathOf(own)),
                ofTeam.delete(pathOf(own)),
                ofTeam.post("/v2/redis/reset-password/" + idOf(own), ""),
                ofTeam.post("/v2/redis/move-to-team", "{'database_id':'" + idOf(own) + "','team_id':'" + team + "'}"),
                bob.send("PATCH", pathOf(shared), "{'budget':1}"))) {
            assertThat(answer.status()).isEqualTo(404);
            assertThat(answer.body()).isEqualTo(missing);
        }
        assertThat(ofTeam.get("/v2/teams").ok().findValuesAsText("team_id")).containsExactly(team);
        ofTeam.get("/v2/teams/" + other).fails(404, "no such team");
        ofTeam.post("/v2/api-key", "{'name':'x','team_id':'" + other + "'}").fails(404, "no such team");
        ofTeam.post("/v2/api-key", "{'name':'x','team_id':''}").fails(404, "no such team");
        ofTeam.post("/v2/team", "{'team_name':'x'}").fails(403, "cannot create teams");
        ofTeam.send("PATCH", pathOf(shared), "{'owner':'alice'}").fails(403, "only an operator");
        assertThat(ofTeam.get("/v2/api-keys").ok().findValuesAsText("team_id")).containsExactly(team);

        alice.post("/v2/redis/move-to-team", "{'database_id':'" + idOf(own) + "','team_id':'" + team + "'}")
                .ok();
        assertThat(ofTeam.labels()).containsExactly("own", "shared");
        alice.get(pathOf(own)).fails(404, "no such database");
        alice.delete("/v2/team/" + team).fails(409, "the team has databases");
        ofTeam.delete(pathOf(own)).ok();
        ofTeam.delete(pathOf(shared)).ok();
        alice.delete("/v2/team/" + team).ok();
        ofTeam.get("/v2/redis/databases").fails(401, "wrong");
    }

    @Test
    void rolesLimitMembersAndRemovalEndsTheirAccess() {
        String team = newTeam();
        bob.post(MEMBER, member(team, "bob", "admin")).fails(404, "no such team");
        alice.post(MEMBER, member(team, "bob", "owner")).fails(400, "admin, dev or finance");
        alice.post(MEMBER, member(team, "nobody", "dev")).fails(404, "no such account");
        alice.post(MEMBER, member(team, "bob", "dev")).ok();
        ManagementClient dev = teamKey(bob, team);
        JsonNode database = create(dev, "by-dev");

        dev.post(MEMBER, member(team, "carol", "dev")).fails(403, "owner and admins");
        dev.post("/v2/redis/move-to-team", "{'database_id':'" + idOf(database) + "','team_id':'x'}")
                .fails(403, "admins");
        alice.post(MEMBER, member(team, "bob", "finance")).ok();
        dev.get(pathOf(database)).fails(403, "'finance' has no access to databases");
        alice.post(MEMBER, member(team, "bob", "admin")).ok();
        dev.post(MEMBER, member(team, "carol", "dev")).ok();
        dev.send("DELETE", MEMBER, member(team, "alice@example.com", "")).fails(409, "owner cannot be removed");
        dev.delete("/v2/team/" + team).fails(403, "only a team's owner");
        assertThat(carol.get("/v2/teams/" + team).ok().findValuesAsText("member_email"))
                .containsExactly("alice@example.com", "bob", "carol");
        assertThat(carol.get("/v2/api-keys").ok().findValuesAsText("team_id")).doesNotContain(team);

        alice.send("DELETE", MEMBER, member(team, "bob", "")).ok();
        dev.get(pathOf(database)).fails(401, "wrong");
        alice.post(MEMBER, member(team, "bob", "dev")).ok();
        dev.get(pathOf(database)).fails(401, "wrong");
    }

    @Test
    void aReadOnlyKeyChangesNothingAndNeverSeesTheStandardToken() {
        JsonNode database = create(bob, "watched");
        ManagementClient reader = keyOf(bob, ",'read_only':true");

        for (String path : List.of(pathOf(database), "/v2/redis/databases?credentials=show")) {
            assertThat(reader.get(path).body())
                    .contains(database.get("read_only_rest_token").asText())
                    .doesNotContain(
                            database.get("password").asText(),
                            database.get("signing_key").asText());
        }
        reader.delete("/v2/redis/database/readonly-check-nonexistent").fails(403, "Readonly API key");
        reader.post("/v2/api-key", "{'name':'stronger'}").fails(403, "Readonly API key");

        JsonNode listed = bob.get("/v2/api-keys").ok().findParent("api_key_id");
        assertThat(listed.has("api_key")).isFalse();
        String revoke = "/v2/api-key/" + listed.get("api_key_id").asText();
        carol.delete(revoke).fails(404, "no such API key");
        bob.delete(revoke).ok();
        reader.get(pathOf(database)).fails(401, "wrong");
    }

    @Test
    void onlyAnAdminOperatorSeesTokensOrChangesAnything() {
        JsonNode database = root.create("given", ",'read_regions':['eu'],'owner':'carol'");
        ManagementClient viewer = root.with("Authorization", "Bearer viewer-key");

        assertThat(carol.get(pathOf(database)).ok().get("password")).isEqualTo(database.get("password"));
        assertThat(viewer.labels()).contains("default", "given");
        assertThat(viewer.get(pathOf(database)).body()).contains("given").doesNotContain("mdb_", "signing_key");
        viewer.delete(pathOf(database)).fails(403, "require the role 'admin'");
        root.post("/v2/api-key", "{'name':'x'}").fails(400, "must name the account");
        bob.post("/v2/api-key", "{'name':'x','account':'carol'}").fails(403, "only an operator");
        assertThat(keyOf(root, ",'account':'carol'").labels()).containsExactly("given");
    }

    @Test
    void limitsHoldForConcurrentRequestsAtTwoNodes() {
        ManagementClient owner = teamKey(alice, newTeam());
        String body = "{'name':'racer-%d','primary_region':'us','read_regions':['eu']}";

        List<CompletableFuture<Integer>> statuses = IntStream.range(0, 8)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> owner.at(i % 2 == 0 ? eu : alice.url())
                                .post("/v2/redis/database", body.formatted(i))
                                .status(),
                        Thread::startVirtualThread))
                .toList();

        assertThat(statuses.stream().map(CompletableFuture::join).sorted())
                .containsExactly(200, 200, 200, 200, 409, 409, 409, 409);
        owner.post("/v2/redis/database", body.formatted(9)).fails(409, "management.per-owner.databases");
        ManagementClient.Answer page = owner.get("/v2/redis/databases?offset=1&limit=2");
        assertThat(page.ok().findValuesAsText("database_name"))
                .isEqualTo(owner.labels().subList(1, 3));
        assertThat(page.headers().firstValue("X-Total-Count")).contains("4");
        owner.send("PATCH", pathOf(page.ok().get(0)), "{'dedicated':true}").fails(409, "per-owner.dedicated");
        for (int i = 1; i < 4; i++) {
            owner.post("/v2/api-key", "{'name':'more'}").ok();
        }
        owner.post("/v2/api-key", "{'name':'more'}").fails(409, "per-owner.api-keys");
    }

    @Test
    void theAuditLogIsTheSameOnEveryNodeAndKeepsTheLatestEntries() {
        ManagementClient owner = teamKey(alice, newTeam()).with("X-Forwarded-For", "192.0.2.7");
        JsonNode database = create(owner, "audited");
        for (int budget = 1; budget <= 6; budget++) {
            owner.send("PATCH", pathOf(database), "{'budget':" + budget + "}").ok();
        }
        owner.send("PATCH", pathOf(database), "{'budget':6}").ok();
        owner.send("PATCH", pathOf(database), "{'plan':'gold'}").fails(400, "plan");
        owner.delete(pathOf(database)).ok();

        JsonNode entries = owner.get("/auditlogs").ok();

        assertThat(owner.at(alice.url()).get("/v2/auditlogs").ok()).isEqualTo(entries);
        assertThat(entries.findValuesAsText("secondary_entity"))
                .hasSize(6)
                .startsWith("audited", "audited: budget 6", "audited: budget 5");
        assertThat(entries.get(0).toString())
                .contains(
                        "\"Delete Database\"",
                        "\"account alice\"",
                        "\"API_KEY - ci\"",
                        "\"192.0.2.7\"",
                        idOf(database));
        assertThat(bob.get("/auditlogs?owner="
                                + entries.get(0).get("customer_id").asText())
                        .body())
                .doesNotContain("audited");
    }

    @Test
    void guessingSlowsDownOnlyWrongKeysFromTheGuessersNetwork() {
        ManagementClient generated = teamKey(alice, newTeam()).at(alice.url());
        ManagementClient guesser = alice.with("X-Forwarded-For", "2001:db8:0:ffff::1");
        new ManagementClient(alice.url(), Map.of()).get("/v2/teams").fails(401, "credentials are required");
        guesser.as("bob", "alice-key").get("/v2/teams").fails(401, "the name or the API key is wrong");
        guesser.as("alice", "mak_" + "A".repeat(43)).get("/v2/teams").fails(401, "wrong");
        guesser.with("Authorization", "Basic !").get("/v2/teams").fails(401, "wrong");
        AtomicInteger guesses = new AtomicInteger(3);

        Await.until(
                "guesses are refused",
                () -> guesser.as("alice", "guess-" + guesses.incrementAndGet())
                                .get("/v2/teams")
                                .status()
                        == 429);

        assertThat(guesses.get()).isGreaterThan(FailedLogins.BURST);
        // One more guess is allowed every few seconds, which a slow machine may take between two requests.
        Await.until("a guess from the same network waits for its refusal", () -> {
            long start = System.nanoTime();
            int status = alice.with("X-Forwarded-For", "2001:db8:0:ffff::2")
                    .as("alice", "guess")
                    .get("/v2/teams")
                    .status();
            return status == 429 && System.nanoTime() - start >= 1_000_000_000L;
        });
        guesser.get("/v2/teams").ok();
        guesser.as("root", "root-key").get("/v2/cluster/status").ok();
        generated.with("X-Forwarded-For", "2001:db8:0:ffff::1").get("/v2/teams").ok();
        alice.with("X-Forwarded-For", "2001:db8:0:fffe::1")
                .as("alice", "guess")
                .get("/v2/teams")
                .fails(401, "wrong");
    }
}
