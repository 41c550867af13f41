// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.metadata.AccessToken;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingTable;
import io.meridian.server.config.schema.SettingType;
import io.meridian.server.config.schema.Values;
import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The settings for databases that are managed at run time.
 *
 * @param tokenKey the digest of the key from which their tokens are derived
 * @param sleepAfter the idle time after which a created database without a setting of its own sleeps; zero for never
 */
public record CatalogSettings(Optional<AccessToken> tokenKey, int databasesMax, Duration sleepAfter) {
    static final SettingTable TABLE = new SettingTable();

    /** Anyone who has one token can guess the key offline, so it must be as strong as a token. */
    private static final int KEY_CHARS_MIN = 32;

    private static final long FILE_BYTES_MAX = 4_096;

    private static final SettingType<AccessToken> KEY = new SettingType<>(
            "a random secret of at least " + KEY_CHARS_MIN + " characters without white space",
            CatalogSettings::parseKey,
            true);

    static final Setting<AccessToken> TOKEN_KEY = TABLE.optional(
            "management.token-key",
            KEY,
            "The key from which the tokens of managed databases are derived, so that they can be shown again; see "
                    + "[databases.md](../guides/databases.md#tokens). Use the same value on all nodes. If unset, tokens are "
                    + "random and shown only once. The keys for [signed requests](../operations/security.md#signed-requests) are "
                    + "also derived from it.");
    static final Setting<Path> TOKEN_KEY_FILE = TABLE.optional(
            "management.token-key-file",
            SettingType.PATH,
            "A file that holds that key on one line. A relative path is resolved against the configuration file's folder.");
    static final Setting<Integer> DATABASES_MAX = TABLE.withDefault(
            "management.databases-max",
            SettingType.count(0, 50_000),
            "20000",
            "This node creates no database once the cluster has this many managed ones.");

    static final Setting<Duration> SLEEP_AFTER = TABLE.withDefault(
            "sleep.after",
            LimitTypes.IDLE_TIME,
            "15m",
            "The idle time after which a created database [leaves memory](../concepts/isolation.md), unless it has a setting of its "
                    + "own or holds more than 256 MiB.");

    /** @param folder the folder against which a relative path is resolved */
    static CatalogSettings of(Values values, Path folder, BiConsumer<String, String> report) {
        if (values.has(TOKEN_KEY) && values.has(TOKEN_KEY_FILE)) {
            report.accept(TOKEN_KEY_FILE.name(), "conflicts with 'management.token-key': set only one of them");
        }
        Optional<AccessToken> key = values.find(TOKEN_KEY)
                .or(() -> values.find(TOKEN_KEY_FILE).flatMap(file -> readKey(folder.resolve(file), report)));
        return new CatalogSettings(key, values.get(DATABASES_MAX), values.get(SLEEP_AFTER));
    }

    private static Optional<AccessToken> readKey(Path file, BiConsumer<String, String> report) {
        try {
            String text = Files.size(file) > FILE_BYTES_MAX
                    ? ""
                    : Files.readString(file).strip();
            if (KEY.accepts(text)) {
                return Optional.of(parseKey(text));
            }
            report.accept(TOKEN_KEY_FILE.name(), "names " + file + ", which does not hold " + KEY.expected());
        } catch (IOException failed) {
            report.accept(TOKEN_KEY_FILE.name(), "cannot be read: " + FileErrors.text(failed));
        }
        return Optional.empty();
    }

    private static AccessToken parseKey(String text) {
        if (text.length() < KEY_CHARS_MIN || !SettingType.WORD.accepts(text)) {
            throw new IllegalArgumentException("not a key");
        }
        return AccessToken.of(text);
    }
}
