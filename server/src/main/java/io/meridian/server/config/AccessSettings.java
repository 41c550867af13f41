// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.metadata.AccessPolicy;
import io.meridian.metadata.AddressList;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.Names;
import io.meridian.router.listener.Proxies;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingTable;
import io.meridian.server.config.schema.SettingType;
import io.meridian.server.config.schema.Values;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The settings for allow-lists, trusted proxies, signed requests and the wildcard domain.
 *
 * @param resp the proxies in front of the RESP port; likewise {@code rest}, {@code kafka} and {@code console}
 * @param domain in lower case; a database's endpoint is {@code name.domain}
 * @param edges the addresses that may use {@code MERIDIAN EDGE}; if empty, all may
 */
public record AccessSettings(
        Proxies resp, Proxies rest, Proxies kafka, Proxies console, Optional<String> domain, AddressList edges) {
    static final SettingTable TABLE = new SettingTable();

    /** A host name has at most 253 characters, of which a database's name and its dot may take 64. */
    private static final int DOMAIN_CHARS_MAX = 189;

    private static final SettingType<AddressList> ADDRESSES = SettingType.list(
            "1 to " + AddressList.ENTRIES_MAX + " IP addresses or CIDR blocks separated by commas, like "
                    + "192.0.2.7, 10.0.0.0/8, 2001:db8::/32",
            AddressList::parse,
            false);
    private static final SettingType<Proxies.Mode> HTTP_MODE = SettingType.oneOf(Proxies.Mode.class);
    private static final SettingType<Proxies.Mode> TCP_MODE =
            new SettingType<>("one of none, proxy-protocol", AccessSettings::parseTcpMode, false);

    static final Setting<AddressList> ALLOWED_IPS = TABLE.optional(
            "databases.<database>.allowed-ips",
            ADDRESSES,
            "The only addresses from which clients may use this database; see "
                    + "[Security](../operations/security.md#allow-lists). "
                    + "Use the same value on all nodes. If unset, every address is allowed.");
    static final Setting<Boolean> REQUIRES_SIGNATURE = TABLE.withDefault(
            "databases.<database>.requires-signature",
            SettingType.BOOLEAN,
            "false",
            "Whether REST requests must be [signed](../operations/security.md#signed-requests); bearer tokens are then "
                    + "refused over REST. Needs `management.token-key`. Use the same value on all nodes.");
    public static final Setting<AddressList> TRUSTED = TABLE.optional(
            "proxies.trusted",
            ADDRESSES,
            "The proxies that may pass on their clients' addresses; see [Security](../operations/security.md#proxies). "
                    + "Any other peer counts as a client itself.");
    public static final Setting<Proxies.Mode> RESP = TABLE.withDefault(
            "proxies.resp",
            TCP_MODE,
            "none",
            "How trusted proxies pass on addresses at `listen.resp`. With `proxy-protocol`, each of "
                    + "their connections must start with a PROXY header, version 1 or 2.");
    public static final Setting<Proxies.Mode> REST = TABLE.withDefault(
            "proxies.rest",
            HTTP_MODE,
            "none",
            "The same for `listen.rest`. Choose `x-forwarded-for` only if every trusted proxy appends "
                    + "to that header.");
    static final Setting<Proxies.Mode> KAFKA =
            TABLE.withDefault("proxies.kafka", TCP_MODE, "none", "The same for `listen.kafka`.");
    static final Setting<Proxies.Mode> CONSOLE =
            TABLE.withDefault("proxies.console", HTTP_MODE, "none", "The same for `listen.console`.");
    static final Setting<String> DOMAIN = TABLE.optional(
            "management.domain",
            new SettingType<>(
                    "a domain name without a wildcard, like db.example.com", AccessSettings::parseDomain, false),
            "The wildcard domain below which each database has the endpoint `<name>.<domain>`. A client "
                    + "whose `Host` header or TLS server name is the endpoint of another database is refused. "
                    + "If unset, the token alone selects the database.");

    static final Setting<AddressList> EDGES = TABLE.optional(
            "edges.allowed-ips",
            ADDRESSES,
            "The only addresses from which [edge nodes](../guides/edge.md) may use this node as their origin. An edge reaches "
                    + "the REST API through `listen.resp`, wherever `listen.rest` listens. If unset, every address is allowed.");

    static AccessSettings of(Values values) {
        AddressList trusted = values.find(TRUSTED).orElse(AddressList.EMPTY);
        return new AccessSettings(
                new Proxies(values.get(RESP), trusted),
                new Proxies(values.get(REST), trusted),
                new Proxies(values.get(KAFKA), trusted),
                new Proxies(values.get(CONSOLE), trusted),
                values.find(DOMAIN),
                values.find(EDGES).orElse(AddressList.EMPTY));
    }

    static AccessPolicy policyOf(Values values, String database) {
        return new AccessPolicy(
                values.find(ALLOWED_IPS, database).orElse(AddressList.EMPTY), values.get(REQUIRES_SIGNATURE, database));
    }

    /** Reports settings that cannot work without each other. */
    static void check(Values values, BiConsumer<String, String> report) {
        if (!values.has(CatalogSettings.TOKEN_KEY) && !values.has(CatalogSettings.TOKEN_KEY_FILE)) {
            values.keysUnder("databases").stream()
                    .filter(database -> values.get(REQUIRES_SIGNATURE, database))
                    .forEach(database -> report.accept(
                            REQUIRES_SIGNATURE.at(database),
                            "needs 'management.token-key', from which signing keys are derived"));
        }
        List<Setting<Proxies.Mode>> proxied = List.of(RESP, REST, KAFKA, CONSOLE).stream()
                .filter(listener -> values.get(listener) != Proxies.Mode.NONE)
                .toList();
        if (!values.has(TRUSTED)) {
            proxied.forEach(listener -> report.accept(listener.name(), "needs 'proxies.trusted'"));
        } else if (proxied.isEmpty()) {
            report.accept(TRUSTED.name(), "has no effect: set 'proxies.resp', 'proxies.rest' or 'proxies.console'");
        }
    }

    /** Whether clients on other machines may reach the RESP or the Kafka port even if it listens on loopback. */
    static boolean isProxied(Values values, Setting<HostPort> port) {
        return values.get(port.equals(Settings.LISTEN_KAFKA) ? KAFKA : RESP) != Proxies.Mode.NONE;
    }

    private static Proxies.Mode parseTcpMode(String text) {
        Proxies.Mode mode = HTTP_MODE.parser().apply(text);
        if (mode == Proxies.Mode.X_FORWARDED_FOR) {
            throw new IllegalArgumentException(text);
        }
        return mode;
    }

    private static String parseDomain(String text) {
        String domain = text.toLowerCase(Locale.ROOT);
        if (domain.length() > DOMAIN_CHARS_MAX
                || !Arrays.stream(domain.split("\\.", -1)).allMatch(Names::isName)
                || domain.matches("[0-9.]+")) {
            throw new IllegalArgumentException(text);
        }
        return domain;
    }
}
