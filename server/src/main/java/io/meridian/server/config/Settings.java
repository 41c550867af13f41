// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static io.meridian.server.config.schema.Setting.optional;
import static io.meridian.server.config.schema.Setting.required;
import static io.meridian.server.config.schema.Setting.withDefault;

import io.meridian.control.backup.BackupSettings;
import io.meridian.control.common.InitialClusterState;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.HostPort;
import io.meridian.metadata.Seeding;
import io.meridian.resp.ClientTransport;
import io.meridian.server.config.schema.MemoryLimit;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingType;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** The table of all settings; docs/configuration.md is generated from it. */
final class Settings {

    static final Setting<String> CLUSTER =
            required("cluster", SettingType.NAME, "The cluster's name. Nodes of different clusters reject each other.");
    static final Setting<String> NODE =
            required("node", SettingType.NAME, "Which of the nodes under `regions` this process is.");
    static final Setting<Path> DATA = required(
            "data",
            SettingType.PATH,
            "The data directory. It permanently belongs to one node of one cluster. A relative path "
                    + "is resolved against the working directory.");
    static final Setting<AccessToken> PEER_SECRET = optional(
            "peer-secret",
            SettingType.TOKEN,
            "A secret shared by all nodes of the cluster; the peer port rejects callers without it. "
                    + "Without TLS it is sent unencrypted. If unset, anyone who can reach that port can "
                    + "impersonate a node.");
    static final Setting<Path> PEER_SECRET_FILE = optional(
            "peer-secret-file",
            SettingType.PATH,
            "A file that holds the `peer-secret` on one line. A relative path is resolved against "
                    + "the configuration file's folder.");

    static final Setting<HostPort> LISTEN_RESP = withDefault(
            "listen.resp",
            SettingType.LISTEN_ADDRESS,
            "0.0.0.0:6379",
            "The address for Redis clients. Port 0: any free port.");
    static final Setting<HostPort> LISTEN_REST = withDefault(
            "listen.rest",
            SettingType.LISTEN_ADDRESS,
            "0.0.0.0:8080",
            "The address for HTTP clients. Port 0: any free port.");
    static final Setting<HostPort> LISTEN_PEER = optional(
            "listen.peer",
            SettingType.LISTEN_ADDRESS,
            "The address for other nodes. Defaults to this node's port under `regions`, on all "
                    + "interfaces; or on that address only, if it is a loopback address.");
    static final Setting<HostPort> LISTEN_ADMIN = withDefault(
            "listen.admin",
            SettingType.LISTEN_ADDRESS,
            "127.0.0.1:9400",
            "The address for admin operations and for `/livez`, `/readyz` and `/metrics`, which need "
                    + "no token: keep it private. Port 0: any free port.");

    static final Setting<Path> TLS_FOLDER = optional(
            "tls.folder",
            SettingType.PATH,
            "The folder created by `bin/meridian certs`. Each node finds its own files there by its "
                    + "name, so this replaces the next three settings. A relative path is resolved against the "
                    + "configuration file's folder.");
    static final Setting<Path> TLS_CERTIFICATE = optional(
            "tls.certificate",
            SettingType.PATH,
            "The PEM file with the node's certificate, followed by any intermediate certificates. It "
                    + "enables TLS on the client ports and between nodes. This file and the next two are "
                    + "reloaded when they change. A relative path is resolved against the configuration file's "
                    + "folder.");
    static final Setting<Path> TLS_KEY =
            optional("tls.key", SettingType.PATH, "The PEM file with the certificate's unencrypted private key.");
    static final Setting<Path> TLS_CA_FILE = optional(
                    "tls.ca-file",
                    SettingType.PATH,
                    "The PEM file with the CA certificates that sign node certificates. A peer is "
                            + "accepted if its certificate is signed by one of them and names its address "
                            + "under `regions`.")
            .withAlias("authorities");
    static final Setting<TlsSettings.ForClients> TLS_CLIENTS = withDefault(
            "tls.clients",
            SettingType.oneOf(TlsSettings.ForClients.class),
            "offered",
            "`offered`: the client ports accept both TLS and plaintext. `required`: they accept only " + "TLS.");
    static final Setting<Boolean> TLS_NODES = withDefault(
            "tls.nodes",
            SettingType.BOOLEAN,
            "true",
            "Whether nodes use mutual TLS with each other; must be the same on all nodes. Turn it "
                    + "off only if the network between them is otherwise protected.");
    static final Setting<Boolean> PROTECTED_MODE = withDefault(
            "protected-mode",
            SettingType.BOOLEAN,
            "false",
            "Whether the node refuses to start if other machines could use it without a token or "
                    + "without TLS. If `false`, it logs a warning at each start instead (but none about "
                    + "plaintext if it has a certificate).");

