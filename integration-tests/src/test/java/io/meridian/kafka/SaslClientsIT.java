// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.SaslUser.MECHANISMS;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.server.tls.CertificateAuthority;
import io.meridian.testkit.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each client library produces and consumes after a login with each mechanism, with and without TLS. */
@Tag("long")
class SaslClientsIT {
    private static final SaslUser USER = new SaslUser("default/default", LocalCluster.token("us"));

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientsLogIn(boolean usesTls) throws Exception {
        CertificateAuthority.in(folder, "test").issue("node", List.of("127.0.0.1"));
        ClusterPlan plain = ClusterPlan.oneRegion(1).withKafka();
        ClusterPlan plan = usesTls
                ? plain.with(
                        "tls: {certificate: node.pem, key: node-key.pem, ca-file: authority.pem, clients: required}")
                : plain;
        String authority = usesTls ? CertificateAuthority.certificateIn(folder).toString() : "";
        try (LocalCluster cluster = LocalCluster.start(plan, folder)) {
            KafkaFixture.awaitTopics(cluster, "us-1");
            KafkaClients clients = KafkaClients.of(cluster, "us-1");
            for (String mechanism : MECHANISMS) {
                checkJava(clients, mechanism, authority);
                checkKcat(clients, mechanism, authority);
            }
            Map<String, String> environment = Map.of(
                    "KAFKA_BOOTSTRAP",
                    clients.bootstrap(),
                    "KAFKA_USER",
                    USER.name(),
                    "KAFKA_PASSWORD",
                    USER.password(),
                    "KAFKA_CA_FILE",
                    authority);
            Program.requirePython("kafka", "apt install python3-kafka")
                    .runChecks("python/sasl_kafka.py", 3, environment);
            Program.requireNode().runChecks("js/kafka-sasl.mjs", 4, environment);
        }
    }

    private static void checkJava(KafkaClients anonymous, String mechanism, String authority) {
        KafkaClients clients = USER.on(anonymous, mechanism);
        RightsProbe probe = new RightsProbe(
                authority.isEmpty()
                        ? clients
                        : clients.with("security.protocol", "SASL_SSL")
                                .with("ssl.truststore.type", "PEM")
                                .with("ssl.truststore.location", authority));
        assertThat(probe.produces(mechanism)).isTrue();
        assertThat(probe.consumes(mechanism, "java")).isTrue();
    }

    private static void checkKcat(KafkaClients clients, String mechanism, String authority) {
        List<String> login = Stream.of(
                        "sasl.mechanism=" + mechanism,
                        "sasl.username=" + USER.name(),
                        "sasl.password=" + USER.password(),
                        "security.protocol=" + (authority.isEmpty() ? "SASL_PLAINTEXT" : "SASL_SSL"),
                        "ssl.ca.location=" + authority)
                .filter(setting -> !setting.endsWith("="))
                .flatMap(setting -> Stream.of("-X", setting))
                .toList();
        Program.Result produced = clients.kcat("from kcat\n", arguments(login, "-P", "-t", mechanism));
        assertThat(produced.status()).as(produced.output()).isZero();
        assertThat(clients.kcat("", arguments(login, "-C", "-t", mechanism, "-c", "2"))
                        .output())
                .contains("from kcat");
    }

    private static String[] arguments(List<String> login, String... more) {
        return Stream.concat(login.stream(), Stream.of(more)).toArray(String[]::new);
    }
}
