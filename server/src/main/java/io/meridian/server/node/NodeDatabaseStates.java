// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.control.backup.database.DatabaseBackups;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.kafka.api.TopicPolicies;
import io.meridian.management.redis.DatabaseStates;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.limit.Limit;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.LimitsRecord;
import io.meridian.server.config.NodeConfig;
import io.meridian.store.Replica;
import io.meridian.store.memory.MemoryRules;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tells the management API what this node knows about a database beyond its record. */
record NodeDatabaseStates(NodeConfig config, Serving serving, DatabaseBackups backups) implements DatabaseStates {
    @Override
    public LimitsRecord defaultLimits(DatabaseRecord record) {
        LimitsRecord.Builder limits = LimitsRecord.newBuilder()
                .setMemoryBytes(serving.maxMemory())
                .setConnections(serving.maxClients())
                .setRequestBytes(config.limits().requestBytes())
                .setReplyBytes(config.limits().replyBytes())
                .setSleepAfterMillis(
                        DatabaseIds.isCreated(record.getId())
                                ? config.catalog().sleepAfter().toMillis()
                                : 0);
        TopicPolicies topics = config.kafka().policies();
        long diskBytes = topics.configured()
                .getOrDefault(record.getName(), topics.managed())
                .limits()
                .diskBytes();
        if (diskBytes > 0) {
            limits.setTopicDiskBytes(diskBytes);
        }
        long messagesPerDay = config.queue()
                .configured()
                .getOrDefault(record.getName(), config.queue().standard())
                .limits()
                .messagesPerDay();
        return (messagesPerDay == 0 ? limits : limits.setMessagesPerDay(messagesPerDay)).build();
    }

    @Override
    public long memoryBytesMax(DatabaseRecord record) {
        // The store may not have the record's rules yet.
        MemoryRules.DatabaseRules own = new MemoryRules.DatabaseRules(
                Optional.ofNullable(Limit.MEMORY_BYTES.of(record.getLimits())),
                Optional.empty(),
                Optional.ofNullable(Limit.COLD_VALUES.of(record.getLimits())).map(value -> value != 0));
        return new MemoryRules(serving.maxMemory(), EvictionPolicy.NOEVICTION, Map.of(record.getId(), own))
                .bytesMaxOf(record.getId());
    }

    @Override
    public Optional<Long> memoryBytes(DatabaseRecord record) {
        return serving.router()
                .catalog()
                .find(record.getId())
                .map(database -> serving.router()
                        .layouts()
                        .newestRouted(database, serving.topology())
                        .groups())
                .filter(groups -> groups.stream()
                        .allMatch(group -> serving.store()
                                .replica(group)
                                .filter(Replica::isLive)
                                .isPresent()))
                .map(_ -> serving.store().memoryBytes(record.getId()));
    }

    @Override
    public int replicas(DatabaseRecord record) {
        return mainGroup(record)
                .flatMap(serving.topology()::findGroup)
                .map(group -> group.nodes().size())
                .orElse(0);
    }

    @Override
    public Optional<Boolean> isAsleep(DatabaseRecord record) {
        return mainGroup(record)
                .flatMap(group -> serving.store().replica(group.toString()))
                .map(_ -> serving.store().isAsleep(record.getId()));
    }

    @Override
    public Optional<Long> memoryShareBytes(DatabaseRecord record) {
        return serving.store().fairShares().shareOf(record.getId());
    }

    @Override
    public boolean isRestoring(DatabaseRecord record) {
        return backups.isRestoring(record.getId());
    }

    private Optional<GroupId> mainGroup(DatabaseRecord record) {
        return serving.router()
                .catalog()
                .find(record.getId())
                .map(database -> GroupId.parse(serving.router()
                        .layouts()
                        .newestRouted(database, serving.topology())
                        .main()));
    }

    @Override
    public boolean hasPrices() {
        return config.billing().prices().isPresent();
    }

    @Override
    public QueueLimits queueLimits(DatabaseRecord record) {
        return serving.queue().policies().of(Database.of(record)).limits();
    }

    @Override
    public String queueUserId(Database database) {
        return serving.queue().userIds().of(database);
    }

    @Override
    public boolean servesQueues() {
        return config.queue().isEnabled();
    }

    @Override
    public List<String> deliveryAddresses() {
        return config.queue().sourceAddresses();
    }
}
