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
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The users behind the console port's REST API, on a node without a token key and with an anonymous database. */
@Tag("long")
final class RestMountUsersIT {
    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(1)
            .with("anonymous-database: default")
            .with(ManagementClient.SETTINGS.replaceAll("  token-key: .*\n", "")));

    private final LocalCluster cluster = CLUSTER.get();
    private final ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
    private final ManagementClient root = ManagementClient.of(cluster, "us-1", "root");

    @Test
    void aKeyNeedsNoTokenAndFollowsChangesOfTheStandardUser() {
        JsonNode database = alice.create("Keyless");
        String rest = pathOf(database) + "/rest";
        assertThat(alice.get(pathOf(database)).body()).doesNotContain("mdb_");

        alice.post(rest, "['ACL','SETUSER','default','resetpass','>another-password']")
                .ok();
        assertThat(alice.get(rest + "/acl/whoami").body()).contains("default");

        alice.post(rest, "['ACL','SETUSER','default','off']").ok();
        alice.get(rest + "/ping").fails(403, "disabled the database's user 'default'");

        alice.post("/v2/redis/reset-password/" + idOf(database), "").ok();
        alice.get(rest + "/ping").ok();
    }

    @Test
    void anOperatorsStreamInADatabaseWithoutPasswordsSurvivesAnAclChange() throws IOException {
        String rest = pathOf(root.get("/v2/redis/databases").ok().get(0)) + "/rest";
        root.post(rest, "['ACL','SETUSER','default','nopass']").ok();
        try (RawConnection listener = new RawConnection(root)) {
            listener.send("GET", rest + "/subscribe/news", "");
            assertThat(listener.event()).isEqualTo("data: subscribe,news,1");

            root.post(rest, "['ACL','SETUSER','bob','on']").ok();
            root.get(rest + "/publish/news/hello").ok();

            assertThat(listener.event()).isEqualTo("data: message,news,hello");
        } finally {
            root.post(rest, "['ACL','SETUSER','default','>" + LocalCluster.token("us") + "']")
                    .ok();
        }
    }

    @Test
    void aConfiguredTokenOpensItsDatabaseAndNoCredentialOpensNone() {
        ManagementClient token = alice.with("Authorization", "Bearer " + LocalCluster.token("us"));
        JsonNode own = token.get("/v2/redis/databases").ok();

        assertThat(own).hasSize(1);
        assertThat(token.get("/v2/account").ok().get("database_id").asText()).isEqualTo(idOf(own.get(0)));
        token.get(pathOf(own.get(0)) + "/rest/ping").ok();
        alice.with("Authorization", "Bearer wrong")
                .get(pathOf(own.get(0)) + "/rest/ping")
                .fails(401, "wrong");
    }
}
