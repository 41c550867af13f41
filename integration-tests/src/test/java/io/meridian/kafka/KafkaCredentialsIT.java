// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.SaslUser.MECHANISMS;
import static io.meridian.kafka.SaslUser.SHA_512;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import java.util.List;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The management API's Kafka credentials. */
@Tag("long")
class KafkaCredentialsIT {
    private static final String PATH = "/v2/kafka/credential";

    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private ManagementClient alice;
    private Tenant tenant;

    @BeforeEach
    void createDatabase() {
        alice = ManagementClient.of(kafka.cluster(), KafkaFixture.NODE, "alice");
        tenant = new Tenants(kafka.cluster())
                .create(
                        KafkaFixture.NODE,
                        Tenants.draft(KafkaFixture.unique("credentials"), KafkaFixture.REGION)
                                .setOwner("alice"));
    }

    private String body(String topic, String permissions) {
        return "{'credential_name':'app','cluster_id':'%s','topic':'%s','permissions':'%s'}"
                .formatted(tenant.uuid(), topic, permissions);
    }

    private JsonNode create(String topic, String permissions) {
        return alice.post(PATH, body(topic, permissions)).ok();
    }

    private static SaslUser userOf(JsonNode credential) {
        return new SaslUser(
                credential.get("username").asText(), credential.get("password").asText());
    }

    private RightsProbe probe(String topic, String permissions) {
        return new RightsProbe(userOf(create(topic, permissions)).on(kafka.clients(), SHA_512));
    }

    @Test
    void permissionsAndTopicLimitACredential() throws Exception {
        RightsProbe all = probe("*", "ALL");
        assertThat(all.produces("secrets")).isTrue();

        RightsProbe producer = probe("shop.*", "PRODUCE");
        assertThat(producer.transacts("id", "shop.orders")).isTrue();
        assertThat(producer.produces("shop.orders2")).isTrue();
        assertThat(producer.produces("secrets")).isFalse();
        assertThat(producer.consumes("shop.orders", "group")).isFalse();
        assertThat(producer.deletes("shop.orders")).isFalse();

        RightsProbe consumer = probe("shop.orders", "CONSUME");
        assertThat(consumer.consumes("shop.orders", "group")).isTrue();
        assertThat(consumer.produces("shop.orders")).isFalse();
        assertThat(consumer.topics()).containsExactly("shop.orders");

        RightsProbe shop = probe("shop.*", "ALL");
        assertThat(shop.deletes("shop.orders2")).isTrue();
        assertThat(shop.deletes("secrets")).isFalse();
        assertThat(shop.deletesGroup("group")).isFalse();
        assertThat(all.deletesGroup("group")).isTrue();
    }

    @Test
    void aCredentialOutlivesARotationButNotItsDeletion() {
        JsonNode created = create("*", "ALL");
        SaslUser user = userOf(created);
        String id = created.get("credential_id").asText();
        ObjectNode listed = created.deepCopy();
        listed.remove("password");
        assertThat(alice.get(PATH + "s").ok()).contains(listed);

        Tenants tenants = new Tenants(kafka.cluster());
        try (RawKafka open = user.connect(kafka.clients());
                Client redis = tenants.client(
                        KafkaFixture.NODE,
                        Tenant.of(tenants.on(KafkaFixture.NODE).rotateTokens(tenant.uuid())))) {
            assertThat(open.call(new MetadataRequestData(), 12, MetadataResponseData.class)
                            .brokers())
                    .hasSize(1);
            // An ACL user with the same name must not keep the credential alive.
            assertThat(redis.run("ACL SETUSER " + user.name().split("/", 2)[1] + " on ~* +@all"))
                    .isEqualTo("OK");

            assertThat(alice.delete(PATH + "/" + id).ok().asText()).isEqualTo("OK");
            assertThat(open.isClosedByBroker()).isTrue();
        }
        assertThat(MECHANISMS)
                .noneMatch(mechanism -> user.refusal(kafka.clients(), mechanism).isEmpty());
        assertThat(alice.get(PATH + "s").body()).doesNotContain(id);
        alice.delete(PATH + "/" + id).fails(404, "no such Kafka credential");
        assertThat(alice.get("/v2/auditlogs").body())
                .contains("Create Kafka Credential", "Delete Kafka Credential")
                .doesNotContain(user.password());
    }

    @Test
    void aCredentialOpensNoKeyAndNoOtherApi() {
        SaslUser user = userOf(create("*", "ALL"));
        try (Client redis =
                Client.open("credential", kafka.cluster().resp(KafkaFixture.NODE), 3, user.name(), user.password())) {
            assertThat(redis.pipeline(List.of("XRANGE group:1 - +", "DEL topic:a", "ACL LIST")))
                    .allMatch(reply -> reply.startsWith("-NOPERM"));
        }
        assertThat(alice.with("Authorization", "Bearer " + user.password())
                        .get("/v2/redis/databases")
                        .status())
                .isEqualTo(401);
    }

    @Test
    void onlyTheOwnerManagesCredentials() {
        String id = create("*", "ALL").get("credential_id").asText();
        ManagementClient bob = ManagementClient.of(kafka.cluster(), KafkaFixture.NODE, "bob");
        bob.post(PATH, body("*", "ALL")).fails(404, "no such database");
        bob.delete(PATH + "/" + id).fails(404, "no such Kafka credential");
        assertThat(bob.get(PATH + "s").body()).doesNotContain(id);
        ManagementClient token = alice.with("Authorization", "Bearer " + tenant.token());
        assertThat(token.post(PATH, body("*", "ALL")).status()).isEqualTo(403);
        assertThat(token.get(PATH + "s").status()).isEqualTo(403);
    }

    @Test
    void invalidAndTooManyCredentialsAreRefused() {
        for (String topic : List.of("", "a*b", "**", "a b", "x".repeat(250))) {
            alice.post(PATH, body(topic, "ALL")).fails(400, "'topic'");
        }
        alice.post(PATH, body("*", "READ")).fails(400, "'permissions'");
        for (int i = 0; i < 32; i++) {
            var _ = create("x".repeat(249), "ALL");
        }
        alice.post(PATH, body("*", "ALL")).fails(409, "32 Kafka credentials");
    }
}
