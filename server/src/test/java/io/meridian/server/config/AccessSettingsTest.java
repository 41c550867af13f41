// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.AccessPolicy;
import io.meridian.router.listener.Proxies;
import io.meridian.server.config.schema.Problem;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the settings for allow-lists, proxies, signed requests and the wildcard domain. */
final class AccessSettingsTest {
    private static final String SECRET = "s".repeat(32);

    private NodeConfig parse(String database, String more) throws ConfigException {
        String node = """
            cluster: demo
            node: us-1
            data: /var/lib/meridian
            listen: {resp: "127.0.0.1:6379", rest: "127.0.0.1:8080"}
            regions: {us: {nodes: {us-1: "127.0.0.1:7400"}}}
            databases:
              shop: {home: us, users: {default: {token: t}}, %s}
            """.formatted(database);
        return ConfigLoader.parse("node.yaml", node + more + "\n", Path.of("/etc"), Map.of())
                .config();
    }

    private List<String> problems(String database, String more) {
        try {
            throw new AssertionError("accepted: " + parse(database, more));
        } catch (ConfigException refused) {
            return refused.problems().stream().map(Problem::message).toList();
        }
    }

    @Test
    void aDatabaseHasItsPolicy() throws ConfigException {
        NodeConfig config = parse(
                "allowed-ips: '10.0.0.0/8, ::1', requires-signature: true", "management: {token-key: " + SECRET + "}");
        assertThat(config.databases().newCatalog().find("shop").orElseThrow().access())
                .isEqualTo(new AccessPolicy(List.of("10.0.0.0/8", "::1"), true));
        for (String invalid : List.of("''", "example.com", "'10.0.0.1,'", "10.0.0.0/33")) {
            assertThat(problems("allowed-ips: " + invalid, ""))
                    .singleElement()
                    .asString()
                    .startsWith("'databases.shop.allowed-ips': expected 1 to 256 IP addresses");
        }
    }

    @Test
    void signaturesNeedTheTokenKey() {
        assertThat(problems("requires-signature: true", ""))
                .singleElement()
                .asString()
                .startsWith("'databases.shop.requires-signature' needs 'management.token-key'");
    }

    @Test
    void aListenerTrustsProxiesOnlyIfBothAreSet() throws ConfigException {
        AccessSettings access = parse("", "proxies: {trusted: 10.0.0.0/8, rest: x-forwarded-for}")
                .access();
        assertThat(access.rest().mode()).isEqualTo(Proxies.Mode.X_FORWARDED_FOR);
        assertThat(access.resp().mode()).isEqualTo(Proxies.Mode.NONE);
        assertThat(problems("", "proxies: {rest: proxy-protocol}"))
                .containsExactly("'proxies.rest' needs 'proxies.trusted'");
        assertThat(problems("", "proxies: {trusted: 10.0.0.1}").getFirst()).contains("has no effect");
        assertThat(problems("", "proxies: {trusted: 10.0.0.1, resp: x-forwarded-for}")
                        .getFirst())
                .contains("expected one of none, proxy-protocol");
    }

    @Test
    void protectedModeDoesNotTakeAProxiedPortForALocalOne() throws ConfigException {
        String open = "protected-mode: true\nanonymous-database: shop\n";
        assertThat(parse("", open).access().resp()).isEqualTo(Proxies.NONE);
        assertThat(problems("", open + "proxies: {trusted: 127.0.0.1, resp: proxy-protocol}"))
                .singleElement()
                .asString()
                .startsWith("'anonymous-database' lets anyone");
    }

    @Test
    void theDomainIsAHostNameWithoutAWildcard() throws ConfigException {
        assertThat(parse("", "management: {domain: DB.example.com}").access().domain())
                .hasValue("db.example.com");
        for (String invalid : List.of("'*.example.com'", "example..com", "10.0.0.1", "'example.com:443'")) {
            assertThat(problems("", "management: {domain: " + invalid + "}").getFirst())
                    .contains("expected a domain name");
        }
    }
}
