// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.engine.FeatureLevels;
import io.meridian.testkit.Await;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A node with a Kafka port that all test classes of the JVM share. Register it as an extension in an instance field.
 * Clients without SASL share its anonymous database, so tests name their topics and groups with {@link #unique}.
 *
 * <p>A test that stops nodes or needs other settings starts a {@link LocalCluster} from {@link #plan}, and uses
 * {@link KafkaClients#of}.
 */
public final class KafkaFixture implements BeforeEachCallback {
    /** JRaft allows one replica per group and node name in a JVM, so no other test's cluster may have this region. */
    public static final String REGION = "topics";

    public static final String NODE = REGION + "-1";

    private static final AtomicInteger NAMES = new AtomicInteger();

    private @Nullable LocalCluster cluster;

    /** JUnit closes it after the last test. */
    private record Shared(RunningCluster running, ExtensionContext root) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            running.afterAll(root);
        }
    }

    /** Adds Kafka ports and an anonymous database. Lines that follow, indented by two spaces, extend "kafka". */
    public static ClusterPlan plan(ClusterPlan base) {
        return base.with("anonymous-database: default").withKafka();
    }

    /** A name that no other test has. */
    public static String unique(String prefix) {
        return prefix + "-" + NAMES.incrementAndGet();
    }

    /** Waits until the default database's group has the feature level for topics, as far as a node knows. */
    public static void awaitTopics(LocalCluster cluster, String node) {
        String group = cluster.plan().regions().getFirst() + "/0";
        Await.until(
                node + " can serve topics",
                () -> cluster.node(node).router().views().stream()
                        .anyMatch(view -> view.group().equals(group) && view.featureLevel() >= FeatureLevels.LEVEL_3));
    }

    @Override
    public void beforeEach(ExtensionContext context) throws Exception {
        ExtensionContext root = context.getRoot();
        ExtensionContext.Store store = root.getStore(ExtensionContext.Namespace.GLOBAL);
        Shared shared = store.get(Shared.class, Shared.class);
        if (shared == null) {
            RunningCluster running = new RunningCluster(
                    plan(new ClusterPlan(List.of(REGION), 1, 0, "").with(ManagementClient.SETTINGS)));
            running.beforeAll(root);
            shared = new Shared(running, root);
            store.put(Shared.class, shared);
        }
        cluster = shared.running().get();
        awaitTopics(cluster, NODE);
    }

    public LocalCluster cluster() {
        return Objects.requireNonNull(cluster);
    }

    /** Clients of the anonymous database. */
    public KafkaClients clients() {
        return KafkaClients.of(cluster(), NODE);
    }

    /** Creates a managed database. */
    public Tenant newTenant() {
        return new Tenants(cluster()).create(NODE, unique("kafka"));
    }
}
