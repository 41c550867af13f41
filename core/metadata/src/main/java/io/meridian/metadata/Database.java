// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.engine.DatabaseIds;
import io.meridian.engine.DatabaseMap;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.limit.Quota;
import io.meridian.metadata.limit.TimeLimits;
import io.meridian.metadata.scram.ScramKeys;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.KafkaCredentialRecord;
import io.meridian.proto.LimitsRecord;
import io.meridian.proto.UserRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A named keyspace with its own users and placement. It is either configured in the nodes' files, or managed at run
 * time through its {@link DatabaseRecord}.
 *
 * <p>The id identifies the database in logs, snapshots and session tokens. Neither it nor the name ever changes.
 *
 * @param resp the default consistency over RESP, unless the request, connection or user sets one
 * @param rest the default consistency over REST, for requests without a session token
 * @param maxMemory the limit in bytes for its keys and values; empty for the nodes' limit
 * @param maxMemoryPolicy its eviction policy; empty for the nodes' policy
 * @param quota the limits for its clients
 * @param sleepAfter how long it must be idle before it leaves memory, or zero for never; empty for the default
 * @param coldValues whether its values may go to disk; empty for the default
 * @param record empty for a configured database
 */
public record Database(
        String name,
        int id,
        Placement placement,
        Consistency resp,
        Consistency rest,
        Optional<Long> maxMemory,
        Optional<EvictionPolicy> maxMemoryPolicy,
        Quota quota,
        List<User> users,
        AccessPolicy access,
        TimeLimits time,
        Optional<Duration> sleepAfter,
        Optional<Boolean> coldValues,
        Optional<DatabaseRecord> record) {
    public Database {
        Names.require(name);
        int idMax = record.isPresent() ? DatabaseMap.IDS_MAX - 1 : DatabaseIds.CONFIGURED_MAX;
        if (id < 0 || id > idMax) {
            throw new IllegalArgumentException("a database's id is from 0 to " + idMax + ", not " + id);
        }
        users = List.copyOf(users);
    }

    /** Creates a configured database with the default access policy, time limits and idle time. */
    public Database(
            String name,
            int id,
            Placement placement,
            Consistency resp,
            Consistency rest,
            Optional<Long> maxMemory,
            Optional<EvictionPolicy> maxMemoryPolicy,
            Quota quota,
            List<User> users) {
        this(
                name,
                id,
                placement,
                resp,
                rest,
                maxMemory,
                maxMemoryPolicy,
                quota,
                users,
                AccessPolicy.OPEN,
                TimeLimits.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** Parses the record of a managed database; throws IllegalArgumentException if it is invalid. */
    public static Database of(DatabaseRecord record) {
        LimitsRecord limits = record.getLimits();
        String policy = record.getEvictionPolicy();
        return new Database(
                record.getName(),
                record.getId(),
                new Placement(
                        GroupId.parse(record.getFirstGroup()),
                        Optional.of(Survival.of(record.getPlacement().getSurvivesRegion()))),
                Consistency.parse(record.getRespConsistency()),
                Consistency.parse(record.getRestConsistency()),
                ifSet(limits.hasMemoryBytes(), limits.getMemoryBytes()),
                Optional.of(policy.isEmpty() ? EvictionPolicy.NOEVICTION : EvictionPolicy.of(policy)),
                new Quota(
                        ifSet(limits.hasCommandsPerSecond(), limits.getCommandsPerSecond()),
                        ifSet(limits.hasCommandsPerDay(), limits.getCommandsPerDay()),
                        ifSet(limits.hasConnections(), limits.getConnections()),
                        ifSet(limits.hasRequestBytes(), limits.getRequestBytes()),
                        ifSet(limits.hasReplyBytes(), limits.getReplyBytes())),
                record.getUsersList().stream().map(Database::userOf).toList(),
                AccessPolicy.of(record),
                TimeLimits.of(limits),
                ifSet(limits.hasSleepAfterMillis(), Duration.ofMillis(limits.getSleepAfterMillis())),
                ifSet(limits.hasColdValues(), limits.getColdValues()),
                Optional.of(record));
    }

    /** Whether a default level is {@code eventual} or {@code session}, which {@code region} includes. */
    public boolean hasDefaultBelowRegion() {
        return Stream.of(resp, rest).anyMatch(level -> level.isEventual() || level.equals(Consistency.SESSION));
    }

    /** How often its tokens have been rotated. */
    public long tokenGeneration() {
        return record.isPresent() ? record.get().getTokenGeneration() : 0;
    }

    /** Whether its configuration or record has a user with this name. */
    public boolean hasUser(String user) {
        for (int i = 0; i < users.size(); i++) {
            if (users.get(i).name().equals(user)) {
                return true;
            }
        }
        return false;
    }

    private static User userOf(UserRecord user) {
        return new User(
                user.getName(),
                new AccessToken(user.getTokenSha256()),
                user.getReadOnly(),
                ifSet(!user.getConsistency().isEmpty(), user.getConsistency()).map(Consistency::parse),
                ScramKeys.from(user.getScramKeys()));
    }

    /** The users that the management API has created for Kafka clients. They are not among {@link #users}. */
    public List<KafkaCredentialRecord> kafkaCredentials() {
        return record.isPresent() ? record.get().getKafkaCredentialsList() : List.of();
    }

    /** The Kafka credential that logs in as this user, if there is one. */
    public Optional<KafkaCredentialRecord> kafkaCredential(String user) {
        for (KafkaCredentialRecord credential : kafkaCredentials()) {
            if (credential.getUser().equals(user)) {
                return Optional.of(credential);
            }
        }
        return Optional.empty();
    }

    private static <T> Optional<T> ifSet(boolean isSet, T value) {
        return isSet ? Optional.of(value) : Optional.empty();
    }

    /** Whether it has a record: it was created at run time, or adopted from the configuration. */
    public boolean isManaged() {
        return record.isPresent();
    }

    /** Whether it was created at run time. An adopted database keeps the behaviour of a configured one. */
    public boolean isCreated() {
        return DatabaseIds.isCreated(id);
    }

    public RegionId home() {
        return placement.home();
    }

    /** The layout before any move. */
    public Layout firstLayout() {
        return Layout.first(placement.group().toString());
    }
}
