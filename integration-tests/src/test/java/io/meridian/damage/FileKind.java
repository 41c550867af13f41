// SPDX-License-Identifier: Apache-2.0
package io.meridian.damage;

import io.meridian.damage.Contents.Part;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kinds of file in a data directory, and what a node without peers may lose with each. */
enum FileKind {
    LOCK("lock"),
    IDENTITY("identity"),
    IDENTITY_SPARE("identity\\.spare"),
    CREATED("created"),
    TOPOLOGY("topology"),
    TOPOLOGY_SPARE("topology\\.spare"),
    INDEX_DEFINITION("indexes/[^/]+/definition"),
    INDEX_COMMIT("indexes/[^/]+/segments_\\w+"),
    INDEX_SEGMENT("indexes/[^/]+/_[\\w.]+"),
    STORE_LOCK("store/lock"),
    STORE_NODE("store/node(\\.spare)?"),
    LEVEL("store/level(\\.spare)?"),
    REPLICA("@replica"),
    REPLICA_SPARE("@replica\\.spare"),
    PEERS("@peers(\\.spare)?"),
    FLOOR("@floor"),
    RETENTION("@retention"),
    VOTE("@meta/vote"),
    LOG_MANIFEST("@log/segments", Part.values()),
    LOG_SEGMENT("@log/[^/]+\\.entries", Part.values()),
    SNAPSHOT_KEYSPACE("@snapshot/snapshot_\\d+/keyspace", Part.values()),
    SNAPSHOT_METADATA("@snapshot/snapshot_\\d+/__raft_snapshot_meta", Part.values()),
    SNAPSHOT_SEAL("@snapshot/snapshot_\\d+/seal", Part.values()),
    SNAPSHOT_SLEEP_FILE("@snapshot/snapshot_\\d+/db-[^/]+", Part.SLEEPING),
    SNAPSHOT_COLD_FILE("@snapshot/snapshot_\\d+/cold-[^/]+", Part.COLD),
    RETAINED_SNAPSHOT("@retained/snapshot_\\d+/(keyspace|seal|__raft_snapshot_meta)"),
    SLEEP_FILE("@sleeping/db-[^/]+", Part.SLEEPING),
    COLD_FILE("@cold/cold-[^/]+", Part.COLD),
    REPLAY_COPIES("@replay/copies-\\d+"),
    TOPIC_SEGMENT("@topics/db-[^/]+\\.log", Part.TOPIC),
    TOPIC_EXTENTS("@topics/extents", Part.TOPIC),
    LOST_WRITES("store/lost/[^/]+/writes"),
    LOST_COVERAGE("store/lost/[^/]+/coverage"),
    LOST_FINDINGS("store/lost/[^/]+/(refused|baselines|moves)"),
    LOST_EXPORT("store/lost/[^/]+/database-[^/]+"),
    LOST_REPLICA("store/lost/[^/]+/replica/.+"),
    KEPT_LOG("store/kept/[^/]+/replica/log/.+"),
    KEPT_SNAPSHOT("store/kept/[^/]+/replica/snapshot/.+"),
    KEPT_OTHER("store/kept/[^/]+/replica/.+");

    private final Pattern path;
    private final boolean isOfReplica;

    // Set.of is immutable.
    @SuppressWarnings("ImmutableEnumChecker")
    private final Set<Part> atRisk;

    /** @param path relative to the data directory; {@code @} stands for a replica's directory */
    FileKind(String path, Part... atRisk) {
        this.path = Pattern.compile(path.replace("@", "store/groups/[^/]+/"));
        this.isOfReplica = path.startsWith("@");
        this.atRisk = Set.of(atRisk);
    }

    static Optional<FileKind> of(String relativePath) {
        return Stream.of(values())
                .filter(kind -> kind.path.matcher(relativePath).matches())
                .findFirst();
    }

    boolean isOfReplica() {
        return isOfReplica;
    }

    boolean isSetAside() {
        return path.pattern().matches("store/(lost|kept)/.*");
    }

    /** The parts of which the file may have the only copy. */
    Set<Part> atRisk() {
        return atRisk;
    }

    /** Whether the file belongs to the group's only log or snapshot, without which a node must not start. */
    boolean holdsGroup() {
        return atRisk.size() == Part.values().length;
    }
}
