// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.history.Level;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.tenants.Event.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Creates, changes and deletes databases through random nodes. Not thread-safe. */
final class OwnerClient {
    private static final int LIVE_MIN = 8;
    private static final int LIVE_MAX = 20;

    /** Moves run one at a time, and an audit waits for all of them. */
    private static final int PENDING_MOVES_MAX = 3;

    /** After this many attempts, the cluster is left to finish or undo the change by itself. */
    private static final int ATTEMPTS_MAX = 3;

    private final ProcessCluster cluster;
    private final ManagementClient api;
    private final Tenants tenants;
    private final EventLog log;
    private final DataClient data;
    private final Random random;

    OwnerClient(
            ProcessCluster cluster,
            ManagementClient api,
            Tenants tenants,
            EventLog log,
            DataClient data,
            Random random) {
        this.cluster = cluster;
        this.api = api;
        this.tenants = tenants;
        this.log = log;
        this.data = data;
        this.random = random;
    }

    /** Makes one random change. */
    void step() {
        int live = tenants.matching(Tenant::isLive).size();
        int draw = random.nextInt(100);
        if (live < LIVE_MIN || (live < LIVE_MAX && draw < 22)) {
            create(tenants.add());
            return;
        }
        // A database that is moving is chosen more often, so that changes meet moves.
        boolean prefersMoving = random.nextInt(3) == 0;
        tenants.any(random, tenant -> prefersMoving && tenant.isMoving())
                .or(() -> tenants.any(random, Tenant::isLive))
                .filter(Tenant::tryClaim)
                .ifPresent(tenant -> {
                    change(tenant, draw);
                    tenant.release();
                });
    }

    private void change(Tenant tenant, int draw) {
        String before = tenant.token();
        // A short run might otherwise delete every moving database, and never see a move complete.
        if (draw < 38 && (!tenant.isMoving() || tenants.moves() > 0)) {
            delete(tenant);
        } else if (draw < 55) {
            ManagementClient.Response rotated = send(Kind.ROTATE, tenant, "POST", "reset-password/", Map.of(), "");
            if (rotated.outcome() == Outcome.OK) {
                tenant.found(tenant.uuid(), rotated.field("rest_token"));
            }
        } else if (draw < 67) {
            String label = tenant.nextValue();
            var _ = send(Kind.RENAME, tenant, "POST", "rename/", Map.of("name", label), label);
        } else if (draw < 88
                && !tenant.isMoving()
                && tenants.matching(Tenant::isMoving).size() < PENDING_MOVES_MAX) {
            ManagementClient.Response moved = send(Kind.MOVE, tenant, "PATCH", "database/", placement(tenant), "");
            tenant.moving(!moved.field("modifying_state").isEmpty());
        }
        // A node that has just shown the change must not accept a token that it revoked.
        String node = anyNode();
        show(tenant, node);
        var _ = data.read(tenant.number(), node, before, Level.EVENTUAL);
    }

    private void create(Tenant tenant) {
        Map<String, Object> body = placement(tenant);
        body.put("database_name", Tenant.labelOf(tenant.number()));
        body.put("limits", Map.of("sleep_after_millis", Tenants.oneOf(List.of(1_000, 2_000, 600_000), random)));
        for (int attempt = 0; attempt < ATTEMPTS_MAX && !tenant.isLive(); attempt++) {
            // Sometimes an impatient client repeats the request at another node before it has an answer.
            List<ManagementClient.Response> responses = Stream.generate(this::anyNode)
                    .limit(random.nextInt(4) == 0 ? 2 : 1)
                    .map(node ->
                            CompletableFuture.supplyAsync(() -> create(tenant, node, body), Thread::startVirtualThread))
                    .toList()
                    .stream()
                    .map(CompletableFuture::join)
                    .toList();
            responses.stream()
                    .filter(response -> response.outcome() == Outcome.OK)
                    .findFirst()
                    .ifPresent(created -> tenant.found(created.field("database_id"), created.field("rest_token")));
            if (responses.stream().noneMatch(ManagementClient.Response::isTransient)) {
                break;
            }
        }
        if (tenant.isLive()) {
            var _ = data.write(tenant, anyNode(), tenant.token());
        }
        tenant.release();
    }

    private ManagementClient.Response create(Tenant tenant, String node, Map<String, Object> body) {
        EventLog.Pending pending = log.begin(tenant.number(), node);
        ManagementClient.Response response = api.send(node, "POST", "database", body, "create-" + tenant.number());
        var _ = pending.end(
                Kind.CREATE,
                response.outcome(),
                response.field("rest_token"),
                response.field("database_id"),
                List.of(),
                response.error());
        return response;
    }

    private Map<String, Object> placement(Tenant tenant) {
        List<String> regions = new ArrayList<>(cluster.layout().regions().keySet());
        String home = regions.remove(random.nextInt(regions.size()));
        tenant.homes().add(home);
        regions.removeIf(_ -> random.nextInt(3) == 0);
        return new HashMap<>(
                Map.of("primary_region", home, "read_regions", regions, "dedicated", random.nextInt(12) == 0));
    }

    private void delete(Tenant tenant) {
        for (int attempt = random.nextInt(ATTEMPTS_MAX); attempt < ATTEMPTS_MAX; attempt++) {
            ManagementClient.Response response = send(Kind.DELETE, tenant, "DELETE", "database/", Map.of(), "");
            if (response.outcome() == Outcome.OK) {
                tenant.gone();
            }
            if (!response.isTransient()) {
                return;
            }
        }
    }

    private void show(Tenant tenant, String node) {
        EventLog.Pending pending = log.begin(tenant.number(), node);
        ManagementClient.Response shown = api.send(node, "GET", "database/" + tenant.uuid(), Map.of());
        boolean isCurrent = !shown.isStale() && (shown.status() == 200 || shown.status() == 404);
        var _ = pending.end(
                Kind.SHOW,
                isCurrent ? Outcome.OK : Outcome.FAIL,
                shown.field("rest_token"),
                "",
                List.of(),
                shown.error());
        if (isCurrent && shown.status() == 404) {
            tenant.gone();
        } else if (isCurrent) {
            tenant.found(tenant.uuid(), shown.field("rest_token"));
            if (shown.field("modifying_state").isEmpty()) {
                tenants.settled(tenant);
            }
        }
    }

    private ManagementClient.Response send(
            Kind kind, Tenant tenant, String method, String path, Map<String, ?> body, String value) {
        String node = anyNode();
        EventLog.Pending pending = log.begin(tenant.number(), node);
        ManagementClient.Response response = api.send(node, method, path + tenant.uuid(), body);
        var _ = pending.end(kind, response.outcome(), response.field("rest_token"), value, List.of(), response.error());
        return response;
    }

    private String anyNode() {
        List<String> all = cluster.layout().nodes();
        List<String> up = all.stream()
                .filter(node -> cluster.state(node) != Cluster.State.DOWN)
                .toList();
        return Tenants.oneOf(up.isEmpty() ? all : up, random);
    }
}
