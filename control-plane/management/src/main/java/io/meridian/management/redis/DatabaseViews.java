// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.control.catalog.DatabaseTokens;
import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.control.placement.Locations;
import io.meridian.engine.DatabaseIds;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.management.api.ApiCall;
import io.meridian.management.identity.Accounts;
import io.meridian.management.identity.Principal;
import io.meridian.management.plan.DatabaseLimits;
import io.meridian.management.region.Addresses;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Database;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.Survival;
import io.meridian.metadata.User;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.LimitsRecord;
import io.meridian.proto.PlacementRecord;
import io.meridian.router.acl.SigningKey;
import io.meridian.router.acl.SigningKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes a database to a caller, with the secrets that the caller may see. */
public final class DatabaseViews {
    private static final DatabaseTokens NO_TOKENS = new DatabaseTokens(Map.of());

    private final ManagedDatabases databases;
    private final Accounts accounts;
    private final Addresses addresses;
    private final DatabaseStates states;
    private final Locations locations;
    private final Optional<SigningKeys> signingKeys;

    public DatabaseViews(
            ManagedDatabases databases,
            Accounts accounts,
            Addresses addresses,
            DatabaseStates states,
            Locations locations,
            Optional<SigningKeys> signingKeys) {
        this.databases = databases;
        this.accounts = accounts;
        this.addresses = addresses;
        this.states = states;
        this.locations = locations;
        this.signingKeys = signingKeys;
    }

    /** The secrets of one user; any of them may be hidden or unavailable. */
    private record Secrets(
            @Nullable String token,
            @Nullable String signingKeyId,
            @Nullable String signingKey) {
        static final Secrets HIDDEN = new Secrets(null, null, null);
    }

    RedisDatabase of(ApiCall call, DatabaseRecord record, boolean showsSecrets) {
        return of(call, record, showsSecrets ? databases.tokensOf(record) : NO_TOKENS, showsSecrets);
    }

    /** With tokens that were just issued, which a node without a token key can show only now. */
    RedisDatabase of(ApiCall call, ManagedDatabases.Issued issued) {
        return of(call, issued.record(), issued.tokens(), true);
    }

    private Secrets secretsOf(DatabaseRecord record, String user, DatabaseTokens tokens, boolean seesWriters) {
        Database database = Database.of(record);
        // An adopted database may have a user that is named like the read-only one, but may write.
        return database.users().stream()
                .filter(found -> found.name().equals(user) && (seesWriters || found.isReadOnly()))
                .findFirst()
                .map(found -> {
                    Optional<SigningKey> key = signingKeys.map(keys -> keys.of(database, found));
                    return new Secrets(
                            tokens.byUser().get(user),
                            key.map(SigningKey::id).orElse(null),
                            key.map(SigningKey::secret).orElse(null));
                })
                .orElse(Secrets.HIDDEN);
    }

    /** The tokens that have no field here or in a {@link QueueUser}; null if the caller may see none. */
    static @Nullable Map<String, String> furtherTokens(DatabaseRecord record, DatabaseTokens tokens, Principal caller) {
        if (tokens.byUser().isEmpty()) {
            return null;
        }
        Map<String, String> further = new TreeMap<>();
        for (User user : Database.of(record).users()) {
            String token = tokens.byUser().get(user.name());
            boolean hasField = user.name().equals(User.DEFAULT)
                    || (user.name().equals(User.READER) && user.isReadOnly())
                    || (user.name().equals(QueueUsers.readerOf(record)) && user.isReadOnly());
            boolean isVisible = user.isReadOnly() ? caller.seesReadOnlyTokens() : caller.seesStandardTokens();
            if (token != null && !hasField && isVisible) {
                further.put(user.name(), token);
            }
        }
        return further.isEmpty() ? null : further;
    }

    /** The token that the caller itself has sent, if it is this user's. */
    private static Secrets sentBy(ApiCall call, String user, boolean isReadOnly) {
        Principal caller = call.principal();
        return call.sentToken()
                .filter(_ -> caller.name().equals(user) && caller.isReadOnly() == isReadOnly)
                .map(token -> new Secrets(token, null, null))
                .orElse(Secrets.HIDDEN);
    }

    private Secrets visibleSecrets(
            ApiCall call, DatabaseRecord record, DatabaseTokens tokens, String user, boolean isReadOnly) {
        Principal caller = call.principal();
        boolean isVisible = isReadOnly ? caller.seesReadOnlyTokens() : caller.seesStandardTokens();
        return isVisible ? secretsOf(record, user, tokens, !isReadOnly) : sentBy(call, user, isReadOnly);
    }