    static final Setting<HostPort> REGION_NODE = optional(
            "regions.<region>.nodes.<node>",
            SettingType.PEER_ADDRESS,
            "A node of a region, and the address at which other nodes reach it. Without `groups`, "
                    + "all nodes of a region are voters of its group, so an odd number is best. This only "
                    + "seeds a new cluster: afterwards `admin add-node` and related commands change the "
                    + "members, and only the addresses of the initial nodes are still read from here.");

    static final Setting<HostPort> REGION_RESP = optional(
            "regions.<region>.resp.<node>",
            SettingType.PEER_ADDRESS,
            "The node's address as advertised to cluster-mode Redis clients, which learn of all "
                    + "nodes of the region that have one. If unset, each node advertises only itself, at the "
                    + "address that the client connected to.");
    static final Setting<HostPort> OWN_KAFKA_ADDRESS = optional(
            "kafka.advertised-address",
            SettingType.PEER_ADDRESS,
            "The address that this node advertises to Kafka clients if `regions` has none for it, as for a node that "
                    + "has joined. A region's nodes may share the address of a load balancer.");

    static final Setting<String> REGION_LEADER = optional(
            "regions.<region>.leader",
            SettingType.NAME,
            "The preferred leader of the region's groups in which it votes. Another leader transfers "
                    + "leadership to it once it has been caught up for a while. If unset, any voter may lead, "
                    + "and the leaders of several groups are spread over the nodes.");

    static final Setting<Integer> REGION_GROUPS = optional(
            "regions.<region>.groups",
            SettingType.count(1, Seeding.GROUPS_MAX),
            "The region's initial number of groups, each with three of its nodes as voters; see "
                    + "[groups.md](groups.md). Must be the same on all nodes and never change; `admin "
                    + "add-group` adds more. If unset, there is one group, in which all nodes of the region "
                    + "vote.");

    static final Setting<InitialClusterState> INITIAL_CLUSTER_STATE = withDefault(
            "initial-cluster-state",
            SettingType.oneOf(InitialClusterState.class),
            "new",
            "What a node with an empty data directory does when no member responds: `new` bootstraps "
                    + "a cluster, `existing` waits. Set `existing` once all regions have started; see "
                    + "[members.md](members.md#two-incarnations).");
    static final Setting<String> JOIN_REGION = optional(
            "join.region",
            SettingType.NAME,
            "With `join.address`: a node that is not yet a member asks the nodes under `regions` to "
                    + "add it to this region as a learner. It need not be listed under `regions` itself. If "
                    + "unset, it waits for `admin add-node`.");
    static final Setting<HostPort> JOIN_ADDRESS = optional(
            "join.address", SettingType.PEER_ADDRESS, "The address at which other nodes reach a joining node.");
    static final Setting<Boolean> JOIN_ACCEPT = withDefault(
            "join.accept",
            SettingType.BOOLEAN,
            "false",
            "Whether this node accepts join requests. Anyone who knows the `peer-secret` can then "
                    + "get a copy of all data.");
    static final Setting<Boolean> JOIN_AFTER_LOST_DISK = withDefault(
            "join.after-lost-disk",
            SettingType.BOOLEAN,
            "false",
            "Whether a voter that starts with an empty data directory replaces itself automatically, "
                    + "as `admin replace-node` would. A volume that fails to mount once then causes a full "
                    + "resync.");

    static final Setting<String> ANONYMOUS_DATABASE = optional(
            "anonymous-database",
            SettingType.NAME,
            "Redis and Kafka clients that do not authenticate get full access to this database. For trusted "
                    + "networks only.");

