// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.control.common.ControlConfig;
import io.meridian.control.identity.BootstrapFiles;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.Topology;
import io.meridian.metadata.TopologyEdit;
import io.meridian.proto.EnterAnswer;
import io.meridian.proto.EnterRequest;
import io.meridian.store.files.StoreException;
import io.meridian.store.peer.PeerAddresses;
import io.meridian.time.NodeClock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers the topology at start-up: from the disk, from a running cluster, or else from the configured seeds. Not
 * thread-safe.
 */
public final class Discovery {
    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);

    private final NodeClock clock;
    private final ControlConfig config;
    private final TopologyFile file;
    private final BootstrapFiles bootstrap;
    private final PeerAddresses addresses;
    // The newest known topology that lacks this node; once there is one, the seeds are never used.
    private Optional<Topology> newestWithoutSelf = Optional.empty();
    private String refusal = "";
    // Whether an operator removed this node; it then sends no join request.
    private boolean wasRemoved;
    private boolean hasCheckedDirectory;

    /** A discovered topology. It is not fixed if it comes only from the configuration, which may still be corrected. */
    public record Found(Topology topology, boolean isFixed) {}

    public Discovery(ControlConfig config, PeerAddresses addresses, NodeClock clock) {
        this.clock = clock;
        this.config = config;
        this.file = new TopologyFile(config.data());
        this.bootstrap = new BootstrapFiles(config.data());
        this.addresses = addresses;
    }

    /**
     * Returns the topology if this node is a member. Blocks for a few seconds at most.
     *
     * @param calls opened only if other nodes must be asked, and closed afterwards
     */
    public Optional<Found> find(Supplier<MetadataClient> calls) throws StoreException {
        if (!hasCheckedDirectory) {
            bootstrap.recordIfEmpty(clock.wallMillis());
            hasCheckedDirectory = true;
        }
        if (bootstrap.quarantined().isPresent()) {
            return Optional.empty();
        }
        // Version 0 does not record that its groups have started, so empty voters would bootstrap them.
        Optional<Topology> known = file.read()
                .map(KnownTopology::topology)
                .filter(stored ->
                        stored.version() > 0 || config.join().mayBootstrap(clock.instant()) || bootstrap.hasData())
                .map(stored -> stored.withAddressesOf(config.topology()));
        known = known.map(stored -> hasSelf(stored) ? checkRemoteRegions(stored, calls) : stored);
        if (known.filter(this::hasSelf).isEmpty()) {
            wasRemoved |= known.isPresent();
            newestWithoutSelf = newestWithoutSelf.isPresent() ? newestWithoutSelf : known;
            try (MetadataClient opened = calls.get()) {
                return askPeers(opened);
            }
        }
        return known.map(this::fixed);
    }

    /**
     * The newer of this topology and the first one that a node of another region returns. This node's region may have
     * been failed over while it was down, and must not elect a leader and accept writes again.
     */
    private Topology checkRemoteRegions(Topology stored, Supplier<MetadataClient> calls) {
        List<NodeAddress> remote = stored.nodes().stream()
                .filter(node -> !node.region().equals(config.region()))
                .toList();
        if (remote.isEmpty()) {
            return stored;
        }
        learnAddresses(stored);
        try (MetadataClient opened = calls.get()) {
            return opened.fetchTopology(
                            remote.stream().map(node -> node.id().name()).toList())
                    .first(answer ->
                            answer.hasTopology() && answer.getTopology().getDigest() == stored.digest())
                    .flatMap(this::topologyOf)
                    .filter(received -> received.version() > stored.version())
                    .orElse(stored);
        }
    }

    private void learnAddresses(Topology topology) {
        topology.nodes().stream()
                .filter(node -> addresses.find(node.id().name()).isEmpty())
                .forEach(node -> addresses.put(
                        node.id().name(), node.peer().host(), node.peer().port()));
    }

    private boolean hasSelf(Topology topology) {
        return topology.findNode(config.node()).isPresent();
    }

    private Found fixed(Topology topology) {
        if (topology.version() == 0
                && topology.digest() != config.topology().digest()
                && config.join().isListed()) {
            LOG.warn("the configured nodes or groups differ from the cluster's; the configuration "
                    + "only seeds a new cluster. Use 'bin/meridian admin add-node' and related "
                    + "commands to change members");
        }
        return new Found(topology, true);
    }

    private Optional<Found> askPeers(MetadataClient calls) {
        newestWithoutSelf.ifPresent(this::learnAddresses);
        Set<String> others = new TreeSet<>(addresses.nodes());
        others.remove(config.node().name());
        Map<String, EnterAnswer> answers = calls.fetchTopology(others).await().replies();
        Optional<Topology> newest = newestWithoutSelf;
        String responder = "";
        for (Map.Entry<String, EnterAnswer> answer : answers.entrySet()) {
            Optional<Topology> received = topologyOf(answer.getValue());
            if (received.isPresent()
                    && received.get().version() >= newest.map(Topology::version).orElse(0L)) {
                newest = received;
                responder = answer.getKey();
            }
        }
        if (newest.isEmpty()) {
            // A member has no topology file until it has seen all groups serving.
            boolean usesSeeds = config.join().mayBootstrap(clock.instant())
                    || (config.join().isListed() && bootstrap.hasData());
            return usesSeeds ? Optional.of(new Found(seed(), false)) : Optional.empty();
        }
        if (!hasSelf(newest.get())) {
            newestWithoutSelf = newest;
            newest = responder.isEmpty() || !config.join().requestsJoin() || wasRemoved
                    ? newest
                    : requestJoin(calls, responder);
        }
        return newest.filter(this::hasSelf).map(this::fixed);
    }

    /** Nodes need not agree on these settings: they change no member before the metadata group has stored a version. */
    private Topology seed() {
        TopologyEdit edit = new TopologyEdit(config.topology());
        edit.keepMetadataSpread(config.spreadsMetadata() && bootstrap.beganEmpty());
        if (config.rebalances() && (bootstrap.beganEmpty() || bootstrap.hasRestoredState())) {
            edit.startRebalancing();
        }
        return edit.now();
    }

    private Optional<Topology> requestJoin(MetadataClient calls, String node) {
        Optional<EnterAnswer> answer = MetadataClient.await(calls.enter(
                node,
                EnterRequest.newBuilder()
                        .setNode(Topology.recordOf(config.topology().node(config.node())))
                        .build()));
        refusal = answer.map(EnterAnswer::getRefusal).orElse("node " + node + " does not respond");
        return answer.flatMap(this::topologyOf);
    }

    private Optional<Topology> topologyOf(EnterAnswer answer) {
        return Optional.of(answer)
                .filter(EnterAnswer::hasTopology)
                .map(given -> new Topology(given.getTopology()).withAddressesOf(config.topology()));
    }

    /** Explains to an operator why {@link #find} found no topology. */
    public String waitReason() {
        Optional<String> quarantined = bootstrap.quarantined();
        if (quarantined.isPresent()) {
            return quarantined.get();
        }
        boolean isGuarded = config.join().markerFile().isPresent()
                || config.join().bootstrapDeadline().isPresent();
        String ifAlone = config.topology().nodes().size() == 1
                ? ". If this was the only node and its disk is lost, see 'Restore' in docs/operations/backup.md"
                : "";
        if (newestWithoutSelf.isEmpty() && config.join().isListed() && isGuarded) {
            return "has no data, and its 'bootstrap' settings say that the cluster exists: it is waiting for another "
                    + "node under 'regions' to respond. Check that " + config.data()
                    + " is the right directory, and is "
                    + "mounted. Only for a cluster's first start, set MERIDIAN_INITIAL_CLUSTER_STATE=new once"
                    + ifAlone;
        }
        if (newestWithoutSelf.isEmpty() && config.join().isListed()) {
            return "has no data, and 'initial-cluster-state: existing' forbids a bootstrap: it is waiting "
                    + "for another node under 'regions' to respond. List the current members there. Use 'new' "
                    + "only for the first start of a cluster, or of one of its initial regions" + ifAlone;
        }
        if (newestWithoutSelf.isEmpty()) {
            return "is not a member yet, and is waiting for a node under 'regions' that belongs to a "
                    + "running cluster";
        }
        if (config.join().requestsJoin() && !wasRemoved) {
            return "is not a member yet, and is asking to be added" + (refusal.isEmpty() ? "" : ": " + refusal);
        }
        NodeAddress self = config.topology().node(config.node());
        return (wasRemoved ? "was removed from" : "is not a member of")
                + " the cluster. To add it, run this on a member: 'bin/meridian admin "
                + (newestWithoutSelf.get().nodesOf(self.region()).isEmpty()
                        ? "add-region " + self.region() + " "
                                + config.topology().nodesOf(self.region()).stream()
                                        .map(node -> node.id() + "=" + node.peer())
                                        .collect(Collectors.joining(" "))
                        : "add-node " + self.id() + " --region " + self.region() + " --peer " + self.peer())
                + "'";
    }
}
