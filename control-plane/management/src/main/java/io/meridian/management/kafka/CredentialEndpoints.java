// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.kafka;

import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.control.records.RecordStore;
import io.meridian.control.records.Timeline;
import io.meridian.engine.Bytes;
import io.meridian.engine.topic.model.Topic;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Doc;
import io.meridian.management.redis.DatabaseLookup;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.DatabaseToken;
import io.meridian.metadata.scram.ScramKeys;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.KafkaCredentialRecord;
import io.meridian.proto.KafkaCredentialRecord.Permissions;
import io.netty.handler.codec.http.HttpMethod;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Creates, lists and deletes Kafka credentials. A credential is a login for some of a database's topics, and can run no
 * Redis command. In a path, the id is a {@code credential_id}.
 *
 * <p>Credentials are part of their database's record, and are deleted with it. Resetting its password does not affect
 * them, and {@code ACL} commands neither show nor change them. A configured database must be adopted first.
 */
public final class CredentialEndpoints {
    /** Limit (management): Kafka credentials of a database | {PER_DATABASE_MAX} | 409 */
    private static final int PER_DATABASE_MAX = 32;

    private static final int USER_BYTES = 8;

    private final DatabaseLookup lookup;
    private final ManagedDatabases databases;
    private final RecordStore store;
    private final SecureRandom random = new SecureRandom();

    record CreateKafkaCredential(
            String credentialName,
            @Doc("The 'database_id'.") String clusterId,

            @Doc("A topic's name, a prefix followed by '*', or '*' for all topics.")
            String topic,

            @Doc("'CONSUME' reads these topics in any consumer group. 'PRODUCE' writes them with any transactional id, "
                    + "and creates them automatically. 'ALL' does both, and may create, configure and delete them; "
                    + "with the topic '*', it may also delete consumer groups.")
            String permissions) {}

    record KafkaCredential(
            String credentialId,
            String credentialName,
            @Doc("The 'database_id'.") String clusterId,
            String topic,
            String permissions,
            @Doc("The name for SASL and for HTTP Basic.") String username,
            @Doc("Always 'active'.") String state,
            @Doc("Unix time in seconds.") long creationTime,

            @Doc("The secret. Only the answer to its creation has it.") @Nullable
            String password) {}

