// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.edge;

import static io.meridian.server.config.schema.Setting.optional;
import static io.meridian.server.config.schema.Setting.withDefault;

import io.meridian.edge.common.OriginAddress;
import io.meridian.metadata.HostPort;
import io.meridian.server.config.AccessSettings;
import io.meridian.server.config.Limits;
import io.meridian.server.config.LogFormat;
import io.meridian.server.config.LogLevel;
import io.meridian.server.config.TlsSettings;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The table of an edge's settings. A test checks their names and defaults in docs/edge.md. */
public final class EdgeSchema {
    private static final int ORIGINS_MAX = 16;

    /** Secret, because a URL that was copied from a client's configuration contains a password. */
    private static final SettingType<List<OriginAddress>> URLS = SettingType.list(
            "1 to " + ORIGINS_MAX + " URLs like redis://HOST:PORT or rediss://HOST:PORT, separated by commas and "
                    + "without a user, password or database",
            EdgeSchema::parseOrigins,
            true);

    private static final SettingType<String> NAME_TYPE =
            new SettingType<>("1 to 64 printable ASCII characters without spaces", EdgeSchema::parseName, false);

    public static final Setting<List<OriginAddress>> ORIGINS = Setting.required(
            "origins", URLS, "The RESP ports of nodes, in order of preference and separated by commas.");
    public static final Setting<Path> ORIGIN_CA_FILE = optional(
            "origin-ca-file",
            SettingType.PATH,
            "The PEM file with the CAs that sign the certificates of `rediss://` origins. If unset, the JDK's "
                    + "trust store is used.");
    public static final Setting<String> NAME =
            optional("name", NAME_TYPE, "The edge's name in the console and in metrics. Defaults to the host name.");
    static final Setting<HostPort> LISTEN_RESP = withDefault(
            "listen.resp", SettingType.LISTEN_ADDRESS, "0.0.0.0:6379", "For Redis clients. Port 0: any free port.");
    static final Setting<HostPort> LISTEN_REST =
            withDefault("listen.rest", SettingType.LISTEN_ADDRESS, "0.0.0.0:8080", "For HTTP clients.");
    static final Setting<HostPort> LISTEN_ADMIN = withDefault(
            "listen.admin",
            SettingType.LISTEN_ADDRESS,
            "127.0.0.1:9400",
            "For [metrics and probes](#monitoring), which need no token: keep it private.");
    public static final Setting<Long> CACHE_SIZE = withDefault(
            "cache-size", SettingType.bytes("1MiB", "1TiB"), "256MiB", "The memory limit for cached replies.");
    public static final Setting<Duration> MAX_STALE = withDefault(
            "max-stale",
            SettingType.duration("0s", "900s"),
            "900s",
            "The upper limit on a request's `max-age` [when no origin answers](#when-no-origin-answers).");
    public static final Setting<Path> TLS_CERTIFICATE = optional(
            "tls.certificate",
            SettingType.PATH,
            "The PEM file with the certificate for clients, followed by any intermediate certificates. It is "
                    + "reloaded when it changes.");
    public static final Setting<Path> TLS_KEY =
            optional("tls.key", SettingType.PATH, "The PEM file with its unencrypted private key.");
    static final Setting<TlsSettings.ForClients> TLS_CLIENTS = withDefault(
            "tls.clients",
            SettingType.oneOf(TlsSettings.ForClients.class),
            "offered",
            "`offered`: the client ports accept TLS and plaintext. `required`: only TLS.");
    static final Setting<Integer> CONNECTIONS = withDefault(
            "limits.connections",
            SettingType.count(1, 1_000_000),
            "10000",
            "The maximum number of connected clients, for RESP and HTTP each.");
    static final Setting<Long> REQUEST_BYTES = withDefault(
            "limits.request-bytes",
            SettingType.bytes("1KiB", (Limits.COMMAND_BYTES_MAX >> 20) + "MiB"),
            "10MiB",
            "The maximum size of a command. Use the value of the origins.");
    static final Setting<Duration> ORIGIN_TIMEOUT = withDefault(
            "timeouts.origin",
            SettingType.duration("300ms", "1m"),
            "3s",
            "How long an origin may be silent before the edge gives it up. It is probed three times as often.");
    static final Setting<Integer> EVENT_LOOPS = withDefault(
            "threads.event-loops",
            SettingType.count(0, 1_024),
            "0",
            "How many threads serve connections; 0: one per core, but at most 4.");
    static final Setting<LogLevel> LOG_LEVEL = withDefault(
            "logging.level", SettingType.oneOf(LogLevel.class), "info", "The lowest severity that is logged.");
    static final Setting<LogFormat> LOG_FORMAT =
            withDefault("logging.format", SettingType.oneOf(LogFormat.class), "text", "`text` or `json`.");

    /** In documentation order. */
    static final List<Setting<?>> ALL = List.of(
            ORIGINS,
            ORIGIN_CA_FILE,
            NAME,
            LISTEN_RESP,
            LISTEN_REST,
            LISTEN_ADMIN,
            CACHE_SIZE,
            MAX_STALE,
            TLS_CERTIFICATE,
            TLS_KEY,
            TLS_CLIENTS,
            AccessSettings.TRUSTED,
            AccessSettings.RESP,
            AccessSettings.REST,
            CONNECTIONS,
            REQUEST_BYTES,
            ORIGIN_TIMEOUT,
            EVENT_LOOPS,
            LOG_LEVEL,
            LOG_FORMAT);

    private EdgeSchema() {}

    private static List<OriginAddress> parseOrigins(String text) {
        List<OriginAddress> origins = Stream.of(text.strip().split("[,\\s]+"))
                .map(OriginAddress::parse)
                .distinct()
                .toList();
        if (origins.isEmpty() || origins.size() > ORIGINS_MAX) {
            throw new IllegalArgumentException("too few or too many origins");
        }
        return origins;
    }

    private static String parseName(String text) {
        if (!text.matches("[!-~]{1,64}")) {
            throw new IllegalArgumentException(text);
        }
        return text;
    }
}