    static final Setting<MemoryLimit> MAXMEMORY = withDefault(
            "limits.maxmemory",
            SettingType.memory("1MiB", "64TiB", MemoryLimit.PERCENT_MAX),
            "60%",
            "The memory limit for the keys and values of all databases, as reported by `used_memory` "
                    + "in `INFO`. Above it, the leader evicts keys or refuses commands that need memory. The "
                    + "rest of the heap is for requests, replies, snapshots and the garbage collector. Use the "
                    + "same value on all nodes.");
    static final Setting<EvictionPolicy> POLICY = withDefault(
            "limits.maxmemory-policy",
            SettingType.oneOf(EvictionPolicy.class),
            "noeviction",
            "The eviction policy of databases without their own `maxmemory-policy`. A write evicts "
                    + "keys only from its own database. With `noeviction`, commands that need memory are "
                    + "refused.");
    static final Setting<Long> REQUEST_BYTES = withDefault(
            "limits.request-bytes",
            SettingType.bytes("1KiB", Limits.COMMAND_BYTES_MAX_TEXT),
            "10MiB",
            "The maximum size of a command, all arguments together; a single argument may have at " + "most 64MiB.");
    static final Setting<Long> REPLY_BYTES = withDefault(
            "limits.reply-bytes",
            SettingType.bytes("1KiB", Limits.COMMAND_BYTES_MAX_TEXT),
            "10MiB",
            "The maximum size of the reply to one command, including a reply forwarded from a leader "
                    + "on another node; a larger one becomes an error.");
    static final Setting<Long> HTTP_BODY_BYTES = withDefault(
            "limits.http-body-bytes",
            SettingType.bytes("1KiB", "512MiB"),
            "64MiB",
            "The maximum size of an HTTP request body, of all replies to one request together, and, " + "up to "
                    + Limits.COMMAND_BYTES_MAX_TEXT
                    + ", of a transaction. On a small heap the first two are capped at 1/24 of the "
                    + "heap or twice `limits.request-bytes`, and a transaction at 1/64 of the heap or "
                    + "`limits.request-bytes`, whichever is larger.");
    static final Setting<Long> HTTP_HEADER_BYTES = withDefault(
            "limits.http-header-bytes",
            SettingType.bytes("1KiB", "32KiB"),
            "16KiB",
            "The maximum total size of an HTTP request's headers, including the path over HTTP/2; an "
                    + "HTTP/1.1 request line may have 32KiB.");
    static final Setting<Integer> PIPELINE_COMMANDS = withDefault(
            "limits.pipeline-commands",
            SettingType.count(1, 1_000_000),
            "10000",
            "The maximum number of commands in an HTTP pipeline, and of commands in flight on one "
                    + "Redis connection before further ones wait.");
    static final Setting<Long> KEY_BYTES = withDefault(
            "limits.key-bytes",
            SettingType.bytes("64B", "1MiB"),
            "32KiB",
            "The maximum length of a key or channel name.");
    static final Setting<Integer> CONNECTIONS = withDefault(
            "limits.connections",
            SettingType.count(1, 1_000_000),
            "10000",
            "The maximum number of connected clients, for RESP, HTTP and Kafka each; further connections "
                    + "are rejected.");
    static final Setting<Long> OUTPUT_BYTES = withDefault(
            "limits.output-bytes-per-connection",
            SettingType.bytes("64KiB", "4GiB"),
            "64MiB",
            "The output buffer limit of a Redis client. Above it, a client that neither reads nor "
                    + "sends for 10 s is disconnected. From 1 MiB of unread replies on, its commands are "
                    + "paused, so only replies to earlier commands can add more. With a limit of 1MiB or less, "
                    + "a paused client that is idle for 10 s is disconnected.");
    static final Setting<Long> INPUT_BYTES = withDefault(
            "limits.input-bytes-per-connection",
            SettingType.bytes("64KiB", "64GiB"),
            "256MiB",
            "The input buffer limit of a Redis client that has unread replies: the longest pipeline "
                    + "that it can write before reading. Above it, the node stops reading from the client; "
                    + "after another 10 s without a read, the client gets an error after its replies and is "
                    + "disconnected. These buffers are off-heap, and those of all clients together are limited "
                    + "to a quarter of the maximum heap size.");

