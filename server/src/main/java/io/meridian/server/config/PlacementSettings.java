// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.control.capacity.CapacitySettings;
import io.meridian.engine.FeatureLevels;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.VoterSpread;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingTable;
import io.meridian.server.config.schema.SettingType;
import io.meridian.server.config.schema.Values;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** The settings for the groups that are added for managed databases, and for the rebalancer. */
public record PlacementSettings(
        int groupsMax,
        Duration emptyGroupTimeout,
        boolean spreadsMetadata,
        boolean rebalances,
        CapacitySettings capacity) {
    static final SettingTable TABLE = new SettingTable();

    static final Setting<Integer> GROUPS_MAX = TABLE.withDefault(
            "placement.groups-max",
            SettingType.count(0, 1_024),
            "32",
            "How many Raft groups may be added on demand, for read regions and for dedicated databases; see "
                    + "[placement.md](../concepts/placement.md). Use the same value on all nodes.");
    static final Setting<Duration> EMPTY_GROUP_TIMEOUT = TABLE.withDefault(
            "placement.empty-group-timeout",
            SettingType.duration("1s", "24h"),
            "1m",
            "How long a shared group that was added on demand stays without a database before it is removed.");

    static final Setting<Boolean> SPREAD_METADATA = TABLE.withDefault(
            "placement.spread-metadata",
            SettingType.BOOLEAN,
            "true",
            "Whether a new cluster with three or more regions gives its metadata group voters in three of them; see "
                    + "[survival.md](../guides/survival.md#the-control-plane). It has no effect after the first start.");

    static final Setting<Boolean> REBALANCE = TABLE.withDefault(
            "placement.rebalance",
            SettingType.BOOLEAN,
            "true",
            "Whether a new cluster starts with the [rebalancer](../operations/capacity.md) on, which keeps three "
                    + "replicas of each group in each region. After the first start, use `admin rebalance`.");
    static final Setting<Duration> INTERVAL = TABLE.withDefault(
            "placement.rebalance-interval",
            SettingType.duration("1s", "1m"),
            "10s",
            "How often the nodes' load is collected. Rates are averaged with a half-life of six intervals.");
    static final Setting<Duration> REPLACE_AFTER = TABLE.withDefault(
            "placement.replace-after",
            SettingType.durationOrNever("1s", "720h"),
            "10m",
            "How long a node is down before the rebalancer gives its replicas to other nodes of its region.");
    static final Setting<Integer> GROUP_LOAD = TABLE.withDefault(
            "placement.group-writes-per-second",
            SettingType.count(1, 100_000_000),
            "50000",
            "The load at which a group, or two cores of a node, count as saturated. Ten reads, or ten calls in "
                    + "scripts, count as one write. A database with half of this load gets its own group.");
    static final Setting<Double> OVERCOMMIT = TABLE.withDefault(
            "placement.overcommit",
            SettingType.FACTOR,
            "1",
            "By what factor an offered [plan](../operations/capacity.md#plans) may exceed what a node can hold.");

    static PlacementSettings of(Values values) {
        int levelMax = RaftSettings.of(values).levelMax();
        boolean hasLevel = levelMax == 0 || levelMax >= FeatureLevels.LEVEL_4;
        List<String> regions = values.keysUnder("regions");
        return new PlacementSettings(
                values.get(GROUPS_MAX),
                values.get(EMPTY_GROUP_TIMEOUT),
                hasLevel && regions.size() >= VoterSpread.REGIONS && values.get(SPREAD_METADATA),
                hasLevel && values.get(REBALANCE),
                new CapacitySettings(
                        values.get(INTERVAL),
                        values.get(REPLACE_AFTER),
                        values.get(GROUP_LOAD),
                        values.get(OVERCOMMIT),
                        values.keysUnder("databases").stream()
                                .filter(name -> values.has(DatabaseSettings.GROUP, name))
                                .collect(Collectors.toSet()),
                        regions.stream()
                                .flatMap(region -> values.find(Settings.REGION_LEADER, region).stream())
                                .map(NodeId::new)
                                .collect(Collectors.toSet())));
    }
}
