// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.management.api.ApiCall;
import io.meridian.management.api.Endpoint;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Doc;
import io.meridian.management.plan.DatabaseLimits;
import io.meridian.management.plan.Plan;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.RoundTrips;
import io.meridian.proto.LimitsRecord;
import io.netty.handler.codec.http.HttpMethod;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Lists the regions and plans that a new database can have. */
public final class OptionEndpoints {
    private final DatabaseOptions options;
    private final RegionId ownRegion;

    record RegionOption(
            String name,
            List<String> aliases,
            @Doc("Whether the node that answers is in it.") boolean local,

            @Doc("The measured round trip to each other region. A database that survives a region adds the shortest "
                    + "of its voters' to each write.")
            Map<String, BigDecimal> roundTripMillis) {}

    record PlanOption(
            String name,
            DatabaseLimits limits,

            @Doc("The most that its databases may ask to survive: node or region.")
            String surviveMax,

            @Doc("Whether a database gets it if its creator names none.")
            boolean isDefault) {}

    public OptionEndpoints(DatabaseOptions options, RegionId ownRegion) {
        this.options = options;
        this.ownRegion = ownRegion;
    }

    public List<Endpoint> endpoints() {
        return List.of(
                Endpoint.named("listRegions", "Lists the regions.", Permission.VIEW_ACCOUNT)
                        .at(HttpMethod.GET, "/v2/redis/regions")
                        .returnsList(RegionOption.class, _ -> regions()),
                Endpoint.named("listPlans", "Lists the plans that the caller may choose.", Permission.VIEW_ACCOUNT)
                        .at(HttpMethod.GET, "/v2/redis/plans")
                        .query("region", "Only those that this region can hold; by default those that any can.")
                        .returnsList(PlanOption.class, this::plans));
    }

    private List<RegionOption> regions() {
        RoundTrips roundTrips = options.distances().get();
        return options.regions().regions().stream()
                .map(name -> new RegionOption(
                        name,
                        options.regions().aliasesOf(name),
                        name.equals(ownRegion.name()),
                        millisFrom(new RegionId(name), roundTrips)))
                .toList();
    }

    private Map<String, BigDecimal> millisFrom(RegionId from, RoundTrips roundTrips) {
        Map<String, BigDecimal> millis = new TreeMap<>();
        for (String to : options.regions().regions()) {
            roundTrips
                    .between(from, new RegionId(to))
                    .ifPresent(time -> millis.put(to, BigDecimal.valueOf(time.toNanos() / 100_000, 1)));
        }
        return millis;
    }

    private List<PlanOption> plans(ApiCall call) {
        List<String> regions = call.query("region")
                .map(word -> List.of(options.regions().require(word)))
                .orElseGet(options.regions()::regions);
        List<PlanOption> offered = new ArrayList<>();
        for (Plan plan : options.plansFor(call.principal())) {
            long bytesMax = regions.stream()
                    .mapToLong(region -> options.bytesMax(plan.limits(), region))
                    .max()
                    .orElseThrow();
            LimitsRecord limits = options.limitsOf(plan, bytesMax);
            if (limits.getMemoryBytes() <= bytesMax) {
                offered.add(new PlanOption(
                        plan.name(),
                        DatabaseLimits.of(limits),
                        plan.survivalMax().word(),
                        plan.name().equals(options.plans().defaultName())));
            }
        }
        return offered;
    }
}