    static final Setting<Duration> REQUEST_TIMEOUT = withDefault(
            "timeouts.request",
            SettingType.duration("10ms", "10m"),
            "10s",
            "How long a request may take, including the wait for a leader, before it fails.");
    static final Setting<Duration> HTTP_HEADER_TIMEOUT = withDefault(
            "timeouts.http-header",
            SettingType.duration("100ms", "10m"),
            "10s",
            "How long a client may take to send the headers of an HTTP request.");
    static final Setting<Duration> IDLE_HTTP = withDefault(
            "timeouts.idle-http",
            SettingType.duration("1s", "1d"),
            "120s",
            "How long an HTTP connection may be idle before it is closed.");
    static final Setting<Duration> SHUTDOWN = withDefault(
            "timeouts.shutdown",
            SettingType.duration("0s", "10m"),
            "20s",
            "How long a stopping node waits for the queue's deliveries and its clients' requests together.");
    static final Setting<Duration> SESSION_WAIT = withDefault(
                    "timeouts.session-wait",
                    SettingType.duration("0ms", "10s"),
                    "50ms",
                    "How long a session read waits for this node to catch up before it is forwarded "
                            + "to the home region.")
            .withAlias("session-patience");
    static final Setting<Duration> STALE_CREDENTIALS = Setting.optional(
            "timeouts.stale-credentials",
            SettingType.duration("5s", "7d"),
            "How long a node that is [cut off](access.md#a-node-that-is-cut-off) accepts the tokens, passwords and "
                    + "API keys that it last knew. After that it serves no local reads either. If unset, there is "
                    + "no limit.");

    static final Setting<Duration> ELECTION_TIMEOUT = withDefault(
                    "raft.election-timeout",
                    SettingType.duration("300ms", "60s"),
                    "1500ms",
                    "The election timeout: how long voters wait without hearing from a leader before "
                            + "they elect another. Use at least ten times the round-trip time within the " + "region.")
            .withAlias("election");
    static final Setting<Duration> SNAPSHOT_INTERVAL = withDefault(
            "raft.snapshot-interval", SettingType.duration("1s", "7d"), "30m", "How often a group saves a snapshot.");
    static final Setting<Duration> VERIFY_INTERVAL = withDefault(
            "raft.verify-interval",
            SettingType.duration("1s", "365d"),
            "6h",
            "How often a leader compares all replicas of its group, as `admin verify` does.");
    static final Setting<Long> SNAPSHOT_LOG_BYTES = withDefault(
            "raft.snapshot-log-bytes",
            SettingType.bytes("1MiB", "1TiB"),
            "256MiB",
            "The minimum log size that triggers a snapshot before `raft.snapshot-interval` has " + "passed.");
    static final Setting<Integer> SNAPSHOT_LOG_PERCENT = withDefault(
            "raft.snapshot-log-percent",
            SettingType.count(0, 1_000),
            "50",
            "The log must also reach this percentage of the last snapshot's size. Lower values "
                    + "shorten restarts; higher values leave more disk bandwidth for the log. "
                    + "The records of topics count an eighth.");
    static final Setting<Long> SNAPSHOT_LOG_BYTES_MAX = withDefault(
            "raft.snapshot-log-bytes-max",
            SettingType.bytes("1MiB", "1TiB"),
            "16GiB",
            "The log size that always triggers a snapshot. Up to three times as much log may be "
                    + "retained for a distant replica.");
    static final Setting<Long> RETAINED_LOG_BYTES = withDefault(
            "raft.retained-log-bytes",
            SettingType.bytes("0", "1TiB"),
            "1GiB",
            "How much log each replica may keep while another region or the backup archive lacks it. A replica may "
                    + "always keep three times the larger of `raft.snapshot-log-bytes` and the group's snapshot, "
                    + "unless this is 0, which keeps none.");

