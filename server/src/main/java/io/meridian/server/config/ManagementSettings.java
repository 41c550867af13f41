// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.management.ManagementConfig;
import io.meridian.management.identity.Account;
import io.meridian.management.identity.OwnerLimits;
import io.meridian.management.region.RegionSettings;
import io.meridian.management.signin.SignInConfig;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.HostPort;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingTable;
import io.meridian.server.config.schema.SettingType;
import io.meridian.server.config.schema.Suggestion;
import io.meridian.server.config.schema.Values;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The settings of the management API and its listener.
 *
 * @param listen empty if the node does not serve the API
 */
public record ManagementSettings(Optional<HostPort> listen, ManagementConfig api, boolean offersCa) {
    static final SettingTable TABLE = new SettingTable();

    static final String ACCOUNTS = "management.accounts";

    private static final String REGIONS = "management.regions";

    private static final SettingType<String> EMAIL_ADDRESS =
            new SettingType<>("an e-mail address in ASCII", ManagementSettings::parseEmail, false);

    private static final SettingType<List<String>> NAMES = SettingType.list(
            "names separated by commas, like us-east-1, us-west-2", ManagementSettings::parseNames, false);

    private static final SettingType<URI> REDIS_ORIGIN = new SettingType<>(
            "a URL without credentials or path, like rediss://db.example.com:6379",
            text -> parseOrigin("rediss?", text),
            false);

    private static final SettingType<URI> HTTP_ORIGIN = new SettingType<>(
            "a URL without credentials or path, like https://db.example.com",
            text -> parseOrigin("https?", text),
            false);

    static final Setting<AccessToken> KEY = TABLE.optional(
            ACCOUNTS + ".<account>.key",
            SettingType.TOKEN,
            "The account's key for the management API. An account has exactly one of `key`, `key-sha256`, "
                    + "`key-file` and `key-env`. Use the same accounts on all nodes that serve the API.");

    static final Setting<AccessToken> KEY_SHA256 = TABLE.optional(
            ACCOUNTS + ".<account>.key-sha256",
            SettingType.TOKEN_SHA256,
            "The SHA-256 of that key, so that the configuration holds no secret.");

    static final Setting<Path> KEY_FILE = TABLE.optional(
            ACCOUNTS + ".<account>.key-file",
            SettingType.PATH,
            "A file that holds that key on one line. A relative path is resolved against the configuration "
                    + "file's folder.");

    static final Setting<String> KEY_ENV = TABLE.optional(
            ACCOUNTS + ".<account>.key-env", SettingType.VARIABLE, "The environment variable that holds that key.");

    private static final Setting<String> EMAIL = TABLE.optional(
            ACCOUNTS + ".<account>.email",
            EMAIL_ADDRESS,
            "A second name with which the account can log in and be added to teams. No mail is sent.");

    private static final Setting<Boolean> READ_ONLY = TABLE.withDefault(
            ACCOUNTS + ".<account>.read-only",
            SettingType.BOOLEAN,
            "false",
            "Whether that key may change nothing, and sees only read-only tokens.");

    private static final Setting<Integer> DATABASES = TABLE.withDefault(
            "management.per-owner.databases",
            SettingType.count(0, 50_000),
            "1000",
            "How many databases an account or a team may have. An operator may give it more.");

    private static final Setting<Integer> DEDICATED = TABLE.withDefault(
            "management.per-owner.dedicated",
            SettingType.count(0, 1_000),
            "1",
            "How many of those may have a Raft group of their own. An operator may give it more.");

    private static final Setting<Integer> REGION_SETS = TABLE.withDefault(
            "management.per-owner.region-sets",
            SettingType.count(0, 256),
            "12",
            "For how many combinations of home and read regions an account, together with its teams, may have a "
                    + "shared Raft group [added](../concepts/placement.md#limits-per-account). Keep it well below "
                    + "`placement.groups-max`.");

    private static final Setting<Integer> TEAMS = TABLE.withDefault(
            "management.per-owner.teams", SettingType.count(0, 1_000), "5", "How many teams an account may own.");

    private static final Setting<Integer> MEMBERS = TABLE.withDefault(
            "management.per-owner.members", SettingType.count(1, 1_000), "100", "How many members a team may have.");

    // Deleting a team deletes its keys and audit entries in one transaction, which may cover 1,024 records.
    private static final Setting<Integer> API_KEYS = TABLE.withDefault(
            "management.per-owner.api-keys",
            SettingType.count(0, 200),
            "50",
            "How many API keys may be created for an account or a team.");

    private static final Setting<Integer> AUDIT_ENTRIES = TABLE.withDefault(
            "management.per-owner.audit-entries",
            SettingType.count(1, 500),
            "500",
            "How many changes the audit log of an account or a team keeps.");

    private static final Setting<URI> REDIS_URL = TABLE.optional(
            "management.redis-url",
            REDIS_ORIGIN,
            "The address that the API gives to Redis clients, such as a load balancer's. `management.domain` "
                    + "replaces its host. If unset, it is that of the node that answers.");

