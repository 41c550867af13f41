// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.identity;

import io.meridian.control.common.ControlConfig;
import io.meridian.control.doctor.Finding;
import io.meridian.metadata.Topology;
import io.meridian.proto.Hello;
import io.meridian.store.Replica;
import io.meridian.store.Store;
import io.meridian.store.files.FileErrors;
import io.meridian.store.identity.ClusterIdentity;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles calls from another incarnation of the cluster: quarantines this node if it is the one that bootstrapped by
 * mistake, and otherwise reports them to the doctor. Thread-safe.
 */
public final class IncarnationGuard implements ClusterIdentity.RunningNode {
    private static final Logger LOG = LoggerFactory.getLogger(IncarnationGuard.class);

    private static final int PEERS_MAX = 64;

    /** A refused peer retries every few seconds, so one that has been silent for this long is gone. */
    private static final long REPORTED_NANOS = Duration.ofSeconds(15).toNanos();

    private static final String REMEDY =
            "Delete nothing: either side may have the only copy of its data. Decide which side to keep. Stop "
                    + "the nodes of the other side, move their data directories aside, and start them with "
                    + "'initial-cluster-state: existing': see 'Two incarnations' in docs/operations/members.md.";

    private final ControlConfig config;
    private final ClusterIdentity identity;
    private final Store store;
    private final Supplier<Topology> topology;
    private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();
    // The call that has made this node stop serving; null if there is none. Set and cleared under the monitor.
    private volatile @Nullable Dispute dispute;
    private final Consumer<String> restart;

    private record Dispute(Hello hello, String reason) {}

    private record Refusal(String reason, long atNanos) {}

    private IncarnationGuard(
            ControlConfig config,
            ClusterIdentity identity,
            Store store,
            Supplier<Topology> topology,
            Consumer<String> restart) {
        this.restart = restart;
        this.config = config;
        this.identity = identity;
        this.store = store;
        this.topology = topology;
    }

    /**
     * Connects the identity to the running node; call it before the peer port opens.
     *
     * @param restart makes the node stop serving and examine its data directory again, for the given reason
     */
    public static IncarnationGuard attach(
            ControlConfig config,
            ClusterIdentity identity,
            Store store,
            Supplier<Topology> topology,
            Consumer<String> restart) {
        IncarnationGuard guard = new IncarnationGuard(config, identity, store, topology, restart);
        identity.attach(guard);
        return guard;
    }

    @Override
    public Map<String, Long> incarnations() {
        Map<String, Long> applied = new HashMap<>();
        for (Replica replica : store.replicas()) {
            // A group that is removed and added again has another incarnation in the same cluster.
            if (replica.membership().lineage().getSince() == 0 && replica.incarnation() != 0) {
                applied.put(replica.group(), replica.incarnation());
            }
        }
        return applied;
    }

    @Override
    public boolean isOnlyMember() {
        Topology now = topology.get();
        return now.version() == 0 && now.nodes().size() == 1;
    }

    @Override
    public void refused(Hello hello, String reason) {
        forgetSilentPeers();
        if (refusals.size() < PEERS_MAX || refusals.containsKey(hello.getFromNode())) {
            refusals.put(hello.getFromNode(), new Refusal(reason, store.clock().nanos()));
        }
        if (config.join().mayBootstrap(Instant.ofEpochMilli(identity.createdMillis())) && mustStop(hello)) {
            // At once, because closing the ports takes time.
            dispute(new Dispute(hello, reason));
        }
    }

    private boolean mustStop(Hello hello) {
        return QuarantineRule.mustStop(
                config.region(), topology.get(), identity, hello.getFromNode(), hello.getOrigin());
    }

    private synchronized void dispute(@Nullable Dispute now) {
        dispute = now;
        identity.disputed(now != null);
    }

    /**
     * Quarantines a node that has stopped serving, or lets it serve again if its log shows that it has added members.
     * Call it about once a second; it takes a group's lock and writes a file.
     */
    public void tick() {
        Dispute open = dispute;
        if (open == null) {
            return;
        }
        if (!mustStop(open.hello())) {
            dispute(null);
        } else if (identity.conflictWith(open.hello().getOrigin()).isPresent() || hasNeverAddedNodes()) {
            try {
                new BootstrapFiles(config.data()).quarantine(open.hello().getFromNode());
                restart.accept(open.reason());
            } catch (IOException failed) {
                LOG.error(
                        "this node has stopped serving, but cannot record its quarantine yet: {}",
                        FileErrors.text(failed));
            }
        }
    }

    /** Checks the log: after a crash, the topology file may lack a change that other nodes have already seen. */
    private boolean hasNeverAddedNodes() {
        return store.replica(topology.get().metadataGroup().id().toString())
                .filter(replica -> replica.isLeader() && replica.metadata().version() == 0)
                .isPresent();
    }

    private void forgetSilentPeers() {
        refusals.values().removeIf(refusal -> store.clock().nanos() - refusal.atNanos() > REPORTED_NANOS);
    }

    /** One finding for each node of another incarnation that keeps calling. */
    public List<Finding> findings() {
        forgetSilentPeers();
        return refusals.values().stream()
                .map(Refusal::reason)
                .sorted()
                .map(reason -> new Finding(Finding.Severity.CRITICAL, "other-incarnation", reason, REMEDY))
                .toList();
    }
}
