// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.control.backup.BackupSettings;
import io.meridian.testkit.Configs;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class BackupSettingsTest {
    private static final Path FOLDER = Path.of("/etc/meridian");

    private static NodeConfig load(String more, Map<String, String> environment) throws ConfigException {
        return ConfigLoader.parse("x.yaml", Configs.singleNode("us-1", Path.of("data")) + more, FOLDER, environment)
                .config();
    }

    private static void assertRefused(String more, String message) {
        assertThatThrownBy(() -> load(more, Map.of()))
                .isInstanceOfSatisfying(
                        ConfigException.class,
                        refused -> assertThat(refused.problems())
                                .singleElement()
                                .asString()
                                .contains(message));
    }

    @Test
    void backupsAreOffUnlessATargetIsConfigured() throws ConfigException {
        assertThat(load("", Map.of()).backup()).isEmpty();
        assertThat(load("backup: {folder: saved}", Map.of()).backup().map(BackupSettings::location))
                .hasValue(new BackupSettings.Folder(FOLDER.resolve("saved")));
    }

    @Test
    void theSecretMayComeFromTheEnvironmentAndIsNotShown() throws ConfigException {
        NodeConfig config =
                load("backup: {s3: {bucket: b, access-key: id}}", Map.of("MERIDIAN_BACKUP_S3_SECRET_KEY", "hush"));

        assertThat(config.backup().map(BackupSettings::location))
                .hasValue(new BackupSettings.Bucket(
                        "b", Optional.empty(), "us-east-1", Optional.of(new BackupSettings.Key("id", "hush"))));
        assertThat(config.toString()).doesNotContain("hush");
    }

    @Test
    void aKeyPrefixEndsWithOneSlash() throws ConfigException {
        for (String prefix : new String[] {"a/b", "a/b/", "/a/b"}) {
            String s3 = "backup.s3: {bucket: b, addressing-style: path, prefix: " + prefix + "}";

            assertThat(load(s3, Map.of()).backup().map(BackupSettings::location))
                    .hasValue(new BackupSettings.Bucket(
                            "b",
                            Optional.empty(),
                            "us-east-1",
                            Optional.empty(),
                            "a/b/",
                            BackupSettings.AddressingStyle.PATH));
        }
        for (String wrong : new String[] {"/", "a//b", "a/../b", "s3://b/a"}) {
            assertRefused("backup.s3: {bucket: b, prefix: '" + wrong + "'}", "expected a key prefix");
        }
    }

    @Test
    void missingOrAmbiguousTargetsAreRefused() {
        assertRefused("backup: {keep: 3d}", "does not say where to store backups");
        assertRefused("backup: {s3: {region: eu}}", "'backup.s3.bucket' is missing");
        assertRefused("backup: {folder: a, s3: {bucket: b}}", "conflicts with");
        assertRefused("backup: {s3: {bucket: b, access-key: id}}", "needs both");
        assertRefused("backup: {s3: {bucket: b, endpoint: storage.example.com}}", "expected a URL that starts");
    }
}
