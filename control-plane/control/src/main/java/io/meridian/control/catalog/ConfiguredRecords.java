// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.metadata.User;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.DatabaseRecord.State;
import io.meridian.proto.LimitsRecord;
import io.meridian.proto.PlacementRecord;
import io.meridian.proto.UserRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Describes configured databases as records, for listing and adopting them. Immutable. */
final class ConfiguredRecords {
    private final String cluster;
    private final List<Database> databases;
    private final EvictionPolicy nodePolicy;
    private final Map<String, Database> byUuid = new HashMap<>();

    /** @param nodePolicy applies to the databases that have no eviction policy of their own */
    ConfiguredRecords(String cluster, List<Database> databases, EvictionPolicy nodePolicy) {
        this.cluster = cluster;
        this.databases = databases;
        this.nodePolicy = nodePolicy;
        databases.forEach(database -> byUuid.put(uuidOf(database), database));
    }

    List<Database> all() {
        return databases;
    }

    Optional<Database> find(String uuid) {
        return Optional.ofNullable(byUuid.get(uuid));
    }

    /** Every node derives the same UUID, and adoption keeps it. */
    String uuidOf(Database database) {
        return UUID.nameUUIDFromBytes((cluster + "/" + database.id()).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** An active record without an owner, at revision 0. */
    DatabaseRecord recordOf(Database database, PlacementRecord placement) {
        LimitsRecord.Builder limits = LimitsRecord.newBuilder();
        database.maxMemory().ifPresent(limits::setMemoryBytes);
        database.quota().commandsPerSecond().ifPresent(limits::setCommandsPerSecond);
        database.quota().commandsPerDay().ifPresent(limits::setCommandsPerDay);
        database.quota().connections().ifPresent(limits::setConnections);
        database.quota().requestBytes().ifPresent(limits::setRequestBytes);
        database.quota().replyBytes().ifPresent(limits::setReplyBytes);
        database.time().scriptSteps().ifPresent(limits::setScriptSteps);
        database.time().timePerMinuteMillis().ifPresent(limits::setTimePerMinuteMillis);
        database.sleepAfter().map(Duration::toMillis).ifPresent(limits::setSleepAfterMillis);
        database.coldValues().ifPresent(limits::setColdValues);
        EvictionPolicy policy = database.maxMemoryPolicy().orElse(nodePolicy);
        return DatabaseRecord.newBuilder()
                .setId(database.id())
                .setUuid(uuidOf(database))
                .setName(database.name())
                .setLabel(database.name())
                .setState(State.ACTIVE)
                .setFirstGroup(database.placement().group().toString())
                .setPlacement(placement)
                .setRespConsistency(database.resp().text())
                .setRestConsistency(database.rest().text())
                .setLimits(limits)
                .setEvictionPolicy(policy.evicts() ? policy.configName() : "")
                .addAllUsers(database.users().stream()
                        .map(ConfiguredRecords::recordOf)
                        .toList())
                .addAllAllowedIps(database.access().allowedIps())
                .setRequiresSignature(database.access().requiresSignature())
                .build();
    }

    private static UserRecord recordOf(User user) {
        return UserRecord.newBuilder()
                .setName(user.name())
                .setTokenSha256(user.token().sha256())
                .setScramKeys(user.scramKeys().stored())
                .setReadOnly(user.isReadOnly())
                .setConsistency(user.consistency().map(Consistency::text).orElse(""))
                .build();
    }

    /** Where a group is now: its home, and the other regions in which it has replicas. */
    static PlacementRecord placementOf(GroupId id, Topology topology) {
        Optional<Group> group = topology.findGroup(id);
        String home = group.map(Group::home).orElse(id.home()).name();
        return PlacementRecord.newBuilder()
                .setHome(home)
                .addAllReadRegions(group.stream()
                        .flatMap(found -> found.nodes().stream())
                        .map(node -> topology.node(node).region().name())
                        .filter(region -> !region.equals(home))
                        .distinct()
                        .sorted()
                        .toList())
                .build();
    }
}
