// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.ControlException.Kind;
import io.meridian.metadata.AccessToken;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.PlacementRecord;
import io.meridian.testkit.Await;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

/** Creates and uses managed databases in a {@link LocalCluster}, without the management API. */
public record Tenants(LocalCluster cluster) {
    public static final String OWNER = "tester";

    /** A setting for {@link ClusterPlan#with} that lets nodes show tokens again. */
    public static final String TOKEN_KEY = "management:\n  token-key: a-key-for-tests-0123456789-0123456789";

    /** A created database with its tokens. */
    public record Tenant(DatabaseRecord record, String token, String readOnlyToken, String queueReaderToken) {
        public static Tenant of(ManagedDatabases.Issued issued) {
            return new Tenant(
                    issued.record(),
                    issued.tokens().standard().orElseThrow(),
                    issued.tokens().readOnly().orElse(""),
                    issued.tokens().queueReader().orElse(""));
        }

        public int id() {
            return record.getId();
        }

        public String uuid() {
            return record.getUuid();
        }

        public String name() {
            return record.getName();
        }
    }

    /** Returns the least that a creation needs. */
    public static DatabaseRecord.Builder draft(String label, String home) {
        return DatabaseRecord.newBuilder()
                .setLabel(label)
                .setOwner(OWNER)
                .setPlacement(PlacementRecord.newBuilder().setHome(home));
    }

    /** Returns the service of a running node. */
    public ManagedDatabases on(String node) {
        return cluster.node(node).catalog().databases();
    }

    /** An active database, from the node's latest records if the metadata group answers. */
    public Optional<DatabaseRecord> find(String node, String uuid) {
        return records(node).find(uuid).filter(Tenants::isActive);
    }

    /** An owner's active databases; as current as {@link #find}. */
    public List<DatabaseRecord> list(String node, String owner) {
        return records(node).ownedBy(owner).filter(Tenants::isActive).toList();
    }

    private DatabaseRecords records(String node) {
        var _ = cluster.node(node).catalog().records().trySync();
        return on(node).records();
    }

    private static boolean isActive(DatabaseRecord record) {
        return record.getState() == DatabaseRecord.State.ACTIVE;
    }

    /** Creates a database in the first region, with all other regions as read regions. */
    public Tenant create(String node, String label) {
        return create(node, label, cluster.plan().regions().getFirst());
    }

    /** Creates a database with all other regions as read regions. */
    public Tenant create(String node, String label, String home) {
        DatabaseRecord.Builder draft = draft(label, home);
        cluster.plan().regions().stream()
                .filter(region -> !region.equals(home))
                .forEach(draft.getPlacementBuilder()::addReadRegions);
        return create(node, draft);
    }

    /**
     * Creates a database through a node, retrying while the cluster elects leaders, and waits until all running nodes
     * know it.
     */
    public Tenant create(String node, DatabaseRecord.Builder draft) {
        String requestId = UUID.randomUUID().toString();
        AtomicReference<Optional<Tenant>> created = new AtomicReference<>(Optional.empty());
        AtomicReference<String> failure = new AtomicReference<>("");
        Await.until(() -> "the creation of " + draft.getLabel() + ": " + failure.get(), () -> {
            try {
                ManagedDatabases.Issued issued = on(node).create(draft.build(), requestId);
                // Without a token key, a repeated request cannot show the tokens.
                boolean isShown = issued.tokens().standard().isPresent();
                created.set(Optional.of(Tenant.of(
                        isShown ? issued : on(node).rotateTokens(issued.record().getUuid()))));
                return true;
            } catch (ControlException failed) {
                if (!Set.of(Kind.UNAVAILABLE, Kind.UNKNOWN, Kind.NEEDS_UPGRADE).contains(failed.kind())) {
                    throw failed;
                }
                failure.set(failed.getMessage());
                return false;
            }
        });
        Tenant tenant = created.get().orElseThrow();
        cluster.plan().nodes().stream().filter(cluster::isServing).forEach(other -> awaitServed(other, tenant));
        return tenant;
    }

    /** Waits until a node's catalog has a database with its current token. */
    public void awaitServed(String node, Tenant tenant) {
        Await.until(node + " serves " + tenant.name(), () -> knowsToken(node, tenant.token()));
    }

    public boolean knowsToken(String node, String token) {
        return cluster.node(node)
                .router()
                .catalog()
                .login(AccessToken.of(token))
                .isPresent();
    }

    /** Connects to a database through a node, as its default user. */
    public Client client(String node, Tenant tenant) {
        return Client.open(node, cluster.resp(node), 3, "default", tenant.token());
    }
}
