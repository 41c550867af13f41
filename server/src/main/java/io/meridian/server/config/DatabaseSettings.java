// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.engine.DatabaseIds;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.Consistency;
import io.meridian.metadata.Seeding;
import io.meridian.metadata.Survival;
import io.meridian.metadata.limit.Limit;
import io.meridian.metadata.limit.TimeLimits;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingTable;
import io.meridian.server.config.schema.SettingType;
import io.meridian.server.config.schema.Values;
import java.nio.file.Path;
import java.time.Duration;

/** The settings of a database in the configuration file. */
final class DatabaseSettings {
    static final SettingTable TABLE = new SettingTable();

    static final Setting<Integer> ID = TABLE.optional(
            "databases.<database>.id",
            SettingType.count(0, DatabaseIds.CONFIGURED_MAX),
            "The number that identifies the database in logs and snapshots. Must be the same on all "
                    + "nodes and never change. Defaults to its position under `databases`, from 0; in that "
                    + "case add new databases only at the end.");
    static final Setting<String> HOME = TABLE.required(
            "databases.<database>.home",
            SettingType.NAME,
            "The home region: its nodes accept the writes, and all other regions serve reads from " + "replicas.");
    static final Setting<Integer> GROUP = TABLE.optional(
            "databases.<database>.group",
            SettingType.count(0, Seeding.GROUPS_MAX - 1),
            "The number of its initial group, among the initial groups of its home region. Only for "
                    + "the databases of a new cluster; must be the same on all nodes and never change. "
                    + "Defaults to its id modulo the region's `groups`.");
    static final Setting<Survival> SURVIVE = TABLE.optional(
            "databases.<database>.survive",
            new SettingType<>(Survival.EXPECTED, Survival::parse, false),
            "The loss that it [survives](../guides/survival.md) without an operator. Use the same value on all nodes; "
                    + "the database moves online after a change. Without it, a database stays as it is, and a new or "
                    + "restored one survives a node.");
    static final Setting<Consistency> RESP = TABLE.withDefault(
            "databases.<database>.consistency.resp",
            SettingType.LEVEL,
            "session",
            "The default read consistency for Redis clients. Set `region` for a new database, so that a read sees the "
                    + "writes of all connections in its region.");
    static final Setting<Consistency> REST = TABLE.withDefault(
            "databases.<database>.consistency.rest",
            SettingType.LEVEL,
            "eventual",
            "The same for HTTP requests. A session token raises `eventual` to `session`.");
    static final Setting<Long> MAXMEMORY = TABLE.optional(
            "databases.<database>.maxmemory",
            LimitTypes.of(Limit.MEMORY_BYTES),
            "The memory limit for this database's keys and values. If unset, only `limits.maxmemory` "
                    + "applies. Use the same value on all nodes.");
    static final Setting<EvictionPolicy> POLICY = TABLE.optional(
            "databases.<database>.maxmemory-policy",
            SettingType.oneOf(EvictionPolicy.class),
            "The eviction policy of this database, as in Redis. Defaults to " + "`limits.maxmemory-policy`.");
    static final Setting<Integer> COMMANDS = TABLE.optional(
            "databases.<database>.commands-per-second",
            LimitTypes.countOf(Limit.COMMANDS_PER_SECOND),
            "The rate limit for all clients of this database together, per node, with a burst of one "
                    + "second's worth. Further commands are delayed by up to a second, and refused if they "
                    + "would wait longer. The commands of one pipeline or transaction are throttled one by "
                    + "one, however long that takes; they are refused only if other clients have used up the "
                    + "next second. If unset, there is no limit.");
    static final Setting<Long> DAY = TABLE.optional(
            "databases.<database>.commands-per-day",
            LimitTypes.of(Limit.COMMANDS_PER_DAY),
            "The daily (UTC) command quota for this database, over all nodes; further commands are "
                    + "refused. Nodes exchange their counts every few seconds, so it can be exceeded slightly. "
                    + "If unset, there is no limit.");
    static final Setting<Long> REQUEST_BYTES = TABLE.optional(
            "databases.<database>.request-bytes",
            LimitTypes.of(Limit.REQUEST_BYTES),
            "The maximum command size for this database, if lower than `limits.request-bytes`.");
    static final Setting<Long> REPLY_BYTES = TABLE.optional(
            "databases.<database>.reply-bytes",
            LimitTypes.of(Limit.REPLY_BYTES),
            "The maximum reply size for this database, if lower than `limits.reply-bytes`.");
    static final Setting<Integer> CONNECTIONS = TABLE.optional(
            "databases.<database>.connections",
            LimitTypes.countOf(Limit.CONNECTIONS),
            "The maximum number of clients of this database per node, RESP and HTTP together; over "
                    + "HTTP/2, each request in flight counts as one. If unset, only `limits.connections` "
                    + "applies.");
    static final Setting<Long> SCRIPT_STEPS = TABLE.optional(
            "databases.<database>.script-steps",
            LimitTypes.of(Limit.SCRIPT_STEPS),
            "The step limit of one script of this database. Its commands in one log entry may then do the work of "
                    + "ten such scripts. Needs feature level 3; the leader's value applies to writes. If unset, a "
                    + "script may run 100,000,000 steps.");
    static final Setting<Long> TIME = TABLE.optional(
            "databases.<database>.time-per-minute",
            LimitTypes.of(Limit.TIME_PER_MINUTE_MILLIS),
            "The time credits of this database: how long its writes and long reads may take each minute. Beyond "
                    + "that they wait, and then get `BUSY`. Use the same value on all nodes. If unset, there is no "
                    + "limit while the database is alone in its group.");
    static final Setting<Duration> SLEEP_AFTER = TABLE.optional(
            "databases.<database>.sleep-after",
            LimitTypes.IDLE_TIME,
            "The idle time after which this database [leaves memory](../concepts/isolation.md), whatever its size. It also does so "
                    + "earlier when memory is short. Needs feature level 3. If unset, it never sleeps.");
    static final Setting<Boolean> COLD_VALUES = TABLE.optional(
            "databases.<database>.cold-values",
            SettingType.BOOLEAN,
            "Whether this database's values [go to disk](../guides/cold-values.md) when memory is short, so that it can "
                    + "exceed `limits.maxmemory`. Needs feature level 4. Use the same value on all nodes. If unset, they do not.");

