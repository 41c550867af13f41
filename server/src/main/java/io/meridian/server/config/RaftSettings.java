// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.server.config.schema.Values;
import java.time.Duration;

/**
 * The Raft settings. There is none for fsync, because the log is always synced.
 *
 * @param levelMax the highest feature level that groups may upgrade to; 0 for no limit
 */
public record RaftSettings(
        Duration election,
        Duration snapshotInterval,
        long snapshotLogBytes,
        long snapshotLogBytesMax,
        int snapshotLogPercent,
        long retainedLogBytes,
        int levelMax,
        Duration verifyInterval,
        boolean mayRelay,
        long repairBytesPerSecond,
        boolean skipsUnreadableValues) {
    static RaftSettings of(Values values) {
        return new RaftSettings(
                values.get(Settings.ELECTION_TIMEOUT),
                values.get(Settings.SNAPSHOT_INTERVAL),
                values.get(Settings.SNAPSHOT_LOG_BYTES),
                values.get(Settings.SNAPSHOT_LOG_BYTES_MAX),
                values.get(Settings.SNAPSHOT_LOG_PERCENT),
                values.get(Settings.RETAINED_LOG_BYTES),
                values.get(Settings.LEVEL_MAX),
                values.get(Settings.VERIFY_INTERVAL),
                values.get(Settings.RELAY),
                values.get(Settings.REPAIR_BYTES_PER_SECOND),
                values.get(Settings.SKIP_UNREADABLE_VALUES));
    }
}