    static final Setting<Integer> LEVEL_MAX = withDefault(
            "raft.level-max",
            SettingType.count(0, 1_000_000),
            "0",
            "While set on any node, groups do not upgrade beyond this feature level; 0: they upgrade "
                    + "to the highest level that all nodes support. Set it to the current level before an "
                    + "upgrade to keep a rollback possible until you remove it.");

    static final Setting<Boolean> RELAY = withDefault(
            "raft.relay",
            SettingType.BOOLEAN,
            "true",
            "Whether this node, as leader, sends entries to one learner per remote region, which "
                    + "[relays them](wan.md). If `false`, each learner gets its own compressed copy.");

    static final Setting<Long> REPAIR_BYTES_PER_SECOND = withDefault(
            "raft.repair-bytes-per-second",
            SettingType.bytes("1KiB", "1TiB"),
            "64MiB",
            "The rate at which this node fetches the [segments of topics that it lacks](runbooks.md#missing-segments).");

    static final Setting<Path> BACKUP_FOLDER = optional(
            "backup.folder",
            SettingType.PATH,
            "The folder for [backups](backup.md), shared by all nodes of all regions. It must exist. "
                    + "A relative path is resolved against the configuration file's folder. If neither this "
                    + "nor `backup.s3.bucket` is set, backups are off.");
    static final Setting<String> BACKUP_BUCKET =
            optional("backup.s3.bucket", SettingType.WORD, "The S3 bucket for backups, instead of a folder.");
    static final Setting<String> BACKUP_PREFIX = optional(
            "backup.s3.prefix",
            SettingType.KEY_PREFIX,
            "The key prefix for backups within the bucket. Defaults to the bucket's root.");
    static final Setting<BackupSettings.AddressingStyle> BACKUP_ADDRESSING = withDefault(
            "backup.s3.addressing-style",
            SettingType.oneOf(BackupSettings.AddressingStyle.class),
            "auto",
            "Whether requests name the bucket in the path (`host/bucket`) or as a virtual host "
                    + "(`bucket.host`), which does not work with an IP address. `auto`: in the path if "
                    + "`endpoint` is set, otherwise as a virtual host.");
    static final Setting<URI> BACKUP_ENDPOINT = optional(
            "backup.s3.endpoint", SettingType.URL, "The endpoint of an S3-compatible service. Defaults to AWS.");
    static final Setting<String> BACKUP_REGION = withDefault(
            "backup.s3.region", SettingType.WORD, "us-east-1", "The bucket's region, as that service names it.");
    static final Setting<String> BACKUP_ACCESS_KEY = optional(
            "backup.s3.access-key",
            SettingType.WORD,
            "The id of an access key that may list, read, write and delete in the bucket. If unset, "
                    + "the default AWS credential chain is used: `AWS_ACCESS_KEY_ID`, a profile, or the "
                    + "machine's or container's role.");
    static final Setting<String> BACKUP_SECRET_KEY = optional(
            "backup.s3.secret-key", SettingType.SECRET, "The secret of that key; best set through the environment.");
    static final Setting<Duration> BACKUP_INTERVAL = withDefault(
            "backup.interval",
            SettingType.duration("1s", "365d"),
            "1d",
            "How often a leader backs up its group. A restore replays up to this much of the " + "archived log.");
    static final Setting<Duration> BACKUP_ARCHIVE_INTERVAL = withDefault(
            "backup.archive-interval",
            SettingType.duration("100ms", "1h"),
            "10s",
            "The longest delay before a write is archived, and so the most data lost if the whole "
                    + "cluster is lost.");
    static final Setting<Duration> BACKUP_RETENTION = withDefault(
                    "backup.retention",
                    SettingType.duration("1s", "3650d"),
                    "7d",
                    "How far back a point-in-time restore can go. Files not needed for that are "
                            + "deleted after each backup.")
            .withAlias("keep");

    static final Setting<Integer> EVENT_LOOPS = withDefault(
            "threads.event-loops",
            SettingType.count(0, 1_024),
            "0",
            "How many threads serve connections; 0: one per core.");
    static final Setting<ClientTransport> TRANSPORT = withDefault(
            "threads.transport",
            SettingType.oneOf(ClientTransport.class),
            "io-uring",
            "How those threads use their sockets. If the system lacks or forbids it, the node uses the next one in "
                    + "the list.");
    static final Setting<LogLevel> LOG_LEVEL = withDefault(
            "logging.level", SettingType.oneOf(LogLevel.class), "info", "The lowest severity that is logged.");
    static final Setting<LogFormat> LOG_FORMAT = withDefault(
            "logging.format",
            SettingType.oneOf(LogFormat.class),
            "text",
            "Human-readable lines, or one JSON object per line.");

