// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.management.json.Doc;
import io.meridian.management.plan.DatabaseLimits;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A database in the API: Upstash's fields, then Meridian's own from {@code name} on. */
public record RedisDatabase(
        @Doc("A UUID.") String databaseId,

        @Doc("The label that its owner chose; unique per owner.")
        String databaseName,

        @Doc("'global', or the single region with which it was created.")
        String region,

        @Doc("As its creator spelled it; empty if 'region' names it.")
        String primaryRegion,

        @Doc("While a change of regions is pending, this and 'primary_region' show its target.")
        List<String> readRegions,

        List<String> primaryMembers,
        List<String> allMembers,
        @Doc("The host for Redis clients.") String endpoint,
        @Doc("The port for Redis clients.") int port,
        @Doc("Always 'active'.") String state,

        @Doc("What a pending restore, or a change of its regions or its group, is doing; empty if there is none.")
        String modifyingState,

        @Doc("free, payg or paid.") String type,
        @Doc("The plan.") String databaseType,

        @Doc("The owner: an account's name, or 'team:' and a team's id.")
        String customerId,

        String userEmail,
        @Doc("The standard token.") @Nullable String password,
        @Doc("The standard token.") @Nullable String restToken,
        @Nullable String readOnlyRestToken,
        @Doc("Unix time in seconds.") long creationTime,

        @Doc("Per month; 0 for none.") long budget,

        @Doc("How many nodes have a replica of its main group.")
        int replicas,

        long dbMaxClients,
        long dbMaxRequestSize,
        long dbMaxEntrySize,
        long dbDiskThreshold,
        long dbMemoryThreshold,
        @Doc("0 for no limit.") long dbMaxCommandsPerSecond,
        @Doc("Commands per day; 0 for no limit.") long dbRequestLimit,
        @Doc("Always 0: bandwidth is not limited.") long dbDailyBandwidthLimit,

        @Doc("Always 0: a database has no idle timeout of its own.")
        long dbConnIdleTimeout,

        @Doc("Always 0: scripts are limited in steps.") long dbLuaTimeout,
        @Doc("In nanoseconds; 0 for no limit.") long dbLuaCreditsPerMin,

        @Doc("The idle time before it sleeps, in nanoseconds; 0 for never.")
        long dbStoreMaxIdle,

        @Doc("As a client has set it. Whether TLS is in use shows in 'redis_url'.")
        boolean tls,

        boolean eviction,
        @Doc("Has no effect.") boolean autoUpgrade,

        @Doc("Whether both default consistency levels are linearizable.")
        boolean consistent,

        @Doc("Has no effect.") boolean prodPackEnabled,
        boolean dailyBackupEnabled,
        @Doc("Has no effect.") boolean multizone,
        @Doc("Empty for none, and for a database's token.") List<String> allowedIpRanges,
        String dbAclEnabled,
        String dbAclDefaultUserStatus,
        String prometheusEnabled,

        @Doc("The fixed name that operators and metrics use.")
        String name,

        @Doc("Whether the nodes' configuration files define it. The API then cannot change it.")
        boolean configured,

        @Doc("The cluster's own name for the primary region.")
        String homeRegion,

        @Doc("For Redis clients, without credentials. It comes from the home region's 'redis-url', or else "
                + "from the cluster's, or else from the answering node. With 'management.domain', the host is the "
                + "database's own.")
        String redisUrl,

        @Doc("For REST clients; chosen like 'redis_url'.") String restUrl,

        @Doc("The bootstrap servers for Kafka clients, each as host:port: those of the home region, or else "
                + "of the answering node. Empty if it knows no broker.")
        List<String> kafkaEndpoints,

        @Doc("Whether Kafka clients use TLS.") boolean kafkaTls,
        String plan,
        DatabaseLimits limits,
        String evictionPolicy,
        DefaultConsistency consistency,

        @Doc("'region' if a default level is eventual or session, and the cluster has feature level 5.") @Nullable
        String suggestedConsistency,

        @Doc("Whether it has a Raft group of its own.") boolean dedicated,

        @Doc("The loss that it asks to survive: node or region. It holds once 'modifying_state' is empty.")
        String survive,

        @Doc("Whether it has left the memory of this node; absent if the node has no replica.") @Nullable
        Boolean asleep,

        @Doc("What its keys and values take; absent if this node has no replica.") @Nullable
        Long memoryUsedBytes,

        @Doc("The memory that this node, being nearly full, leaves to it; absent unless it holds about that much.")
        @Nullable
        Long memoryShareBytes,

        @Doc("Whether REST requests must be signed.") boolean requiresSignature,

        @Doc("The topics that the read-only token may read: none, ordinary or all. Only for created databases.")
        @Nullable
        String readOnlyTopics,

        @Nullable String signingKeyId,

        @Doc("For signed REST requests of the standard user.") @Nullable
        String signingKey,

        @Nullable String readOnlySigningKeyId,

        @Doc("For signed REST requests of the read-only user.") @Nullable
        String readOnlySigningKey,

        @Doc("The tokens of an adopted database's further users, by name.") @Nullable
        Map<String, String> userTokens,

        @Doc("Whether the cluster has prices. Without them a budget has no effect.")
        boolean hasPrices) {
    @Override
    public String toString() {
        return "RedisDatabase[" + databaseId + "]";
    }
}
