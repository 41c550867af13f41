// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.management.identity.TeamRole;
import io.meridian.management.signin.SignInConfig;
import io.meridian.management.signin.SignInConfig.OperatorRole;
import io.meridian.metadata.Names;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingTable;
import io.meridian.server.config.schema.SettingType;
import io.meridian.server.config.schema.Values;
import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The settings for signing in with OpenID Connect. */
public final class SignInSettings {
    static final SettingTable TABLE = new SettingTable();

    private static final String SECTION = "management.sign-in";
    private static final String GROUPS = SECTION + ".groups";
    private static final int FILE_BYTES_MAX = 1 << 20;

    public static final SettingType<URI> ISSUER_URL = new SettingType<>(
            "an https URL without a query or /.well-known/; http only on this machine",
            SignInSettings::parseIssuer,
            false);
    public static final SettingType<List<String>> DOMAIN_LIST =
            SettingType.list("domains separated by commas, like example.com", SignInSettings::parseDomains, false);

    private static final SettingType<String> TEXT =
            new SettingType<>("a text of 1 to 255 printable characters", SignInSettings::parseText, false);

    private static final Setting<URI> ISSUER = TABLE.optional(
            SECTION + ".issuer",
            ISSUER_URL,
            "The OpenID Connect provider with which people [sign in](../operations/sign-in.md), exactly as it names itself.");
    private static final Setting<String> NAME =
            TABLE.optional(SECTION + ".name", TEXT, "The provider's name in the console. If unset, the issuer's host.");
    private static final Setting<String> CLIENT_ID =
            TABLE.optional(SECTION + ".client-id", SettingType.WORD, "The console's id at the provider.");
    private static final Setting<String> CLIENT_SECRET =
            TABLE.optional(SECTION + ".client-secret", SettingType.SECRET, "Its secret. A public client has none.");
    private static final Setting<Path> CLIENT_SECRET_FILE = TABLE.optional(
            SECTION + ".client-secret-file",
            SettingType.PATH,
            "A file that holds that secret. A relative path is resolved against the configuration file's folder.");
    private static final Setting<Path> CA_FILE = TABLE.optional(
            SECTION + ".ca-file",
            SettingType.PATH,
            "The PEM file with the CA of the provider's certificate, if it is a private one.");
    private static final Setting<List<String>> SCOPES = TABLE.withDefault(
            SECTION + ".scopes",
            SettingType.list("scopes separated by commas, including openid", SignInSettings::parseScopes, false),
            "openid, email",
            "The scopes to request. Some providers send groups only for the scope `groups`.");
    private static final Setting<List<String>> DOMAINS = TABLE.optional(
            SECTION + ".domains",
            DOMAIN_LIST,
            "Admits everyone with a verified e-mail address in exactly these domains. With Google, the account's hosted domain (`hd`) must be one of them too.");
    private static final Setting<String> GROUPS_CLAIM = TABLE.withDefault(
            SECTION + ".groups-claim", SettingType.WORD, "groups", "The claim that lists a person's groups.");
    private static final Setting<String> GROUP = TABLE.optional(
            GROUPS + ".<rule>.group",
            TEXT,
            "Admits the members of this group, as the claim spells it. If unset, it is the rule's name.");
    private static final Setting<String> TEAM = TABLE.optional(
            GROUPS + ".<rule>.team",
            TEXT,
            "The team that they join. It is created when the first one signs in, and the operators own it.");
    private static final Setting<TeamRole> ROLE = TABLE.withDefault(
            GROUPS + ".<rule>.role", SettingType.oneOf(TeamRole.class), "dev", "Their role in that team; not `owner`.");
    private static final Setting<OperatorRole> OPERATOR_ROLE = TABLE.optional(
            GROUPS + ".<rule>.operator-role",
            SettingType.oneOf(OperatorRole.class),
            "Makes them operators on the console port.");
    private static final Setting<Boolean> TEAM_INVITATIONS = TABLE.withDefault(
            SECTION + ".team-invitations-admit",
            SettingType.BOOLEAN,
            "false",
            "Whether an invitation from a team's owner or admin admits a person, as an operator's does. Everyone who is "
                    + "admitted can then admit others.");
    private static final Setting<Duration> LIFETIME = TABLE.withDefault(
            SECTION + ".session-lifetime", SettingType.duration("1s", "30d"), "12h", "How long a session lasts.");

    private SignInSettings() {}

