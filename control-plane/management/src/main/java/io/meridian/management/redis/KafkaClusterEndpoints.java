// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.management.api.ApiCall;
import io.meridian.management.api.Endpoint;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Doc;
import io.meridian.management.plan.Plans;
import io.meridian.metadata.User;
import io.meridian.proto.DatabaseRecord;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Upstash's routes for Kafka clusters. A cluster is a database, and has the {@code database_id} as its
 * {@code cluster_id}, so <b>each change also applies to the Redis database and its queue</b>.
 */
public record KafkaClusterEndpoints(DatabaseLookup lookup, DatabaseChanges changes, DatabaseViews views, Plans plans) {
    private static final String BASE = "/v2/kafka/";

    record CreateKafkaCluster(
            String name,
            @Doc("A region's name or alias.") String region,
            @Doc("Has no effect.") @Nullable Boolean multizone) {}

    record KafkaCluster(
            @Doc("The 'database_id'.") String clusterId,
            @Doc("The 'database_name'.") String name,
            String region,
            @Doc("Has no effect.") boolean multizone,
            @Doc("Always 'active'.") String state,
            @Doc("Unix time in seconds.") long creationTime,

            @Doc("The first of the database's 'kafka_endpoints', with its port.") @Nullable
            String tcpEndpoint,

            @Doc("The database's 'rest_url', with its scheme.")
            String restEndpoint,

            @Doc("The name for SASL and for HTTP Basic.") String username,

            @Doc("The standard token, or the read-only one for a read-only key.") @Nullable
            String password) {
        @Override
        public String toString() {
            return "KafkaCluster[" + clusterId + "]";
        }
    }

    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.named(
                                "listKafkaClusters",
                                "Lists the caller's databases as Kafka clusters, oldest first.",
                                Permission.VIEW_DATABASES)
                        .at(HttpMethod.GET, BASE + "clusters")
                        .query("credentials", "'show' includes the passwords; by default they are left out.")
                        .returnsList(KafkaCluster.class, this::list),
                Endpoint.named("getKafkaCluster", "Shows a database as a Kafka cluster.", Permission.VIEW_DATABASES)
                        .at(HttpMethod.GET, BASE + "cluster/{id}")
                        .query("credentials", "'hide' leaves the password out.")
                        .returns(
                                KafkaCluster.class,
                                call -> show(
                                        call,
                                        lookup.require(call, call.path("id")),
                                        DatabaseEndpoints.showsSecrets(call, true))),
                change("createKafkaCluster", "Creates a database with the default plan.")
                        .at(HttpMethod.POST, BASE + "cluster")
                        .header(
                                DatabaseEndpoints.IDEMPOTENCY_KEY,
                                "A request with the same key and name returns the same database.")
                        .returns(CreateKafkaCluster.class, KafkaCluster.class, this::create),
                change("renameKafkaCluster", "Changes the database's label.")
                        .at(HttpMethod.POST, BASE + "rename-cluster/{id}")
                        .returns(
                                SettingEndpoints.Rename.class,
                                KafkaCluster.class,
                                (call, body) -> show(
                                        call,
                                        changes.update(call, call.path("id"), edit -> edit.label(body.name())),
                                        true)),
                change("resetKafkaPassword", "Replaces all tokens of the database, including its Redis password.")
                        .at(HttpMethod.POST, BASE + "reset-password/{id}")
                        .returns(
                                KafkaCluster.class,
                                call -> clusterOf(views.of(call, changes.rotateTokens(call, call.path("id"))))),
                change("deleteKafkaCluster", "Deletes the whole database, including its keys and its queue.")
                        .at(HttpMethod.DELETE, BASE + "cluster/{id}")
                        .returnsOk(call -> call.revoke(() -> changes.delete(call, call.path("id")))));
    }

    private static Endpoint.Builder change(String name, String summary) {
        return Endpoint.named(name, summary, Permission.MANAGE_DATABASES);
    }

    private List<KafkaCluster> list(ApiCall call) {
        boolean showsSecrets = DatabaseEndpoints.showsSecrets(call, false);
        return DatabaseEndpoints.lazyViews(lookup.visibleTo(call), record -> show(call, record, showsSecrets));
    }

    private KafkaCluster create(ApiCall call, CreateKafkaCluster body) {
        String owner = changes.resolveOwner(call, call.principal().owner());
        return clusterOf(views.of(
                call,
                changes.create(
                        call,
                        call.header(DatabaseEndpoints.IDEMPOTENCY_KEY).orElse(""),
                        edit -> edit.label(body.name())
                                .owner(owner)
                                .home(body.region())
                                .plan(plans.defaultName())
                                .echo(Echoed.MULTIZONE, body.multizone()))));
    }

    private KafkaCluster show(ApiCall call, DatabaseRecord record, boolean showsSecrets) {
        return clusterOf(views.of(call, record, showsSecrets));
    }

    private static KafkaCluster clusterOf(RedisDatabase database) {
        boolean isReadOnly = database.password() == null && database.readOnlyRestToken() != null;
        return new KafkaCluster(
                database.databaseId(),
                database.databaseName(),
                database.primaryMembers().getFirst(),
                database.multizone(),
                database.state(),
                database.creationTime(),
                database.kafkaEndpoints().stream().findFirst().orElse(null),
                database.restUrl(),
                database.name() + "/" + (isReadOnly ? User.READER : User.DEFAULT),
                isReadOnly ? database.readOnlyRestToken() : database.password());
    }
}
