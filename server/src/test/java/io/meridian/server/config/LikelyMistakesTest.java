// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.control.backup.BackupSettings;
import io.meridian.metadata.AccessToken;
import io.meridian.testkit.Configs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests values that load but do not mean what they seem to, such as those that a shell would have expanded. */
final class LikelyMistakesTest {
    private static final String TOKEN = "databases.default.users.app.token";

    private final Map<String, String> environment = new HashMap<>(Map.of("HOME", "/home/ann"));

    @TempDir
    private Path folder;

    private ConfigLoader.Loaded load(String more) throws ConfigException {
        return ConfigLoader.parse("x.yaml", Configs.singleNode("us-1", Path.of("data")) + more, folder, environment);
    }

    private AbstractStringAssert<?> warning(String more) throws ConfigException {
        return assertThat(load(more).warnings()).singleElement().asString();
    }

    @Test
    void aNodeThatAdvertisesAKafkaAddressNeedsAKafkaPort() throws Exception {
        for (String setting : List.of("regions.us.kafka.us-1", "kafka.advertised-address")) {
            String advertised = setting + ": 127.0.0.1:9092\n";

            warning(advertised).contains("'" + setting + "'", "set 'listen.kafka'");
            assertThat(load(advertised + "listen.kafka: 127.0.0.1:9092").warnings())
                    .isEmpty();
        }
    }

    @Test
    void aTildeIsTheHomeDirectoryInEveryPath() throws Exception {
        Path home = Files.createDirectory(folder.resolve("home"));
        Files.writeString(home.resolve("token"), "from-home");
        environment.putAll(Map.of("HOME", home.toString(), "MERIDIAN_DATA", "~/x"));

        ConfigLoader.Loaded loaded = load(TOKEN + "-file: ~/token\nbackup.folder: '~'\naudit.file: ~//audit");

        assertThat(loaded.warnings()).isEmpty();
        assertThat(loaded.config().data()).isEqualTo(home.resolve("x"));
        assertThat(loaded.config().admin().auditFile()).hasValue(home.resolve("audit"));
        assertThat(loaded.config().backup().map(BackupSettings::location)).hasValue(new BackupSettings.Folder(home));
        assertThat(loaded.config().databases().newCatalog().login(AccessToken.of("from-home")))
                .isPresent();
    }

    @Test
    void dataInAFolderNamedTildeStaysInUse() throws IOException, ConfigException {
        // 'data' is relative to the working directory.
        Path old = Files.createDirectories(Path.of("~", UUID.randomUUID().toString()));
        Path file = Files.writeString(old.resolve("identity"), "");
        try {
            environment.put("MERIDIAN_DATA", old.toString());

            assertThat(load("").config().data()).isEqualTo(old);
            warning("").contains("'data' stays " + old.toAbsolutePath(), "move it to /home/ann/");
        } finally {
            Files.delete(file);
            Files.delete(old);
            Files.delete(Path.of("~"));
        }
    }

    @Test
    void anEmptyFolderNamedTildeIsIgnoredOnceItsContentHasMoved() throws Exception {
        Path old = Files.createDirectories(folder.resolve("~/saved"));
        environment.put("HOME", folder.resolve("home").toString());
        assertThat(load("backup.folder: ~/saved").config().backup().map(BackupSettings::location))
                .hasValue(new BackupSettings.Folder(old));

        Path moved = Files.createDirectories(folder.resolve("home/saved"));

        assertThat(load("backup.folder: ~/saved").config().backup().map(BackupSettings::location))
                .hasValue(new BackupSettings.Folder(moved));
    }

    @Test
    void aSuspiciousSecretKeepsItsMeaningAndIsReportedButNotShown() throws ConfigException {
        for (String secret : List.of("${HUSH}", "$HUSH", "a-$(HUSH)", "\u201CHUSH\u201D", "\u2018HUSH\u2019")) {
            assertThat(load(TOKEN + ": " + secret)
                            .config()
                            .databases()
                            .newCatalog()
                            .login(AccessToken.of(secret)))
                    .isPresent();
            warning(TOKEN + ": " + secret).contains(TOKEN, "THE SECRET").doesNotContain("HUSH");
        }
        warning("operators.ann.token: ${A}").contains("token-env");
        warning("peer-secret: ${A}").contains("MERIDIAN_PEER_SECRET");
        warning("backup.s3: {bucket: b, access-key: a, secret-key: '${A}'}").contains("MERIDIAN_BACKUP_S3_SECRET_KEY");
        assertThat(load(TOKEN + ": pa$$w0rd{}").warnings()).isEmpty();
    }

    @Test
    void secretsFromFilesAndVariablesAreCheckedToo() throws Exception {
        Files.writeString(folder.resolve("token"), "\uFEFFsecret\r\n");
        environment.put("APP_TOKEN", "${APP_TOKEN}");

        warning(TOKEN + "-file: token").contains("byte order mark");
        warning(TOKEN + "-env: APP_TOKEN").contains("the variable APP_TOKEN", "placeholder");
    }

    @Test
    void tokenIsReadFromTheNamedVariable() throws ConfigException {
        environment.putAll(Map.of("APP_TOKEN", "of-app\n", "MERIDIAN_ANN", "of-ann", "BLANK", " "));
        String ann = "\noperators.ann.token-env: MERIDIAN_ANN";

        NodeConfig config = load(TOKEN + "-env: APP_TOKEN" + ann).config();

        assertThat(config.databases().newCatalog().login(AccessToken.of("of-app")))
                .isPresent();
        assertThat(config.admin().operators().getFirst().token()).isEqualTo(AccessToken.of("of-ann"));
        for (String name : List.of("ABSENT", "BLANK")) {
            assertThatThrownBy(() -> load(TOKEN + "-env: " + name + ann))
                    .hasMessageEndingWith(name + ", which is empty or not set");
        }
        assertThatThrownBy(() -> load(TOKEN + "-env: ${APP_TOKEN}" + ann))
                .hasMessageContaining("expected the name of an environment variable");
    }

    @Test
    void unusablePathsAndAddressesAreReported() throws ConfigException {
        warning("backup.s3.bucket: s3://shop/prod").endsWith("write 'bucket: shop' and 'prefix: prod'");
        warning("backup.s3.bucket: s3://shop/").endsWith("write 'bucket: shop'");
        warning("backup.s3.bucket: https://s3.example/shop").contains("'backup.s3.endpoint'");
        warning("backup.folder: absent").contains(folder.resolve("absent") + ", which is not an existing folder");
        warning("audit.file: $HOME/audit").contains("taken literally", "MERIDIAN_AUDIT_FILE");
        warning("audit.file: ~bob/audit").contains("only '~/'");
        warning("regions.west.nodes.west-1: 0.0.0.0:7400").contains("no other machine can connect");
        warning("regions.us.resp.us-1: '[::]:6379'").contains("no other machine can connect");
        assertThat(load("regions.us.resp.us-1: '[::1]:6379'").warnings()).isEmpty();
    }
}