    public CredentialEndpoints(DatabaseLookup lookup, ManagedDatabases databases, RecordStore store) {
        this.lookup = lookup;
        this.databases = databases;
        this.store = store;
    }

    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.named(
                                "listKafkaCredentials",
                                "Lists the Kafka credentials of the caller's databases.",
                                Permission.VIEW_DATABASES)
                        .at(HttpMethod.GET, "/v2/kafka/credentials")
                        .returnsList(KafkaCredential.class, this::list),
                Endpoint.named(
                                "createKafkaCredential",
                                "Creates a login for some topics, and shows its password once.",
                                Permission.MANAGE_DATABASES)
                        .at(HttpMethod.POST, "/v2/kafka/credential")
                        .returns(CreateKafkaCredential.class, KafkaCredential.class, this::create),
                Endpoint.named(
                                "deleteKafkaCredential",
                                "Deletes a Kafka credential, and disconnects its clients.",
                                Permission.MANAGE_DATABASES)
                        .at(HttpMethod.DELETE, "/v2/kafka/credential/{id}")
                        .returnsOk(call -> call.revoke(() -> delete(call))));
    }

    private List<KafkaCredential> list(ApiCall call) {
        return lookup.visibleTo(call).stream()
                .flatMap(
                        database -> database.getKafkaCredentialsList().stream().map(one -> viewOf(database, one, null)))
                .toList();
    }

    private KafkaCredential create(ApiCall call, CreateKafkaCredential body) {
        Timeline seen = store.timeline();
        DatabaseRecord database = lookup.requireManaged(call, body.clusterId());
        String password = DatabaseToken.of(database.getId(), randomBytes(DatabaseToken.SECRET_BYTES));
        KafkaCredentialRecord credential = KafkaCredentialRecord.newBuilder()
                .setId(UUID.randomUUID().toString())
                .setLabel(ApiErrors.requireName("credential_name", body.credentialName()))
                .setTopic(requireTopic(body.topic()))
                .setPermissions(permissionsOf(body.permissions()))
                .setUser("kafka-" + HexFormat.of().formatHex(randomBytes(USER_BYTES)))
                .setTokenSha256(AccessToken.of(password).sha256())
                .setScramKeys(ScramKeys.of(Bytes.of(password)).stored())
                .setCreatedMillis(store.clock().wallMillis())
                .build();
        KafkaCredential view = viewOf(database, credential, password);
        // The credential may be in effect, and its password cannot be shown again.
        call.unknownOutcomeField("credential_id", view.credentialId());
        call.unknownOutcomeField("username", view.username());
        call.unknownOutcomeField("password", password);
        var _ = databases.update(
                database.getUuid(),
                before -> {
                    requireSameOwner(call, database, before);
                    if (before.getKafkaCredentialsCount() >= PER_DATABASE_MAX) {
                        throw ApiErrors.conflict("a database may have " + PER_DATABASE_MAX
                                + " Kafka credentials: delete one, or create users with ACL SETUSER");
                    }
                    return before.toBuilder().addKafkaCredentials(credential).build();
                },
                batch -> call.audit(
                        batch,
                        database.getOwner(),
                        AuditAction.CREATE_KAFKA_CREDENTIAL,
                        credential.getId(),
                        credential.getLabel()));
        // A credential that a failover has lost could not be told from a deleted one.
        store.confirm(seen);
        return view;
    }

    private void delete(ApiCall call) {
        Timeline seen = store.timeline();
        DatabaseRecord database = lookup.visibleTo(call).stream()
                .filter(candidate -> namedIn(candidate, call).isPresent())
                .findFirst()
                .orElse(null);
        if (database == null) {
            // This may repeat a deletion whose outcome was unknown, and a 404 confirms it.
            lookup.visibleTo(call).stream()
                    .filter(candidate -> candidate.getCredentialGeneration() > candidate.getPolicyGeneration())
                    .forEach(databases::confirmExclusions);
            throw call.missing("Kafka credential");
        }
        KafkaCredentialRecord credential = namedIn(database, call).orElseThrow();
        DatabaseRecord updated = databases.update(
                database.getUuid(),
                before -> {
                    requireSameOwner(call, database, before);
                    int index = before.getKafkaCredentialsList().indexOf(credential);
                    if (index < 0) {
                        throw call.missing("Kafka credential");
                    }
                    return before.toBuilder().removeKafkaCredentials(index).build();
                },
                batch -> {
                    // A full disk must not keep a leaked password valid.
                    batch.markAsRelease();
                    call.audit(
                            batch,
                            database.getOwner(),
                            AuditAction.DELETE_KAFKA_CREDENTIAL,
                            credential.getId(),
                            credential.getLabel());
                });
        // Otherwise a failover could bring the credential back.
        store.confirm(seen);
        databases.confirmExclusions(updated);
    }

    private static Optional<KafkaCredentialRecord> namedIn(DatabaseRecord database, ApiCall call) {
        return database.getKafkaCredentialsList().stream()
                .filter(credential -> credential.getId().equals(call.path("id")))
                .findFirst();
    }

    /** The database may have changed hands since the caller's right to it was checked. */
    private static void requireSameOwner(ApiCall call, DatabaseRecord checked, DatabaseRecord now) {
        if (!now.getOwner().equals(checked.getOwner())) {
            throw call.missing("database");
        }
    }

    private static String requireTopic(String pattern) {
        // Any character of a name stands in for the wildcard.
        if (!Topic.isValidName(pattern.replaceFirst("\\*$", "_"))) {
            throw ApiErrors.invalid("'topic' must be a topic's name, a prefix followed by '*', or '*'");
        }
        return pattern;
    }

    private static Permissions permissionsOf(String name) {
        return switch (name) {
            case "ALL" -> Permissions.ALL;
            case "PRODUCE" -> Permissions.PRODUCE;
            case "CONSUME" -> Permissions.CONSUME;
            default -> throw ApiErrors.invalid("'permissions' must be ALL, PRODUCE or CONSUME");
        };
    }

    private byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private static KafkaCredential viewOf(
            DatabaseRecord database, KafkaCredentialRecord credential, @Nullable String password) {
        return new KafkaCredential(
                credential.getId(),
                credential.getLabel(),
                database.getUuid(),
                credential.getTopic(),
                credential.getPermissions().name(),
                database.getName() + "/" + credential.getUser(),
                "active",
                TimeUnit.MILLISECONDS.toSeconds(credential.getCreatedMillis()),
                password);
    }
}
