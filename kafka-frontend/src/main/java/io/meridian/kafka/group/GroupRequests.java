// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group;

import io.meridian.kafka.leader.LeaderServices;

/**
 * Runs requests about consumer groups from any node, for Kafka's clients and for other APIs. Its parts are thread-safe,
 * block, check the caller's rights, and throw Kafka's exception if a request fails as a whole.
 */
public record GroupRequests(GroupMembership membership, GroupOffsets offsets, GroupAdministration administration) {
    public static GroupRequests of(LeaderServices leaders) {
        ShardClient shard = new ShardClient(leaders);
        return new GroupRequests(new GroupMembership(shard), new GroupOffsets(shard), new GroupAdministration(shard));
    }
}