    /** @param folder the folder against which a relative path is resolved */
    static Optional<SignInConfig> of(Values values, Path folder, BiConsumer<String, String> report) {
        if (values.keysUnder(SECTION).isEmpty()) {
            return Optional.empty();
        }
        if (!values.has(ISSUER) || !values.has(CLIENT_ID)) {
            report.accept(SECTION, "needs both 'issuer' and 'client-id'");
            return Optional.empty();
        }
        if (values.has(CLIENT_SECRET) && values.has(CLIENT_SECRET_FILE)) {
            report.accept(CLIENT_SECRET_FILE.name(), "conflicts with 'client-secret': set only one of them");
        }
        List<SignInConfig.Group> groups = new ArrayList<>();
        for (String rule : values.keysUnder(GROUPS)) {
            if (values.get(ROLE, rule) == TeamRole.OWNER) {
                report.accept(ROLE.at(rule), "must be admin, dev or finance");
            }
            groups.add(new SignInConfig.Group(
                    values.find(GROUP, rule).orElse(rule),
                    values.find(TEAM, rule),
                    values.get(ROLE, rule),
                    values.find(OPERATOR_ROLE, rule)));
        }
        URI issuer = values.get(ISSUER);
        return Optional.of(new SignInConfig(
                issuer,
                values.find(NAME).orElse(issuer.getHost()),
                values.get(CLIENT_ID),
                values.find(CLIENT_SECRET)
                        .or(() -> values.find(CLIENT_SECRET_FILE)
                                .flatMap(file -> readSecret(folder.resolve(file), report))),
                values.find(CA_FILE)
                        .map(file -> readAuthorities(folder.resolve(file), report))
                        .orElse(List.of()),
                values.get(SCOPES),
                values.get(GROUPS_CLAIM),
                values.find(DOMAINS).orElse(List.of()),
                groups,
                values.get(TEAM_INVITATIONS),
                values.get(LIFETIME)));
    }

    private static Optional<String> readSecret(Path file, BiConsumer<String, String> report) {
        try (InputStream in = Files.newInputStream(file)) {
            String secret = new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.UTF_8).strip();
            if (SettingType.WORD.accepts(secret)) {
                return Optional.of(secret);
            }
            report.accept(CLIENT_SECRET_FILE.name(), "names " + file + ", which does not hold exactly one word");
        } catch (IOException failed) {
            report.accept(CLIENT_SECRET_FILE.name(), "cannot be read: " + FileErrors.text(failed));
        }
        return Optional.empty();
    }

    private static List<X509Certificate> readAuthorities(Path file, BiConsumer<String, String> report) {
        try (InputStream in = Files.newInputStream(file)) {
            List<X509Certificate> all = CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                    .map(X509Certificate.class::cast)
                    .toList();
            if (!all.isEmpty()) {
                return all;
            }
            report.accept(CA_FILE.name(), "names " + file + ", which holds no certificate");
        } catch (IOException failed) {
            report.accept(CA_FILE.name(), "cannot be read: " + FileErrors.text(failed));
        } catch (CertificateException malformed) {
            report.accept(CA_FILE.name(), "names " + file + ", which cannot be parsed: " + malformed.getMessage());
        }
        return List.of();
    }

    private static String parseText(String text) {
        if (text.isBlank()
                || text.length() > 255
                || Names.UNPRINTABLE.matcher(text).find()) {
            throw new IllegalArgumentException(text);
        }
        return text;
    }

    private static URI parseIssuer(String text) {
        URI url = URI.create(text);
        if (!SignInConfig.isSafe(url)
                || url.getRawPath().contains("/.well-known/")
                || url.getRawQuery() != null
                || url.getRawFragment() != null
                || url.getRawUserInfo() != null) {
            throw new IllegalArgumentException(text);
        }
        return url;
    }

    private static List<String> parseScopes(String text) {
        List<String> scopes = List.of(text.strip().split("[,\\s]+", -1));
        if (!scopes.contains("openid") || scopes.contains("")) {
            throw new IllegalArgumentException(text);
        }
        return scopes;
    }

    private static List<String> parseDomains(String text) {
        List<String> domains = Stream.of(text.toLowerCase(Locale.ROOT).split(",", -1))
                .map(String::strip)
                .toList();
        if (!domains.stream().allMatch(domain -> domain.matches("[a-z0-9-]+(\\.[a-z0-9-]+)*"))) {
            throw new IllegalArgumentException(text);
        }
        return domains;
    }
}