    private static final Setting<URI> REST_URL =
            TABLE.optional("management.rest-url", HTTP_ORIGIN, "The same for REST clients.");

    private static final Setting<Boolean> OFFER_CA = TABLE.withDefault(
            "management.offer-ca",
            SettingType.BOOLEAN,
            "true",
            "Whether clients are offered the certificate of a private CA, and snippets that use it. Turn it off if a "
                    + "proxy presents another certificate to them.");
    private static final Setting<List<String>> ALIASES = TABLE.optional(
            REGIONS + ".<region>.aliases",
            NAMES,
            "Further names of the region in the API, for clients that know only a cloud's region names.");

    private static final Setting<URI> REGION_REDIS_URL = TABLE.optional(
            REGIONS + ".<region>.redis-url",
            REDIS_ORIGIN,
            "Replaces `management.redis-url` for the databases whose home is this region.");

    private static final Setting<URI> REGION_REST_URL =
            TABLE.optional(REGIONS + ".<region>.rest-url", HTTP_ORIGIN, "The same for `management.rest-url`.");

    /** @param keyOf looks up an account's key by name */
    static ManagementSettings of(Values values, Function<String, AccessToken> keyOf, Optional<SignInConfig> signIn) {
        List<Account> accounts = values.keysUnder(ACCOUNTS).stream()
                .map(name -> new Account(
                        name, values.find(EMAIL, name), Optional.of(keyOf.apply(name)), values.get(READ_ONLY, name)))
                .toList();
        OwnerLimits limits = new OwnerLimits(
                values.get(DATABASES),
                values.get(DEDICATED),
                values.get(REGION_SETS),
                values.get(TEAMS),
                values.get(MEMBERS),
                values.get(API_KEYS),
                values.get(AUDIT_ENTRIES));
        return new ManagementSettings(
                values.find(Settings.LISTEN_CONSOLE),
                new ManagementConfig(accounts, limits, PlanSettings.of(values), regions(values), signIn),
                values.get(OFFER_CA));
    }

    private static RegionSettings regions(Values values) {
        Map<String, String> aliases = new HashMap<>();
        Map<String, RegionSettings.Urls> urls = new HashMap<>();
        for (String region : values.keysUnder(REGIONS)) {
            values.find(ALIASES, region).orElse(List.of()).forEach(alias -> aliases.put(alias, region));
            urls.put(
                    region,
                    new RegionSettings.Urls(
                            values.find(REGION_REDIS_URL, region), values.find(REGION_REST_URL, region)));
        }
        return new RegionSettings(
                aliases,
                new RegionSettings.Urls(values.find(REDIS_URL), values.find(REST_URL)),
                urls,
                values.find(AccessSettings.DOMAIN));
    }

    /** Reports names that are ambiguous, and warns of settings without effect. */
    static void check(Values values, BiConsumer<String, String> report, BiConsumer<String, String> warn) {
        Set<String> emails = new HashSet<>();
        for (String account : values.keysUnder(ACCOUNTS)) {
            values.find(EMAIL, account)
                    .filter(email -> !emails.add(email.toLowerCase(Locale.ROOT)))
                    .ifPresent(_ -> report.accept(EMAIL.at(account), "is the address of another account too"));
        }
        List<String> regions = values.keysUnder("regions");
        Set<String> names = new HashSet<>(regions);
        names.add("global");
        for (String region : values.keysUnder(REGIONS)) {
            if (!regions.contains(region) && !values.find(Settings.JOIN_REGION).equals(Optional.of(region))) {
                warn.accept(
                        REGIONS + "." + region,
                        "has no effect until the cluster has such a region" + Suggestion.nearest(region, regions));
            }
            for (String alias : values.find(ALIASES, region).orElse(List.of())) {
                if (!names.add(alias)) {
                    report.accept(ALIASES.at(region), "has '" + alias + "', which is already in use as a region name");
                }
            }
        }
        if (values.find(Settings.LISTEN_CONSOLE).isEmpty()
                && !values.keysUnder(ACCOUNTS).isEmpty()) {
            warn.accept(
                    ACCOUNTS,
                    "cannot log in at this node, because '" + Settings.LISTEN_CONSOLE.name() + "' is not set");
        }
        PlanSettings.check(values, report);
    }

    private static String parseEmail(String text) {
        if (!text.matches("[A-Za-z0-9._%+-]{1,64}@[A-Za-z0-9.-]{1,189}")) {
            throw new IllegalArgumentException(text);
        }
        return text;
    }

    private static List<String> parseNames(String text) {
        return Stream.of(text.split(",", -1))
                .map(name -> SettingType.NAME.parser().apply(name.strip()))
                .toList();
    }

    private static URI parseOrigin(String schemes, String text) {
        URI url = URI.create(text);
        if (!text.matches(schemes + "://[^/@?#]+/?") || url.getHost() == null || url.getPort() > 65_535) {
            throw new IllegalArgumentException(text);
        }
        return url;
    }
}