    /** All settings, in documentation order. */
    static final List<Setting<?>> ALL = Stream.of(
                    List.<Setting<?>>of(
                            CLUSTER,
                            NODE,
                            DATA,
                            PEER_SECRET,
                            PEER_SECRET_FILE,
                            LISTEN_RESP,
                            LISTEN_REST,
                            KafkaSettings.LISTEN,
                            LISTEN_PEER,
                            LISTEN_ADMIN,
                            ManagementSettings.LISTEN,
                            AdminSettings.OPERATOR_TOKEN,
                            AdminSettings.OPERATOR_TOKEN_SHA256,
                            AdminSettings.OPERATOR_TOKEN_FILE,
                            AdminSettings.OPERATOR_TOKEN_ENV,
                            AdminSettings.OPERATOR_ROLE,
                            AdminSettings.AUDIT_FILE,
                            AdminSettings.TRACES_ENDPOINT,
                            AdminSettings.TRACES_ONE_IN,
                            TLS_FOLDER,
                            TLS_CERTIFICATE,
                            TLS_KEY,
                            TLS_CA_FILE,
                            TLS_CLIENTS,
                            TLS_NODES,
                            PROTECTED_MODE,
                            REGION_NODE,
                            REGION_RESP,
                            KafkaSettings.ADVERTISED,
                            OWN_KAFKA_ADDRESS,
                            REGION_LEADER,
                            REGION_GROUPS,
                            INITIAL_CLUSTER_STATE,
                            JOIN_REGION,
                            JOIN_ADDRESS,
                            JOIN_ACCEPT,
                            JOIN_AFTER_LOST_DISK),
                    DatabaseSettings.ALL,
                    CatalogSettings.ALL,
                    ManagementSettings.ALL,
                    BillingSettings.ALL,
                    QueueSettings.ALL,
                    KafkaSettings.ALL,
                    PlacementSettings.ALL,
                    AccessSettings.ALL,
                    List.<Setting<?>>of(
                            ANONYMOUS_DATABASE,
                            MAXMEMORY,
                            POLICY,
                            REQUEST_BYTES,
                            REPLY_BYTES,
                            HTTP_BODY_BYTES,
                            HTTP_HEADER_BYTES,
                            PIPELINE_COMMANDS,
                            KEY_BYTES,
                            CONNECTIONS,
                            OUTPUT_BYTES,
                            INPUT_BYTES,
                            REQUEST_TIMEOUT,
                            HTTP_HEADER_TIMEOUT,
                            IDLE_HTTP,
                            SHUTDOWN,
                            SESSION_WAIT,
                            STALE_CREDENTIALS,
                            ELECTION_TIMEOUT,
                            SNAPSHOT_INTERVAL,
                            SNAPSHOT_LOG_BYTES,
                            SNAPSHOT_LOG_PERCENT,
                            SNAPSHOT_LOG_BYTES_MAX,
                            RETAINED_LOG_BYTES,
                            LEVEL_MAX,
                            VERIFY_INTERVAL,
                            RELAY,
                            REPAIR_BYTES_PER_SECOND,
                            BACKUP_FOLDER,
                            BACKUP_BUCKET,
                            BACKUP_PREFIX,
                            BACKUP_ENDPOINT,
                            BACKUP_ADDRESSING,
                            BACKUP_REGION,
                            BACKUP_ACCESS_KEY,
                            BACKUP_SECRET_KEY,
                            BACKUP_INTERVAL,
                            BACKUP_ARCHIVE_INTERVAL,
                            BACKUP_RETENTION,
                            EVENT_LOOPS,
                            TRANSPORT,
                            LOG_LEVEL,
                            LOG_FORMAT))
            .flatMap(List::stream)
            .toList();

    private Settings() {}
}
