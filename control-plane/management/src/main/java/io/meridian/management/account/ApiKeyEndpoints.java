// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.account;

import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.identity.ApiKeys;
import io.meridian.management.identity.OwnerVersions;
import io.meridian.management.identity.Owners;
import io.meridian.management.identity.Permission;
import io.meridian.management.identity.Principal;
import io.meridian.management.identity.TeamRole;
import io.meridian.management.identity.Teams;
import io.meridian.management.json.Doc;
import io.meridian.metadata.AccessToken;
import io.meridian.proto.ApiKeyRecord;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates, lists and revokes API keys. In a path, the id is an {@code api_key_id}. Only a key's digest is stored, so
 * only the answer to its creation has the key, also with status 504.
 */
public final class ApiKeyEndpoints {
    private final Directory directory;

    record CreateApiKey(
            String name,

            @Doc("Limits the key to this team. A team's key creates keys for its team.") @Nullable
            String teamId,

            @Nullable Boolean readOnly,

            @Doc("For operators: the account that acts with the key.") @Nullable
            String account) {}

    record ApiKey(
            String apiKeyId,
            String name,
            String account,
            @Nullable String teamId,
            boolean readOnly,
            @Doc("Unix time in seconds.") long creationTime,

            @Doc("The secret. Only the answer to its creation has it.") @Nullable
            String apiKey) {}

    public ApiKeyEndpoints(Directory directory) {
        this.directory = directory;
    }

    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.named("listApiKeys", "Lists the keys that the caller manages.", Permission.VIEW_ACCOUNT)
                        .at(HttpMethod.GET, "/v2/api-keys")
                        .returnsList(ApiKey.class, this::list),
                Endpoint.named("createApiKey", "Creates a key, and shows it once.", Permission.MANAGE_ACCOUNT)
                        .at(HttpMethod.POST, "/v2/api-key")
                        .returns(CreateApiKey.class, ApiKey.class, this::create),
                Endpoint.named("revokeApiKey", "Revokes a key.", Permission.MANAGE_ACCOUNT)
                        .at(HttpMethod.DELETE, "/v2/api-key/{id}")
                        .returnsOk(call -> call.revoke(() -> revoke(call))));
    }

    private List<ApiKey> list(ApiCall call) {
        return managedBy(call.principal())
                .sorted(Comparator.comparingLong(ApiKeyRecord::getCreatedMillis))
                .map(key -> viewOf(key, null))
                .toList();
    }

    /** An account manages its own keys, and all keys of the teams in which it manages members. */
    private Stream<ApiKeyRecord> managedBy(Principal caller) {
        if (caller.isOperator()) {
            return directory.keys().all();
        }
        Stream<ApiKeyRecord> ofTeams = directory.teams().visibleTo(caller).flatMap(team -> {
            boolean managesAll =
                    Teams.roleOf(team, caller).filter(TeamRole::managesMembers).isPresent();
            return directory
                    .keys()
                    .ownedBy(Owners.ofTeam(team.getId()))
                    .filter(key -> managesAll || key.getAccount().equals(caller.name()));
        });
        return caller.team().isPresent()
                ? ofTeams
                : Stream.concat(directory.keys().ownedBy(caller.name()), ofTeams);
    }

    private ApiKey create(ApiCall call, CreateApiKey body) {
        String secret = directory.keys().newKey();
        Optional<String> team = Optional.ofNullable(body.teamId()).or(call.principal()::team);
        ApiKeyRecord key = ApiKeyRecord.newBuilder()
                .setId(UUID.randomUUID().toString())
                .setName(ApiErrors.requireName("name", body.name()))
                .setAccount(directory.actingAccount(call, body.account()))
                .setTeam(team.orElse(""))
                .setKeySha256(AccessToken.of(secret).sha256())
                .setReadOnly(Objects.requireNonNullElse(body.readOnly(), false))
                .setCreatedMillis(directory.store().clock().wallMillis())
                .build();
        String owner = ApiKeys.ownerOf(key);
        // The key may be in effect, and its secret cannot be shown again.
        call.unknownOutcomeField("api_key_id", key.getId());
        call.unknownOutcomeField("api_key", secret);
        directory.store().change(batch -> {
            if (team.isPresent()
                    && Teams.roleOf(
                                    directory
                                            .membership(call, batch, team.get())
                                            .team(),
                                    key.getAccount())
                            .isEmpty()) {
                throw ApiErrors.conflict("the account is not a member of the team");
            }
            directory.versions().freeze(batch, owner);
            Directory.requireRoom(
                    directory.keys().ownedBy(owner).count(), directory.limits().apiKeys(), "API keys", "api-keys");
            OwnerVersions.add(batch, owner);
            ApiKeys.write(batch, key);
            batch.markAsGrant();
            call.audit(batch, owner, AuditAction.CREATE_API_KEY, key.getId(), key.getName());
        });
        return viewOf(key, secret);
    }

    private void revoke(ApiCall call) {
        String id = call.path("id");
        directory.store().change(batch -> {
            ApiKeyRecord key = managedBy(call.principal())
                    .filter(candidate -> candidate.getId().equals(id))
                    .findFirst()
                    .orElseThrow(() -> call.missing("API key"));
            ApiKeys.revoke(batch, key);
            call.audit(batch, ApiKeys.ownerOf(key), AuditAction.REVOKE_API_KEY, key.getId(), key.getName());
        });
    }

    private static ApiKey viewOf(ApiKeyRecord key, @Nullable String secret) {
        return new ApiKey(
                key.getId(),
                key.getName(),
                key.getAccount(),
                key.getTeam().isEmpty() ? null : key.getTeam(),
                key.getReadOnly(),
                TimeUnit.MILLISECONDS.toSeconds(key.getCreatedMillis()),
                secret);
    }
}
