// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Gives each test a new database on a node that all test classes of the JVM share. Register it as an extension in an
 * instance field. A test that stops nodes or needs other settings starts its own cluster with {@link #SETTINGS}.
 */
public final class QueueFixture implements BeforeEachCallback, AfterEachCallback {
    /** JRaft allows one replica per group and node name in a JVM, so no other test's cluster may have this region. */
    public static final String REGION = "shared";

    public static final String NODE = REGION + "-1";

    /** Allows loopback destinations only. Further lines that are indented by two spaces extend "queue". */
    public static final String SETTINGS = ManagementClient.SETTINGS + """

            queue:
              destinations:
                allow: 127.0.0.0/8, ::1, no-public""";

    private static final AtomicInteger DATABASES = new AtomicInteger();

    private @Nullable LocalCluster cluster;
    private @Nullable Tenant tenant;
    private @Nullable Receiver receiver;

    /** JUnit closes it after the last test. */
    private record Shared(RunningCluster running, ExtensionContext root) implements AutoCloseable {
        static Shared start(ExtensionContext root) {
            RunningCluster running = new RunningCluster(new ClusterPlan(List.of(REGION), 1, 0, "").with(SETTINGS));
            try {
                running.beforeAll(root);
            } catch (Exception failed) {
                throw new IllegalStateException("the shared node did not start", failed);
            }
            return new Shared(running, root);
        }

        @Override
        public void close() throws IOException {
            running.afterAll(root);
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        ExtensionContext root = context.getRoot();
        ExtensionContext.Store store = root.getStore(ExtensionContext.Namespace.GLOBAL);
        Shared shared = store.get(Shared.class, Shared.class);
        if (shared == null) {
            shared = Shared.start(root);
            store.put(Shared.class, shared);
        }
        cluster = shared.running().get();
        tenant = new Tenants(cluster).create(NODE, "queue-" + DATABASES.incrementAndGet());
    }

    /** Deletes the database, so that none of its retries reaches a port that a later test has been given. */
    @Override
    public void afterEach(ExtensionContext context) {
        if (tenant != null) {
            ManagementClient.of(cluster(), NODE, "root")
                    .delete("/v2/redis/database/" + tenant.uuid())
                    .ok();
        }
        if (receiver != null) {
            receiver.close();
        }
    }

    public LocalCluster cluster() {
        return Objects.requireNonNull(cluster);
    }

    public Tenant tenant() {
        return Objects.requireNonNull(tenant);
    }

    public QueueClient client() {
        return QueueClient.of(cluster(), NODE, tenant());
    }

    /** This test's receiver, which is started on first use. */
    public Receiver receiver() {
        if (receiver == null) {
            receiver = Receiver.start();
        }
        return receiver;
    }

    /** See {@link QueueClient#runChecks}. */
    public void runChecks(String script, int checksMin) {
        client().runChecks(script, checksMin);
    }
}