    /** A user's token, if the caller may see it. */
    Optional<String> visibleToken(
            ApiCall call, DatabaseRecord record, DatabaseTokens tokens, String user, boolean isReadOnly) {
        return Optional.ofNullable(
                visibleSecrets(call, record, tokens, user, isReadOnly).token());
    }

    private RedisDatabase of(ApiCall call, DatabaseRecord record, DatabaseTokens tokens, boolean showsSecrets) {
        Principal caller = call.principal();
        Secrets standard = showsSecrets ? visibleSecrets(call, record, tokens, User.DEFAULT, false) : Secrets.HIDDEN;
        Secrets readOnly = showsSecrets ? visibleSecrets(call, record, tokens, User.READER, true) : Secrets.HIDDEN;
        Locations.Location location = locations.of(record);
        PlacementRecord placement = Placements.promised(record, location);
        String home = placement.getHome();
        String homeWord = Echoed.home(record, home);
        List<String> readRegions = Echoed.readRegions(record, home, placement.getReadRegionsList()).stream()
                .map(Echoed.Spelling::word)
                .toList();
        boolean isSingleRegion = Echoed.flag(record, Echoed.SINGLE_REGION, false);
        Addresses.Endpoints at = addresses.of(record.getName(), placement, call.request());
        LimitsRecord limits = states.defaultLimits(record).toBuilder()
                .mergeFrom(record.getLimits())
                .setMemoryBytes(states.memoryBytesMax(record))
                .build();
        String linearizable = Consistency.LINEARIZABLE.text();
        // A read-only token may be public, and the owner and the allow-list are not.
        boolean isToken = caller.token().isPresent();
        String owner = isToken ? "" : record.getOwner();
        String policy = record.getEvictionPolicy();
        return new RedisDatabase(
                record.getUuid(),
                record.getLabel(),
                isSingleRegion ? homeWord : "global",
                isSingleRegion ? "" : homeWord,
                readRegions,
                List.of(homeWord),
                Stream.concat(Stream.of(homeWord), readRegions.stream()).toList(),
                at.resp().host(),
                at.resp().port(),
                "active",
                states.isRestoring(record) ? "restoring" : location.modifyingState(),
                List.of("free", "payg").contains(record.getPlan()) ? record.getPlan() : "paid",
                record.getPlan(),
                owner,
                accounts.displayName(owner),
                standard.token(),
                standard.token(),
                readOnly.token(),
                TimeUnit.MILLISECONDS.toSeconds(record.getCreatedMillis()),
                record.getBudget(),
                states.replicas(record),
                limits.getConnections(),
                limits.getRequestBytes(),
                limits.getMemoryBytes(),
                limits.getMemoryBytes(),
                limits.getMemoryBytes(),
                limits.getCommandsPerSecond(),
                limits.getCommandsPerDay(),
                0,
                0,
                0,
                TimeUnit.MILLISECONDS.toNanos(limits.getTimePerMinuteMillis()),
                TimeUnit.MILLISECONDS.toNanos(limits.getSleepAfterMillis()),
                Echoed.flag(record, Echoed.TLS, at.isRespTls()),
                !policy.isEmpty(),
                Echoed.flag(record, Echoed.AUTO_UPGRADE, false),
                record.getRespConsistency().equals(linearizable)
                        && record.getRestConsistency().equals(linearizable),
                Echoed.flag(record, Echoed.PROD_PACK, false),
                record.getDailyBackup(),
                Echoed.flag(record, Echoed.MULTIZONE, false),
                isToken ? List.of() : record.getAllowedIpsList(),
                "true",
                "true",
                "true",
                record.getName(),
                DatabaseLookup.isConfigured(record),
                home,
                at.redisUrl(),
                at.restUrl(),
                at.kafka().stream().map(HostPort::toString).toList(),
                at.isKafkaTls(),
                record.getPlan(),
                DatabaseLimits.of(record.getLimits()),
                policy.isEmpty() ? EvictionPolicy.NOEVICTION.configName() : policy,
                new DefaultConsistency(record.getRespConsistency(), record.getRestConsistency()),
                databases.shouldUseRegionLevel(record) ? Consistency.REGION.text() : null,
                placement.getDedicated(),
                Survival.of(placement.getSurvivesRegion()).word(),
                states.isAsleep(record).orElse(null),
                states.memoryBytes(record).orElse(null),
                states.memoryShareBytes(record).orElse(null),
                record.getRequiresSignature(),
                DatabaseIds.isCreated(record.getId()) ? DatabaseEdit.wordOf(record.getReadOnlyTopics()) : null,
                standard.signingKeyId(),
                standard.signingKey(),
                readOnly.signingKeyId(),
                readOnly.signingKey(),
                furtherTokens(record, tokens, caller),
                states.hasPrices());
    }
}
