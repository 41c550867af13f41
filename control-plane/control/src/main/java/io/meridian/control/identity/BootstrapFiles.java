// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.identity;

import io.meridian.store.files.FileErrors;
import io.meridian.store.files.IdentityFile;
import io.meridian.store.files.RestoredState;
import io.meridian.store.files.StoreException;
import io.meridian.store.identity.ClusterIdentity;
import io.meridian.store.identity.StoredIncarnations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a data directory records about its origin: when it was last empty, and whether the node was quarantined. */
public final class BootstrapFiles {
    private static final Logger LOG = LoggerFactory.getLogger(BootstrapFiles.class);

    private static final String CREATED = "created";
    private static final String MILLIS = "millis";
    private static final String QUARANTINED = "quarantined";
    private static final String PEER = "peer";

    private final Path data;
    private final Path store;

    /** Takes a node's data directory. */
    public BootstrapFiles(Path data) {
        this.data = data;
        this.store = data.resolve("store");
    }

    /** Records the time if the node starts without replicas; a directory that has some is left untouched. */
    public void recordIfEmpty(long nowMillis) throws StoreException {
        if (Files.exists(store)) {
            return;
        }
        try {
            new IdentityFile(data, CREATED).write(Map.of(MILLIS, Long.toString(nowMillis)));
        } catch (IOException failed) {
            throw new StoreException(data + " cannot be used: " + FileErrors.text(failed), failed);
        }
    }

    /** The cluster identity of the directory's data. */
    public ClusterIdentity identity() {
        return new ClusterIdentity(createdMillis(), StoredIncarnations.read(store));
    }

    /** Whether the node has data of a cluster: applied entries, a restored state, or what an older release wrote. */
    public boolean hasData() {
        return Files.exists(store)
                && (createdMillis() == 0 || !StoredIncarnations.read(store).isEmpty());
    }

    /** Whether the directory began empty, rather than with a restored state or with what an older release wrote. */
    public boolean beganEmpty() {
        return createdMillis() != 0;
    }

    /** Whether a replica has yet to start from a restored state. */
    public boolean hasRestoredState() {
        return Stream.ofNullable(store.resolve("groups").toFile().listFiles())
                .flatMap(Stream::of)
                .anyMatch(replica -> new RestoredState(replica.toPath()).exists());
    }

    /** 0 if unknown; such a node is never quarantined. */
    private long createdMillis() {
        IdentityFile file = new IdentityFile(data, CREATED);
        try {
            return file.exists() ? Long.parseLong(file.read().getOrDefault(MILLIS, "0")) : 0;
        } catch (StoreException | NumberFormatException damaged) {
            LOG.warn("ignoring the data directory's creation time: {}", damaged.getMessage());
            return 0;
        }
    }

    /** Records that this peer proved the directory invalid; the node then never serves it, even after a restart. */
    void quarantine(String peer) throws IOException {
        new IdentityFile(data, QUARANTINED).write(Map.of(PEER, peer));
    }

    /** Why the node must not serve, and how to rejoin; empty unless it was quarantined. */
    public Optional<String> quarantined() {
        IdentityFile file = new IdentityFile(data, QUARANTINED);
        if (!file.exists()) {
            return Optional.empty();
        }
        try {
            return Optional.of(instructions("node " + file.read().get(PEER)));
        } catch (StoreException _) {
            return Optional.of(instructions("another node"));
        }
    }

    private String instructions(String peer) {
        return "has stopped serving: it bootstrapped a new cluster from an empty data directory, but " + peer
                + " has the data of an earlier cluster with this name. To rejoin that cluster, leave "
                + "the other nodes as they are: stop this node, move " + data
                + " aside (it holds only what was written here since), list the current members under "
                + "'regions', set 'initial-cluster-state: existing', start the node, and follow what "
                + "/readyz says. If the cluster was rebuilt on purpose, see 'Two incarnations' in "
                + "docs/operations/members.md";
    }
}
