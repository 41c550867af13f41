// SPDX-License-Identifier: Apache-2.0
package io.meridian.tenancy;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.Rest;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Logins to a created database in a distant region that has no replica of it. */
@Tag("long")
class RemoteTenantIT {
    private static final String HOME = "eu-1";
    private static final String FAR = "us-1";

    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(new ClusterPlan(List.of("eu", "us"), 1, 100, ""));

    private final Tenants tenants = new Tenants(CLUSTER.get());

    @Test
    void newAndRotatedTokensWorkAtTheFirstAttempt() {
        // Waits until the cluster can create databases, and has the group for them.
        tenants.create(HOME, Tenants.draft("first", "eu"));

        Tenant created = Tenant.of(tenants.on(HOME)
                .create(Tenants.draft("second", "eu").build(), UUID.randomUUID().toString()));
        try (Rest rest = Rest.open(CLUSTER.get().restUrl(FAR), created.token())) {
            assertThat(rest.send("[\"SET\",\"k\",\"v\"]").status()).isEqualTo(200);
        }
        assertThat(CLUSTER.get().node(FAR).router().hasReplica(created.record().getFirstGroup()))
                .isFalse();

        Tenant rotated = Tenant.of(tenants.on(HOME).rotateTokens(created.uuid()));
        try (Client client = tenants.client(FAR, rotated)) {
            assertThat(client.run("GET k")).isEqualTo("v");
            assertThat(client.run("AUTH " + created.token())).contains("WRONGPASS");
        }
    }

    @Test
    void aclUserOfAnIdleDatabaseLogsInAtTheFirstAttemptAndIsDisconnectedWhenDeleted() {
        Tenant tenant = tenants.create(HOME, Tenants.draft("shop", "eu"));
        try (Client admin = tenants.client(HOME, tenant)) {
            admin.run("ACL SETUSER bob on +@all ~* >pw");
            assertThat(CLUSTER.get().node(FAR).router().layouts().active()).doesNotContain(tenant.id());

            try (Rest rest = Rest.open(CLUSTER.get().restUrl(FAR), admin.run("ACL RESTTOKEN bob pw"));
                    Client bob = CLUSTER.get().client(FAR)) {
                assertThat(rest.send("[\"SET\",\"k\",\"v\"]").status()).isEqualTo(200);
                assertThat(bob.run("AUTH " + tenant.name() + "/bob pw")).isEqualTo("OK");

                admin.run("ACL DELUSER bob");

                Await.until(
                        "bob's clients are disconnected",
                        () -> CLUSTER.get()
                                        .node(FAR)
                                        .router()
                                        .sessions()
                                        .stats(tenant.id())
                                        .connected()
                                == 0);
            }
        }
    }
}
