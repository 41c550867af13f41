// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group;

import io.meridian.kafka.api.KafkaApi;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** The requests that reach a shard, with the versions that are offered. */
enum GroupApi {
    JOIN_GROUP(0, 9),
    SYNC_GROUP(0, 5),
    HEARTBEAT(0, 4),
    LEAVE_GROUP(0, 5),
    CONSUMER_GROUP_HEARTBEAT(0, 1),
    OFFSET_COMMIT(2, 9),
    TXN_OFFSET_COMMIT(0, 3),
    OFFSET_FETCH(1, 9),
    OFFSET_DELETE(0, 0),
    DESCRIBE_GROUPS(0, 5),
    CONSUMER_GROUP_DESCRIBE(0, 1),
    LIST_GROUPS(0, 5),
    DELETE_GROUPS(0, 2);

    /** A rebalance lasts as long as the members' timeouts allow. A member that waits for longer joins again. */
    private static final long REBALANCE_MILLIS_MAX = TimeUnit.HOURS.toMillis(1);

    private final int minVersion;
    private final int maxVersion;

    GroupApi(int minVersion, int maxVersion) {
        this.minVersion = minVersion;
        this.maxVersion = maxVersion;
    }

    static GroupApi of(ApiMessage request) {
        return valueOf(ApiKeys.forId(request.apiKey()).name());
    }

    int maxVersion() {
        return maxVersion;
    }

    boolean isIdempotent() {
        return switch (this) {
            case JOIN_GROUP, SYNC_GROUP, LEAVE_GROUP, CONSUMER_GROUP_HEARTBEAT, DELETE_GROUPS -> false;
            default -> true;
        };
    }

    /** Staying in a group and leaving it are free, and {@link GroupOffsets} decides about a plain commit. */
    boolean isAlwaysCounted() {
        return switch (this) {
            case HEARTBEAT, CONSUMER_GROUP_HEARTBEAT, LEAVE_GROUP, OFFSET_COMMIT -> false;
            default -> true;
        };
    }

    long waitMillis() {
        return this == JOIN_GROUP || this == SYNC_GROUP ? REBALANCE_MILLIS_MAX : 0;
    }

    <Q extends ApiMessage> KafkaApi servedBy(Class<Q> type, KafkaApi.BlockingHandler<Q> handler) {
        return KafkaApi.of(ApiKeys.valueOf(name()), minVersion, maxVersion, type, handler);
    }
}
