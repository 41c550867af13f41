// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.engine.FeatureLevels;
import io.meridian.metadata.VoterSpread;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingTable;
import io.meridian.server.config.schema.SettingType;
import io.meridian.server.config.schema.Values;
import java.time.Duration;

/** The settings for the groups that are added for managed databases. */
public record PlacementSettings(int groupsMax, Duration emptyGroupTimeout, boolean spreadsMetadata) {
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

    static PlacementSettings of(Values values) {
        int levelMax = RaftSettings.of(values).levelMax();
        boolean canSpread = values.keysUnder("regions").size() >= VoterSpread.REGIONS
                && (levelMax == 0 || levelMax >= FeatureLevels.LEVEL_4);
        return new PlacementSettings(
                values.get(GROUPS_MAX), values.get(EMPTY_GROUP_TIMEOUT), canSpread && values.get(SPREAD_METADATA));
    }
}
