// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group;

import io.meridian.kafka.leader.LeaderServices;
import java.net.InetAddress;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;

/**
 * Sends the requests of a group member that a node runs itself. It has no session, so the caller must have checked the
 * rights of the user for whom it acts. Thread-safe; blocks.
 */
public final class InternalGroupClient {
    private final ShardClient shard;
    private final ShardClient.Sender sender;

    public InternalGroupClient(LeaderServices leaders, int database, String clientId) {
        this.shard = new ShardClient(leaders);
        this.sender = new ShardClient.Sender(
                database, clientId, InetAddress.getLoopbackAddress(), GroupCaller.NEWEST_VERSION);
    }

    /** The member must subscribe by name, not by a regular expression. */
    public ConsumerGroupHeartbeatResponseData heartbeat(ConsumerGroupHeartbeatRequestData request) {
        HeartbeatRules.check(request, sender.version());
        return shard.call(sender, request, new ConsumerGroupHeartbeatResponseData());
    }

    public OffsetCommitResponseData commit(OffsetCommitRequestData request) {
        return shard.call(sender, request, new OffsetCommitResponseData());
    }
}
