// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.control.identity.BootstrapFiles;
import io.meridian.engine.family.AllCommands;
import io.meridian.server.config.NodeConfig;
import io.meridian.server.tls.Certificates;
import io.meridian.store.peer.NodeFeatureLevels;
import io.meridian.store.peer.PeerChannels;
import io.meridian.store.peer.PeerIdentity;
import io.meridian.store.peer.PeerSecret;
import io.meridian.store.peer.PeerTls;
import io.meridian.store.peer.TransportOptions;
import java.util.Optional;

/** A node's identity and channels for connecting to its peers. */
record PeerSetup(PeerIdentity self, Optional<PeerTls> tls, PeerChannels channels) {
    /** @param digest the digest of the cluster's initial nodes */
    static PeerSetup of(NodeConfig config, long digest, Optional<Certificates> certificates, SharedResources shared) {
        int known = AllCommands.TABLE.levels().highest();
        int max = config.raft().levelMax();
        PeerIdentity self = PeerIdentity.starting(
                        config.cluster(),
                        config.node().name(),
                        digest,
                        config.peerSecret()
                                .map(secret -> new PeerSecret(secret.sha256()))
                                .orElse(PeerSecret.NONE),
                        new NodeFeatureLevels(known, max == 0 ? known : Math.min(max, known)))
                .in(new BootstrapFiles(config.data()).identity());
        Optional<PeerTls> tls = certificates.flatMap(own -> own.betweenNodes(shared.addresses()));
        return new PeerSetup(
                self,
                tls,
                new PeerChannels(
                        self,
                        shared.addresses(),
                        shared.peerThreads(),
                        TransportOptions.defaults(),
                        shared.delay(),
                        tls));
    }
}
