// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.meridian.metadata.limit.Limit;
import io.meridian.server.config.PlanSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings that {@code database create} and {@code database update} share. */
final class DatabaseFlags {
    private static final String NONE = "none";

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description = "The home region, which takes the writes (default for create: that of the API's node).")
    private @Nullable String region;

    @Option(
            names = "--read-regions",
            paramLabel = "REGION",
            split = ",",
            description = "The other regions that get replicas, or 'none' (default for create). Without any, it "
                    + "cannot be failed over, and is lost with its home region. The rest still serve it, more slowly.")
    private @Nullable List<String> readRegions;

    @Option(names = "--plan", paramLabel = "PLAN", description = "A named set of limits, such as free or fixed_1gb.")
    private @Nullable String plan;

    @Option(
            names = "--limit",
            paramLabel = "NAME=VALUE",
            description = "A limit that differs from the plan's, named like a plan's setting: maxmemory=64MiB, "
                    + "connections=50, commands-per-second=1000, sleep-after=5m. May be repeated.")
    private Map<String, String> limits = new LinkedHashMap<>();

    @Option(
            names = "--eviction",
            negatable = true,
            description = "Evicts keys at the memory limit, by allkeys-lru. Without it, writes then fail with OOM.")
    private @Nullable Boolean eviction;

    @Option(names = "--eviction-policy", paramLabel = "POLICY", description = "As in Redis, such as volatile-ttl.")
    private @Nullable String evictionPolicy;

    @Option(
            names = "--consistency",
            paramLabel = "LEVEL",
            description =
                    "The default for reads over RESP and REST: eventual, session, region, bounded=MS or linearizable. "
                            + "A new database has region.")
    private @Nullable String consistency;

    @Option(
            names = "--allowed-ips",
            paramLabel = "ADDRESS",
            split = ",",
            description = "The only addresses and CIDR blocks from which it may be used, or 'all'.")
    private @Nullable List<String> allowedIps;

    @Option(names = "--dedicated", negatable = true, description = "Gives it a Raft group of its own.")
    private @Nullable Boolean dedicated;

    @Option(
            names = "--survive",
            paramLabel = "node|region",
            description = "The loss that it survives without an operator. 'region' needs two read regions, by default "
                    + "the nearest, and each write waits for one of them.")
    private @Nullable String survive;

    @Option(names = "--requires-signature", negatable = true, description = "Accepts only signed REST requests.")
    private @Nullable Boolean requiresSignature;

    @Option(names = "--budget", paramLabel = "AMOUNT", description = "The monthly budget; 0 for none.")
    private @Nullable Long budget;

    @Option(names = "--owner", paramLabel = "OWNER", description = "For operators: an account, or team:ID.")
    private @Nullable String owner;

    /** The fields of a request for the options that were given. Throws IllegalArgumentException for a bad limit. */
    ObjectNode toJson() {
        ObjectNode body = JsonNodeFactory.instance
                .objectNode()
                .put("primary_region", region)
                .put("plan", plan)
                .put("eviction", eviction)
                .put("eviction_policy", evictionPolicy)
                .put("dedicated", dedicated)
                .put("survive", survive)
                .put("requires_signature", requiresSignature)
                .put("budget", budget)
                .put("owner", owner)
                .removeNulls();
        putList(body, "read_regions", readRegions, NONE);
        putList(body, "allowed_ips", allowedIps, "all");
        if (consistency != null) {
            body.putObject("consistency").put("resp", consistency).put("rest", consistency);
        }
        limits.forEach((name, text) -> {
            Map.Entry<Limit, Long> limit = PlanSettings.parseLimit(name, text);
            body.withObjectProperty("limits").put(limit.getKey().field(), limit.getValue());
        });
        return body;
    }

    private static void putList(ObjectNode body, String field, @Nullable List<String> values, String wordForEmpty) {
        if (values != null) {
            ArrayNode array = body.putArray(field);
            if (!values.equals(List.of(wordForEmpty))) {
                values.forEach(array::add);
            }
        }
    }
}
