// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.metadata.HostPort;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingType;
import io.meridian.server.config.schema.Values;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** Warns about values that are valid but probably unintended. A node still starts with them. */
final class LikelyMistakes {
    /** Placeholders that a shell, Compose, Kubernetes or a template engine should have substituted. */
    private static final Pattern PLACEHOLDER =
            Pattern.compile("\\$\\{[^}]*}|\\$\\([^)]*\\)|\\{\\{.*}}|^\\$[A-Z_][A-Z0-9_]*(/|$)");

    /** The secrets of the manual and the demo, and the usual stand-ins. */
    private static final Pattern EXAMPLE =
            Pattern.compile("(?i)(change|replace)[-_ ]?(me|it|this).*|demo-(operator-token|token(-[0-9])?|key|secret)"
                    + "|.*not-a-secret|password|example");

    private static final Pattern CURLY_QUOTE = Pattern.compile("[\\u2018-\\u201F\\u00AB\\u00BB]");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cf}\\u00A0]");
    private static final Pattern WILDCARD = Pattern.compile("0\\.0\\.0\\.0|[0:]*:[0:]*");

    private LikelyMistakes() {}

    /**
     * Checks every value that was given.
     *
     * @param folder the configuration file's folder
     * @param warn receives the setting's path and the message
     */
    static void find(Values values, Path folder, BiConsumer<String, String> warn) {
        values.all().forEach((path, raw) -> of(raw).ifPresent(message -> warn.accept(path, message)));
        values.find(Settings.BACKUP_FOLDER)
                .map(folder::resolve)
                .filter(backups -> !Files.isDirectory(backups))
                .ifPresent(backups -> warn.accept(
                        Settings.BACKUP_FOLDER.name(),
                        "names " + backups
                                + ", which is not an existing folder: no backup is taken until you create or "
                                + "mount it"));
        if (values.find(Settings.LISTEN_KAFKA).isEmpty()) {
            ownKafkaAddressPath(values)
                    .ifPresent(path -> warn.accept(
                            path, "directs Kafka clients to this node, which has no Kafka port: set 'listen.kafka'"));
        }
    }

    /** The path of the setting that advertises this node to Kafka clients. */
    private static Optional<String> ownKafkaAddressPath(Values values) {
        return values.find(Settings.NODE)
                .flatMap(node -> values.keysUnder("regions").stream()
                        .filter(region ->
                                values.find(Settings.REGION_KAFKA, region, node).isPresent())
                        .map(region -> "regions." + region + ".kafka." + node)
                        .findFirst())
                .or(() -> values.find(Settings.OWN_KAFKA_ADDRESS).map(_ -> Settings.OWN_KAFKA_ADDRESS.name()));
    }

    private static Optional<String> of(Values.RawValue raw) {
        Setting<?> setting = raw.setting();
        String text = raw.text();
        if (setting.type().isSecret()) {
            String instead = setting.variable()
                    .map(variable -> "set the variable " + variable + " to the secret itself")
                    .orElse("write 'token-env: NAME' to read the token from a variable");
            return inSecret(text, instead);
        }
        if (PLACEHOLDER.matcher(text).find()) {
            return Optional.of("is taken literally as '" + text + "': variables are not expanded in this file"
                    + setting.variable()
                            .map(variable -> "; set " + variable + " instead")
                            .orElse(""));
        }
        if (CURLY_QUOTE.matcher(text).find()) {
            return Optional.of("has curly quotes, which count as part of the value: use straight quotes");
        }
        if (setting.type().equals(SettingType.PATH) && text.matches("~[^/].*")) {
            return Optional.of("is taken literally as '" + text + "': only '~/' stands for the home directory");
        }
        if (setting.type().equals(SettingType.PEER_ADDRESS)
                && WILDCARD.matcher(HostPort.parse(text).host()).matches()) {
            return Optional.of("is " + text + ", which no other machine can connect to: write the node's own host name"
                    + " or IP address here; a wildcard address belongs under 'listen'");
        }
        return setting.equals(Settings.BACKUP_BUCKET) ? inBucket(text) : Optional.empty();
    }

    /**
     * Describes what is suspicious about a secret, without quoting it.
     *
     * @param instead explains how to supply this secret without a placeholder
     */
    static Optional<String> inSecret(String secret, String instead) {
        if (PLACEHOLDER.matcher(secret).find()) {
            return Optional.of("looks like a placeholder such as ${NAME}, but variables are NOT expanded: THAT LITERAL"
                    + " TEXT IS THE SECRET, and is easy to guess; " + instead);
        }
        if (EXAMPLE.matcher(secret).matches()) {
            return Optional.of(
                    "is an example that anyone can guess: replace it with the output of 'openssl rand -hex 32'");
        }
        if (CURLY_QUOTE.matcher(secret).find()) {
            return Optional.of("has curly quotes, which ARE PART OF THE SECRET: use straight quotes, or none");
        }
        if (INVISIBLE.matcher(secret).find()) {
            return Optional.of("has an invisible character, such as a byte order mark, which IS PART OF THE SECRET");
        }
        return Optional.empty();
    }

    private static Optional<String> inBucket(String text) {
        if (text.startsWith("arn:") || !text.contains("/")) {
            return Optional.empty();
        }
        String[] parts = text.replaceFirst("(?i)^s3a?://", "").split("/", 2);
        String advice = parts[0].endsWith(":")
                ? "write the name alone, and the server's address in 'backup.s3.endpoint'"
                : "write 'bucket: " + parts[0] + "'"
                        + (parts.length > 1 && !parts[1].isEmpty() ? " and 'prefix: " + parts[1] + "'" : "");
        return Optional.of("is '" + text + "', which is not a bucket name, so backups will fail: " + advice);
    }
}
