// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.SaslUser.MECHANISMS;
import static io.meridian.kafka.SaslUser.PLAIN;
import static io.meridian.kafka.SaslUser.SHA_256;
import static io.meridian.kafka.SaslUser.SHA_512;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Tenants;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.catalog.ManagedDatabases;
import io.meridian.metadata.AccessToken;
import io.meridian.testkit.Await;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Logins on the Kafka port, and what ends them. */
class SaslIT {
    private static final String COMMON_SALT = "bWVyaWRpYW4gc2NyYW0gMQ";

    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private Tenants tenants() {
        return new Tenants(kafka.cluster());
    }

    private List<String> acceptedMechanisms(String name, String password) {
        return MECHANISMS.stream()
                .filter(mechanism -> new SaslUser(name, password)
                        .refusal(kafka.clients(), mechanism)
                        .isEmpty())
                .toList();
    }

    private static List<String> topicsOf(RawKafka raw) {
        return raw.call(new MetadataRequestData().setTopics(null), 12, MetadataResponseData.class).topics().stream()
                .map(MetadataResponseData.MetadataResponseTopic::name)
                .toList();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void javasClientLogsInToItsOwnDatabaseWithEachMechanism() throws Exception {
        SaslUser user = SaslUser.of(kafka.newTenant());
        for (String mechanism : MECHANISMS) {
            try (Admin admin = user.on(kafka.clients(), mechanism).admin()) {
                admin.createTopics(List.of(new NewTopic(mechanism, 1, (short) 1)))
                        .all()
                        .get();
            }
        }
        try (RawKafka own = user.connect(kafka.clients());
                RawKafka anonymous = kafka.clients().raw()) {
            assertThat(topicsOf(own)).containsExactlyInAnyOrderElementsOf(MECHANISMS);
            assertThat(topicsOf(anonymous)).doesNotContainAnyElementsOf(MECHANISMS);
        }
    }

    @Test
    @Tag("long")
    void aNameMayBeADatabaseAUserOrBoth() {
        Tenant tenant = kafka.newTenant();
        for (String database : List.of(tenant.name(), tenant.uuid(), Integer.toString(tenant.id()))) {
            assertThat(acceptedMechanisms(database, tenant.token())).isEqualTo(MECHANISMS);
            assertThat(acceptedMechanisms(database, tenant.readOnlyToken())).isEqualTo(MECHANISMS);
            assertThat(acceptedMechanisms(database + "/default+linearizable", tenant.token()))
                    .isEqualTo(MECHANISMS);
        }
        assertThat(acceptedMechanisms(tenant.name() + "/default", tenant.readOnlyToken()))
                .isEmpty();
        assertThat(acceptedMechanisms(kafka.newTenant().name(), tenant.token())).isEmpty();
        assertThat(acceptedMechanisms("default", tenant.token())).containsExactly(PLAIN);

        String reader = LocalCluster.token(KafkaFixture.REGION) + "-reader";
        assertThat(acceptedMechanisms("default/reader", reader)).isEqualTo(MECHANISMS);
        assertThat(acceptedMechanisms("reader", reader)).isEqualTo(MECHANISMS);
    }

    @Test
    @Tag("long")
    void aCreatedDatabasesPlainNameWorksWhereTheTokenIsSent() {
        String label = KafkaFixture.unique("My Shop");
        String slug = label.replace("My Shop", "my-shop");
        Tenant tenant = tenants().create(KafkaFixture.NODE, label);
        for (String name : List.of(label, slug, slug + "/default", slug + "/default+linearizable")) {
            assertThat(acceptedMechanisms(name, tenant.token())).as(name).containsExactly(PLAIN);
        }
        assertThat(acceptedMechanisms(slug, tenant.readOnlyToken())).containsExactly(PLAIN);
        assertThat(acceptedMechanisms(slug + "/default", tenant.readOnlyToken()))
                .isEmpty();
        assertThat(acceptedMechanisms(slug, kafka.newTenant().token())).isEmpty();
        assertThat(new SaslUser(slug, tenant.token()).refusal(kafka.clients(), SHA_256))
                .asString()
                .contains("with its id, such as shop-65537");

        ManagementClient rest = new ManagementClient(kafka.cluster().restUrl(KafkaFixture.NODE), Map.of());
        rest.as(slug, tenant.token()).get("/produce/greetings/hello").ok();
        assertThat(rest.as(tenant.name(), tenant.token()).get("/topics").ok().has("greetings"))
                .isTrue();
    }

    @Test
    @Tag("long")
    void aTokenOpensItsOwnDatabaseEvenIfAConfiguredOneHasThePlainName() {
        Tenant tenant = tenants().create(KafkaFixture.NODE, "Default");
        String topic = KafkaFixture.unique("own");
        ManagementClient rest = new ManagementClient(kafka.cluster().restUrl(KafkaFixture.NODE), Map.of());

        rest.as("default/default", tenant.token())
                .get("/produce/" + topic + "/hello")
                .ok();

        assertThat(rest.as(tenant.name(), tenant.token()).get("/topics").ok().has(topic))
                .isTrue();
    }

    @Test
    @Tag("long")
    void unknownNamesFailLikeWrongPasswords() {
        Tenant tenant = kafka.newTenant();
        List<String> names = List.of(
                tenant.name() + "/default",
                tenant.name() + "/nobody",
                "nowhere-99999/default",
                UUID.randomUUID().toString(),
                "nobody");
        for (String mechanism : MECHANISMS) {
            assertThat(names.stream()
                            .map(name -> new SaslUser(name, "wrong").refusal(kafka.clients(), mechanism))
                            .distinct())
                    .singleElement()
                    .asString()
                    .contains("wrong name or password");
        }
        try (Admin admin = new SaslUser(tenant.name(), "wrong")
                .on(kafka.clients(), SHA_512)
                .admin()) {
            assertThatThrownBy(() -> admin.listTopics().names().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    @Test
    @Tag("long")
    void eachUserHasASaltOfItsOwnWhichAllItsPasswordsShare() {
        Tenant tenant = kafka.newTenant();
        String ann = KafkaFixture.unique("ann");
        String bob = KafkaFixture.unique("bob");
        try (Client redis = kafka.cluster().client(KafkaFixture.NODE)) {
            for (String rules : List.of(ann + " on >first", bob + " on >first", ann + " >second")) {
                assertThat(redis.run("ACL SETUSER " + rules)).isEqualTo("OK");
            }
        }
        List<String> names = List.of(ann, bob, tenant.name(), kafka.newTenant().name(), "nobody", "nobody-else");

        List<String> salts = names.stream().map(this::saltAndIterationsFor).toList();

        assertThat(salts).doesNotHaveDuplicates().noneMatch(salt -> salt.contains(COMMON_SALT));
        assertThat(names.stream().map(this::saltAndIterationsFor)).isEqualTo(salts);
        for (String password : List.of("first", "second")) {
            try (Admin admin =
                    new SaslUser(ann, password).on(kafka.clients(), SHA_512).admin()) {
                assertThat(admin.describeCluster().clusterId()).succeedsWithin(Duration.ofMinutes(1));
            }
        }
    }

    @Test
    void withATokenKeyUnknownNamesAndConfiguredUsersKeepTheirSalts(@TempDir Path folder) throws Exception {
        ClusterPlan plan = KafkaFixture.plan(ClusterPlan.oneRegion(1).with(Tenants.TOKEN_KEY));
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            Supplier<List<String>> salts = () -> {
                KafkaFixture.awaitTopics(cluster, "us-1");
                // Until the node has loaded the database's users, it gives out the common salt.
                Await.until(
                        "the node knows the users",
                        () -> !saltAndIterationsFor(KafkaClients.of(cluster, "us-1"), "nobody")
                                .contains(COMMON_SALT));
                return Stream.of("nobody", "default/default")
                        .map(name -> saltAndIterationsFor(KafkaClients.of(cluster, "us-1"), name))
                        .toList();
            };
            List<String> before = salts.get();

            cluster.stop("us-1");
            cluster.start("us-1");

            assertThat(salts.get()).isEqualTo(before);
        }
    }

    private String saltAndIterationsFor(String name) {
        return saltAndIterationsFor(kafka.clients(), name);
    }

    private static String saltAndIterationsFor(KafkaClients clients, String name) {
        try (RawKafka raw = clients.raw()) {
            assertThat(SaslUser.handshake(raw, SHA_256, 1)).isZero();
            byte[] challenge =
                    SaslUser.authenticate(raw, utf8("n,,n=" + name + ",r=abc")).authBytes();
            return new String(challenge, StandardCharsets.UTF_8).split(",", 2)[1];
        }
    }

    @Test
    @Tag("long")
    void scramWorksWithThePasswordsThatAclSetuserHasSeen() {
        Tenant tenant = kafka.newTenant();
        String name = tenant.name() + "/a,b=c";
        String longPassword = "x".repeat(65);
        try (Client redis = tenants().client(KafkaFixture.NODE, tenant)) {
            assertThat(redis.pipeline(List.of(
                            "ACL SETUSER a,b=c on >first >" + longPassword + " #"
                                    + AccessToken.of("hashed").sha256(),
                            "MULTI",
                            "ACL SETUSER a,b=c >second",
                            "ACL SETUSER default >extra",
                            "EXEC")))
                    .containsExactly("OK", "OK", "QUEUED", "QUEUED", "[OK, OK]");
            assertThat(acceptedMechanisms(name, "first")).isEqualTo(MECHANISMS);
            assertThat(acceptedMechanisms(name, "second")).isEqualTo(MECHANISMS);
            assertThat(acceptedMechanisms(name, longPassword)).containsExactly(PLAIN, SHA_512);
            assertThat(acceptedMechanisms(name, "hashed")).containsExactly(PLAIN);
            assertThat(new SaslUser(name, "hashed").refusal(kafka.clients(), SHA_512))
                    .contains("works only with PLAIN");
            assertThat(acceptedMechanisms(tenant.name(), "extra")).isEqualTo(MECHANISMS);
            assertThat(acceptedMechanisms(tenant.name(), tenant.token())).isEqualTo(MECHANISMS);

            assertThat(redis.run("ACL SETUSER a,b=c <first")).isEqualTo("OK");
            assertThat(acceptedMechanisms(name, "first")).isEmpty();
            assertThat(redis.run("ACL SETUSER a,b=c off")).isEqualTo("OK");
            assertThat(acceptedMechanisms(name, "second")).isEmpty();
        }
    }

    @Test
    void afterVersionZeroOfTheHandshakeMessagesAreBare() {
        SaslUser user = new SaslUser("default/default", LocalCluster.token(KafkaFixture.REGION));
        try (RawKafka right = kafka.clients().raw();
                RawKafka wrong = kafka.clients().raw()) {
            // Nothing waits for a response here, as if the client were pipelining.
            RequestHeader handshake = right.send(new SaslHandshakeRequestData().setMechanism(PLAIN), 0);
            right.sendFrame(user.plainMessage());
            RequestHeader metadata = right.send(new MetadataRequestData(), 12);
            assertThat(right.receive(handshake, SaslHandshakeResponseData.class).mechanisms())
                    .isEqualTo(MECHANISMS);
            assertThat(right.receiveFrame()).isEmpty();
            assertThat(right.receive(metadata, MetadataResponseData.class).brokers())
                    .hasSize(1);

            assertThat(SaslUser.handshake(wrong, PLAIN, 0)).isZero();
            wrong.sendFrame(new SaslUser(user.name(), "wrong").plainMessage());
            assertThat(wrong.isClosedByBroker()).isTrue();
        }
    }

    private void assertClosedAfter(Consumer<RawKafka> steps) {
        try (RawKafka raw = kafka.clients().raw()) {
            steps.accept(raw);
            assertThat(raw.isClosedByBroker()).isTrue();
        }
    }

    @Test
    @Tag("long")
    void requestsOutOfOrderCloseTheConnection() {
        short illegal = Errors.ILLEGAL_SASL_STATE.code();
        assertClosedAfter(raw ->
                assertThat(SaslUser.handshake(raw, "GSSAPI", 1)).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code()));
        assertClosedAfter(raw ->
                assertThat(SaslUser.authenticate(raw, new byte[0]).errorCode()).isEqualTo(illegal));
        assertClosedAfter(raw -> {
            var _ = topicsOf(raw);
            assertThat(SaslUser.handshake(raw, PLAIN, 1)).isEqualTo(illegal);
        });
        assertClosedAfter(raw -> {
            assertThat(SaslUser.handshake(raw, PLAIN, 1)).isZero();
            assertThat(SaslUser.handshake(raw, PLAIN, 1)).isEqualTo(illegal);
        });
        // The anonymous database is closed to a client that has begun to log in.
        assertClosedAfter(raw -> {
            assertThat(SaslUser.handshake(raw, PLAIN, 1)).isZero();
            var _ = raw.send(new MetadataRequestData(), 12);
        });
    }

    @Test
    @Tag("long")
    void malformedMessagesFailTheLogin() {
        Map<String, List<String>> malformed = Map.of(
                PLAIN, List.of("", "name", "\0\0secret", "other\0default\0secret", "\0default\0secret\0"),
                SHA_512,
                        List.of(
                                "",
                                "n,,n=,r=a",
                                "p=tls-unique,,n=default,r=a",
                                "n,a=other,n=default,r=a",
                                "n,,m=x,n=default,r=a"));
        malformed.forEach((mechanism, messages) -> messages.forEach(message -> assertClosedAfter(raw -> {
            assertThat(SaslUser.handshake(raw, mechanism, 1)).isZero();
            assertThat(SaslUser.authenticate(raw, utf8(message)).errorCode())
                    .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
        })));
        for (String last : List.of(
                "", "c=biws,r=other,p=AAAA", "c=eSws,NONCE,p=AAAA", "c=biws,NONCE,p=!", "c=biws,NONCE,p=AAAA")) {
            assertClosedAfter(raw -> {
                assertThat(SaslUser.handshake(raw, SHA_256, 1)).isZero();
                byte[] challenge =
                        SaslUser.authenticate(raw, utf8("n,,n=default,r=abc")).authBytes();
                String nonce = new String(challenge, StandardCharsets.UTF_8).split(",", 2)[0];
                assertThat(SaslUser.authenticate(raw, utf8(last.replace("NONCE", nonce)))
                                .errorCode())
                        .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
            });
        }
        assertClosedAfter(raw -> raw.sendFrame(new byte[] {0, (byte) ApiKeys.SASL_HANDSHAKE.id, 0}));
        assertClosedAfter(raw -> {
            assertThat(SaslUser.handshake(raw, PLAIN, 1)).isZero();
            raw.sendBytes(
                    ByteBuffer.allocate(Integer.BYTES).putInt(16 * 1024 + 1).array());
        });
    }

    /** Runs a change, and waits until the user's idle connection is closed and its password is refused. */
    private void assertRevokes(SaslUser user, Runnable change) {
        try (RawKafka open = user.connect(kafka.clients())) {
            assertThat(topicsOf(open)).isEmpty();
            change.run();
            assertThat(open.isClosedByBroker()).isTrue();
        }
        assertThat(acceptedMechanisms(user.name(), user.password())).isEmpty();
    }

    @Test
    @Tag("long")
    void losingAccessClosesOpenConnections() {
        Tenant tenant = kafka.newTenant();
        ManagedDatabases databases = tenants().on(KafkaFixture.NODE);
        try (Client redis = tenants().client(KafkaFixture.NODE, tenant)) {
            assertThat(redis.run("ACL SETUSER app on >secret ~* +@all")).isEqualTo("OK");
            assertRevokes(
                    new SaslUser(tenant.name() + "/app", "secret"),
                    () -> assertThat(redis.number("ACL DELUSER app")).isOne());
        }

        List<Tenant> rotated = new ArrayList<>();
        assertRevokes(SaslUser.of(tenant), () -> rotated.add(Tenant.of(databases.rotateTokens(tenant.uuid()))));
        SaslUser user = SaslUser.of(rotated.getFirst());

        assertRevokes(user, () -> {
            var _ = databases.update(
                    tenant.uuid(),
                    record -> record.toBuilder().addAllowedIps("192.0.2.1").build());
        });
        var _ = databases.update(
                tenant.uuid(), record -> record.toBuilder().clearAllowedIps().build());

        assertRevokes(user, () -> databases.delete(tenant.uuid()));
    }
}