    static final Setting<AccessToken> USER_TOKEN = TABLE.optional(
            "databases.<database>.users.<user>.token",
            SettingType.TOKEN,
            "The user's access token: the password over RESP, the bearer token over HTTP. `AUTH "
                    + "<token>` logs in as the user `default` of the token's database; any other user needs "
                    + "`AUTH <user> <token>`. A user has exactly one of `token`, `token-sha256`, `token-file` "
                    + "and `token-env`.");
    static final Setting<AccessToken> USER_TOKEN_SHA256 = TABLE.optional(
            "databases.<database>.users.<user>.token-sha256",
            SettingType.TOKEN_SHA256,
            "The SHA-256 of the access token, so that the configuration holds no secret: pipe `printf %s TOKEN` "
                    + "into `sha256sum`. Kafka clients can then log in with SASL PLAIN, but not with SCRAM.");
    static final Setting<Path> USER_TOKEN_FILE = TABLE.optional(
            "databases.<database>.users.<user>.token-file",
            SettingType.PATH,
            "A file that holds the access token on one line. A relative path is resolved against the "
                    + "configuration file's folder.");
    static final Setting<String> USER_TOKEN_ENV = TABLE.optional(
            "databases.<database>.users.<user>.token-env",
            SettingType.VARIABLE,
            "The environment variable that holds the access token.");
    static final Setting<Boolean> USER_READ_ONLY = TABLE.withDefault(
            "databases.<database>.users.<user>.read-only",
            SettingType.BOOLEAN,
            "false",
            "Whether the user may only read.");
    static final Setting<Consistency> USER_CONSISTENCY = TABLE.optional(
            "databases.<database>.users.<user>.consistency",
            SettingType.LEVEL,
            "This user's default read consistency; overrides both of the database's defaults.");

    private DatabaseSettings() {}

    static TimeLimits timeLimitsOf(Values values, String database) {
        return new TimeLimits(values.find(SCRIPT_STEPS, database), values.find(TIME, database));
    }
}
