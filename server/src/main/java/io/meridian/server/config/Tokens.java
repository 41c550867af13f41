// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.engine.Bytes;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.scram.ScramKeys;
import io.meridian.router.acl.ScramSalts;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.Values;
import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Reads the peer secret and the tokens of users, operators and accounts, each of which can be given in four ways. */
final class Tokens {
    private static final long FILE_BYTES_MAX = 4_096;

    private final Values values;
    private final Path folder;
    private final Map<String, String> environment;
    private final BiConsumer<String, String> report;
    // By the holder's path in the configuration.
    private final Map<String, AccessToken> tokens = new HashMap<>();
    // The tokens that were given as such, and not as a digest.
    private final Map<AccessToken, String> clearTexts = new HashMap<>();
    private Optional<AccessToken> peerSecret = Optional.empty();

    /**
     * A user, an operator or an account.
     *
     * @param names the values for the angle-bracket parts of its settings
     */
    private record Holder(
            String path,
            List<String> names,
            Setting<AccessToken> token,
            Setting<AccessToken> digest,
            Setting<Path> file,
            Setting<String> variable) {
        static Holder user(String database, String user) {
            return new Holder(
                    "databases." + database + ".users." + user,
                    List.of(database, user),
                    DatabaseSettings.USER_TOKEN,
                    DatabaseSettings.USER_TOKEN_SHA256,
                    DatabaseSettings.USER_TOKEN_FILE,
                    DatabaseSettings.USER_TOKEN_ENV);
        }

        static Holder operator(String name) {
            return new Holder(
                    "operators." + name,
                    List.of(name),
                    AdminSettings.OPERATOR_TOKEN,
                    AdminSettings.OPERATOR_TOKEN_SHA256,
                    AdminSettings.OPERATOR_TOKEN_FILE,
                    AdminSettings.OPERATOR_TOKEN_ENV);
        }

        static Holder account(String name) {
            return new Holder(
                    ManagementSettings.ACCOUNTS + "." + name,
                    List.of(name),
                    ManagementSettings.KEY,
                    ManagementSettings.KEY_SHA256,
                    ManagementSettings.KEY_FILE,
                    ManagementSettings.KEY_ENV);
        }

        String[] at() {
            return names.toArray(String[]::new);
        }
    }

    /** @param report receives the path of an invalid setting and the message */
    Tokens(Values values, Path folder, Map<String, String> environment, BiConsumer<String, String> report) {
        this.values = values;
        this.folder = folder;
        this.environment = environment;
        this.report = report;
    }

    private List<Holder> holders() {
        List<Holder> all = new ArrayList<>();
        for (String database : values.keysUnder("databases")) {
            values.keysUnder("databases." + database + ".users").forEach(user -> all.add(Holder.user(database, user)));
        }
        values.keysUnder("operators").forEach(name -> all.add(Holder.operator(name)));
        values.keysUnder(ManagementSettings.ACCOUNTS).forEach(name -> all.add(Holder.account(name)));
        return all;
    }

    /** Reports each holder that has no token, or several. */
    void findMissing() {
        for (Holder holder : holders()) {
            long given = Stream.of(holder.token(), holder.digest(), holder.file(), holder.variable())
                    .filter(setting -> values.has(setting, holder.at()))
                    .count();
            if (given != 1) {
                report.accept(
                        holder.path(),
                        "needs exactly one of %1$s, %1$s-sha256, %1$s-file and %1$s-env"
                                .formatted(holder.token().parts().getLast()));
            }
        }
    }

    /** Reads all tokens; reports unreadable and duplicate ones. */
    void read(BiConsumer<String, String> warn) {
        Map<AccessToken, String> holderOf = new HashMap<>();
        for (Holder holder : holders()) {
            read(holder, warn).ifPresent(token -> {
                tokens.put(holder.path(), token);
                String other = holderOf.putIfAbsent(token, holder.path());
                if (other != null) {
                    report.accept(
                            holder.path(),
                            "has the same token as '" + other + "': a token alone must identify a client");
                }
            });
        }
        peerSecret = readPeerSecret(warn);
        peerSecret
                .map(holderOf::get)
                .filter(path -> !path.startsWith("databases."))
                .ifPresent(path -> report.accept(path, "has the peer secret as its token, which grants full access"));
    }

