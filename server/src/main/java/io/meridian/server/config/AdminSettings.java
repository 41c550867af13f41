// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.control.operation.Operation;
import io.meridian.control.operation.Operator;
import io.meridian.metadata.AccessToken;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.SettingTable;
import io.meridian.server.config.schema.SettingType;
import io.meridian.server.config.schema.Values;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The settings for operators, the audit log and tracing.
 *
 * @param auditFile empty to write the audit log to the node's log
 * @param tracesEndpoint empty to disable tracing
 */
public record AdminSettings(
        List<Operator> operators, Optional<Path> auditFile, Optional<URI> tracesEndpoint, int tracesOneIn) {
    static final SettingTable TABLE = new SettingTable();

    static final Setting<AccessToken> OPERATOR_TOKEN = TABLE.optional(
            "operators.<operator>.token",
            SettingType.TOKEN,
            "The token with which an operator authenticates at the admin port; see "
                    + "[security.md](../operations/security.md). An operator has exactly one of `token`, "
                    + "`token-sha256`, `token-file` and `token-env`.");
    static final Setting<AccessToken> OPERATOR_TOKEN_SHA256 = TABLE.optional(
            "operators.<operator>.token-sha256",
            SettingType.TOKEN_SHA256,
            "The SHA-256 of that token, so that the configuration holds no secret.");
    static final Setting<Path> OPERATOR_TOKEN_FILE = TABLE.optional(
            "operators.<operator>.token-file",
            SettingType.PATH,
            "A file that holds that token on one line. A relative path is resolved against the "
                    + "configuration file's folder.");
    static final Setting<String> OPERATOR_TOKEN_ENV = TABLE.optional(
            "operators.<operator>.token-env", SettingType.VARIABLE, "The environment variable that holds that token.");
    static final Setting<Operation.Role> OPERATOR_ROLE = TABLE.withAlias(
            "right",
            TABLE.withDefault(
                    "operators.<operator>.role",
                    SettingType.oneOf(Operation.Role.class),
                    "read",
                    "The operator's role. `read`: read-only operations. `operate`: also routine "
                            + "operations that can neither lose nor reveal data. `admin`: all operations."));
    static final Setting<Path> AUDIT_FILE = TABLE.optional(
            "audit.file",
            SettingType.PATH,
            "The audit log file; its folder must exist. With its seven rotated files it takes up to "
                    + "128MiB. A relative path is resolved like `data`. If unset, audit lines go to the node's "
                    + "log at level `info`.");
    static final Setting<URI> TRACES_ENDPOINT = TABLE.optional(
            "traces.endpoint",
            SettingType.URL,
            "The OTLP/HTTP endpoint for traces: `http://127.0.0.1:4318/v1/traces`. If unset, tracing " + "is off.");
    static final Setting<Integer> TRACES_ONE_IN = TABLE.withDefault(
            "traces.one-in",
            SettingType.count(0, 1_000_000_000),
            "1000",
            "Traces a random one in this many commands; 0: none. For an HTTP request with "
                    + "`traceparent`, that header's sampled flag decides.");

    public AdminSettings {
        operators = List.copyOf(operators);
    }

    /** @param tokenOf looks up an operator's token by name */
    static AdminSettings of(Values values, Function<String, AccessToken> tokenOf) {
        return new AdminSettings(
                values.keysUnder("operators").stream()
                        .map(name -> new Operator(name, tokenOf.apply(name), values.get(OPERATOR_ROLE, name)))
                        .toList(),
                values.find(AUDIT_FILE),
                values.find(TRACES_ENDPOINT),
                values.get(TRACES_ONE_IN));
    }
}
