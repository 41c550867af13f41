// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.management.identity.Account;
import io.meridian.management.plan.Plans;
import io.meridian.metadata.AccessToken;
import io.meridian.proto.LimitsRecord;
import io.meridian.testkit.Configs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ManagementSettingsTest {
    @TempDir
    private Path folder;

    private ConfigLoader.Loaded load(String more, Map<String, String> environment) throws ConfigException {
        return ConfigLoader.parse("n.yaml", Configs.singleNode("n", folder) + more, folder, environment);
    }

    private void assertRefused(String more, String reason) {
        assertThatThrownBy(() -> load(more, Map.of()))
                .isInstanceOfSatisfying(
                        ConfigException.class,
                        refused -> assertThat(refused.problems().toString()).contains(reason));
    }

    @Test
    void anAccountsKeyIsGivenInOneOfFourWays() throws ConfigException, IOException {
        Files.writeString(folder.resolve("key"), "three\n");

        ManagementSettings settings = load("""
                management:
                  accounts:
                    a: {key: one}
                    b: {key-sha256: "%s", read-only: true}
                    c: {key-file: key}
                    d: {key-env: KEY_OF_D}
                """.formatted(AccessToken.of("two").sha256()), Map.of("KEY_OF_D", "four"))
                .config()
                .management();

        assertThat(settings.listen()).isEmpty();
        assertThat(settings.api().accounts().stream().flatMap(account -> account.key().stream()))
                .isEqualTo(Stream.of("one", "two", "three", "four")
                        .map(AccessToken::of)
                        .toList());
        assertThat(settings.api().accounts().stream().map(Account::isReadOnly))
                .containsExactly(false, true, false, false);
    }

    @Test
    void ambiguousSettingsAreRefused() {
        assertRefused("management: {accounts: {a: {read-only: true}}}", "needs exactly one of key, key-sha256,");
        assertRefused("management: {accounts: {a: {key: k}}}\noperators: {o: {token: k}}", "has the same token");
        assertRefused("management: {accounts: {a: {key: k}}}\npeer-secret: k", "has the peer secret");
        assertRefused("management: {accounts: {a: {key: k, email: a@b}, b: {key: l, email: A@b}}}", "another account");
        assertRefused("management: {regions: {a: {aliases: x}, b: {aliases: x}}}", "already in use");
        assertRefused("management: {default-plan: gold}", "not an offered plan");
        assertRefused("management: {plans: {payg: {offered: false}}}", "not an offered plan");
        assertRefused("management: {rest-url: 'https://db.example/path'}", "without credentials or path");
    }

    @Test
    void aPlanChangesTheBuiltInOneAndAlwaysLimitsMemoryAndConnections() throws ConfigException {
        Plans plans = load("management: {plans: {fixed_5gb: {connections: 7}, own: {sleep-after: never}}}", Map.of())
                .config()
                .management()
                .api()
                .plans();

        LimitsRecord changed = plans.find("fixed_5gb").orElseThrow().limits();
        assertThat(changed.getConnections()).isEqualTo(7);
        assertThat(changed.getMemoryBytes()).isEqualTo(5L << 30);
        assertThat(plans.find("own").orElseThrow().limits().hasSleepAfterMillis())
                .isTrue();
        assertThat(plans.all())
                .allMatch(plan -> plan.name().equals("own") || !plan.limits().hasSleepAfterMillis());
        assertThat(plans.all())
                .allMatch(
                        plan -> plan.limits().hasMemoryBytes() && plan.limits().hasConnections());
    }

    @Test
    void aPublicConsoleWithoutTlsGetsAWarning() throws ConfigException {
        assertThat(load("", Map.of("MERIDIAN_LISTEN_CONSOLE", "0.0.0.0:0"))
                        .warnings()
                        .toString())
                .contains("'tls' is not enforced on listen.console");
    }

    @Test
    void aConsoleNeedsNoAccountBecauseDatabaseTokensSignIn() throws ConfigException {
        assertThat(load("", Map.of("MERIDIAN_LISTEN_CONSOLE", "127.0.0.1:0"))
                        .warnings()
                        .toString())
                .doesNotContain("listen.console");
    }

    @Test
    void accountsWithoutAConsoleGetAWarning() throws ConfigException {
        assertThat(load("management: {accounts: {ada: {key: one}}}", Map.of())
                        .warnings()
                        .toString())
                .contains("'listen.console' is not set");
    }
}
