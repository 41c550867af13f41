// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.redis;

import io.meridian.control.doctor.ClusterDiagnostics;
import io.meridian.control.doctor.ClusterPoller;
import io.meridian.control.doctor.SurvivalCheck;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.Endpoint;
import io.meridian.management.identity.Permission;
import io.meridian.management.json.Doc;
import io.meridian.metadata.Database;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.proto.DatabaseRecord;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Shows owners what their databases would survive now. It asks all nodes, and waits up to 2 s for a silent one.
 */
public final class SurvivalEndpoints {
    private final DatabaseLookup lookup;
    private final ClusterPoller poller;

    record DatabaseSurvival(
            String databaseId,

            @Doc("The loss that it asks to survive: node or region.")
            String survive,

            @Doc("The loss that it would survive now: nothing, node or region.")
            String survives,

            @Doc("The regions that have its voters.") List<String> voterRegions,

            @Doc("Where its leader is; absent if it has none.") @Nullable
            String leaderRegion) {}

    public SurvivalEndpoints(DatabaseLookup lookup, ClusterPoller poller) {
        this.lookup = lookup;
        this.poller = poller;
    }

    public List<Endpoint> all() {
        return List.of(
                Endpoint.named("listSurvival", "Shows what each database would survive now.", Permission.VIEW_DATABASES)
                        .at(HttpMethod.GET, "/v2/redis/survival")
                        .allowsDatabaseTokens()
                        .query("ids", "Only the databases with these ids, separated by commas.")
                        .returnsList(DatabaseSurvival.class, this::list),
                Endpoint.named("getSurvival", "Shows what a database would survive now.", Permission.VIEW_DATABASES)
                        .at(HttpMethod.GET, "/v2/redis/survival/{id}")
                        .allowsDatabaseTokens()
                        .returns(
                                DatabaseSurvival.class,
                                call -> describe(List.of(lookup.require(call, call.path("id"))))
                                        .getFirst()));
    }

    private List<DatabaseSurvival> list(ApiCall call) {
        Optional<Set<String>> ids = call.query("ids").map(text -> Set.copyOf(List.of(text.split(",", -1))));
        return describe(lookup.visibleTo(call).stream()
                .filter(record -> ids.isEmpty() || ids.get().contains(record.getUuid()))
                .toList());
    }

    private List<DatabaseSurvival> describe(List<DatabaseRecord> records) {
        ClusterDiagnostics status = poller.status();
        SurvivalCheck check = new SurvivalCheck(status);
        Topology topology = status.topology();
        return DatabaseEndpoints.lazyViews(records, record -> {
            Database database = Database.of(record);
            Optional<Group> main =
                    topology.findGroup(GroupId.parse(topology.layoutOf(database).main()));
            return new DatabaseSurvival(
                    record.getUuid(),
                    check.goal(database).word(),
                    check.now(database).word(),
                    main.stream()
                            .flatMap(group -> group.voters().stream())
                            .map(voter -> topology.node(voter).region().name())
                            .distinct()
                            .sorted()
                            .toList(),
                    main.flatMap(status::leaderOf)
                            .flatMap(topology::regionOf)
                            .map(RegionId::name)
                            .orElse(null));
        });
    }
}