    private Optional<AccessToken> readPeerSecret(BiConsumer<String, String> warn) {
        Optional<AccessToken> written = values.find(Settings.PEER_SECRET);
        Optional<Path> file = values.find(Settings.PEER_SECRET_FILE);
        if (written.isPresent() && file.isPresent()) {
            report.accept(Settings.PEER_SECRET_FILE.name(), "conflicts with 'peer-secret': set only one of them");
        }
        return written.or(() -> file.flatMap(named -> readFile(Settings.PEER_SECRET_FILE.name(), named, warn)));
    }

    boolean namesPeerSecret() {
        return values.has(Settings.PEER_SECRET) || values.has(Settings.PEER_SECRET_FILE);
    }

    /** The peer secret, once {@link #read} has run. */
    Optional<AccessToken> peerSecret() {
        return peerSecret;
    }

    private Optional<AccessToken> read(Holder holder, BiConsumer<String, String> warn) {
        Optional<String> variable = values.find(holder.variable(), holder.at());
        if (variable.isPresent()) {
            return readVariable(holder.variable().at(holder.at()), variable.get(), warn);
        }
        Optional<Path> file = values.find(holder.file(), holder.at());
        if (file.isEmpty()) {
            return values.textOf(holder.token(), holder.at())
                    .map(this::remember)
                    .or(() -> values.find(holder.digest(), holder.at()));
        }
        return readFile(holder.file().at(holder.at()), file.get(), warn);
    }

    /** @param path the setting that names the variable */
    private Optional<AccessToken> readVariable(String path, String name, BiConsumer<String, String> warn) {
        String token = environment.getOrDefault(name, "").strip();
        if (token.isEmpty()) {
            report.accept(path, "names the environment variable " + name + ", which is empty or not set");
            return Optional.empty();
        }
        return Optional.of(checked(path, "the variable " + name, token, warn));
    }

    private AccessToken checked(String path, String source, String token, BiConsumer<String, String> warn) {
        LikelyMistakes.inSecret(token, "put the secret itself there")
                .ifPresent(message -> warn.accept(path, "names " + source + ", whose content " + message));
        return remember(token);
    }

    private AccessToken remember(String clearText) {
        AccessToken token = AccessToken.of(clearText);
        clearTexts.put(token, clearText);
        return token;
    }

    /** @param path the setting that names the file */
    private Optional<AccessToken> readFile(String path, Path file, BiConsumer<String, String> warn) {
        try {
            Path absolute = folder.resolve(file);
            if (Files.size(absolute) > FILE_BYTES_MAX) {
                report.accept(path, absolute + " is larger than " + FILE_BYTES_MAX + " bytes");
                return Optional.empty();
            }
            String token = Files.readString(absolute).strip();
            if (token.isEmpty() || token.indexOf('\n') >= 0) {
                report.accept(path, absolute + " does not hold exactly one token on one line");
                return Optional.empty();
            }
            return Optional.of(checked(path, absolute.toString(), token, warn));
        } catch (NoSuchFileException e) {
            report.accept(path, "there is no file " + e.getFile());
        } catch (IOException e) {
            report.accept(path, "cannot be read: " + FileErrors.text(e));
        }
        return Optional.empty();
    }

    /** A user's token; requires that {@link #read} reported no problem. */
    AccessToken ofUser(String database, String user) {
        return of(Holder.user(database, user));
    }

    /** Derives the SCRAM keys of a user's token. That is slow, so only a node with a Kafka port does it. */
    ScramKeys scramKeysOf(String database, String user) {
        String clearText = clearTexts.get(ofUser(database, user));
        if (clearText == null || !values.has(Settings.LISTEN_KAFKA)) {
            return ScramKeys.NONE;
        }
        ScramSalts salts =
                new ScramSalts(CatalogSettings.of(values, folder, report).tokenKey());
        return ScramKeys.of(Bytes.of(clearText), salts.of(database + "/" + user));
    }

    AccessToken ofOperator(String name) {
        return of(Holder.operator(name));
    }

    AccessToken ofAccount(String name) {
        return of(Holder.account(name));
    }

    private AccessToken of(Holder holder) {
        return Objects.requireNonNull(tokens.get(holder.path()), holder.path());
    }
}
