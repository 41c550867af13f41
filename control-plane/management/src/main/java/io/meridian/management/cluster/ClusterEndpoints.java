// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.cluster;

import io.meridian.control.capacity.Rebalancer;
import io.meridian.control.catalog.DatabaseRecords;
import io.meridian.control.controller.ChangeProgress;
import io.meridian.control.doctor.ClusterPoller;
import io.meridian.control.doctor.RecentAudit;
import io.meridian.control.placement.Locations;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.identity.Permission;
import io.meridian.metadata.Catalog;
import io.meridian.proto.AuditRequest;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;

/**
 * Shows the cluster to operators. No route changes anything or needs a leader: each answers with what the responding
 * nodes know.
 *
 * <p>{@code status} runs none of the doctor's checks, so it can be polled. For a silent node, {@code status} and
 * {@code audit} wait 1 s, or 2 s after a minute without requests; {@code doctor} waits 8 s; and {@code moves} waits 4 s
 * while something runs. A node is silent if it did not answer the serving node, which may be the one that is cut off.
 *
 * <p>{@code audit}, and the key names in the doctor's findings, need the role {@code admin}. A node keeps its latest
 * audit lines only in memory; {@code audit.file} is the lasting record.
 */
public final class ClusterEndpoints {
    private static final List<String> AUDIT_KINDS = List.of("order", "command", "login");
    private static final int AUDIT_LINES_DEFAULT = 100;

    private final ClusterPoller poller;
    private final ChangeProgress changes;
    private final Catalog catalog;
    private final DatabaseRecords records;
    private final Locations locations;
    private final Rebalancer rebalancer;

    public ClusterEndpoints(
            ClusterPoller poller,
            ChangeProgress changes,
            Catalog catalog,
            DatabaseRecords records,
            Locations locations,
            Rebalancer rebalancer) {
        this.rebalancer = rebalancer;
        this.poller = poller;
        this.changes = changes;
        this.catalog = catalog;
        this.records = records;
        this.locations = locations;
    }

    public List<Endpoint> all() {
        return List.of(
                route("getClusterStatus", "status", "Shows the regions, nodes, groups and replicas.")
                        .returns(ClusterStatus.class, _ -> ClusterStatus.of(poller.self(), poller.status())),
                route("runDoctor", "doctor", "Runs the doctor's checks on all nodes, which takes seconds.")
                        .returns(DoctorReport.class, call -> DoctorReport.of(poller.examine(), isAdmin(call))),
                route("getClusterMoves", "moves", "Shows the running and queued moves and changes.")
                        .returns(
                                ClusterMoves.class,
                                _ -> ClusterMoves.of(changes.progress(), catalog, records, locations)),
                route("getClusterCapacity", "capacity", "Shows the nodes' utilization, and the rebalancer's plan.")
                        .returns(ClusterCapacity.class, _ -> ClusterCapacity.of(rebalancer.preview())),
                route("getClusterAudit", "audit", "Merges the latest lines of the nodes' audit logs. Role admin only.")
                        .query("kind", "order (an admin operation or API change), command or login; all by default.")
                        .query(
                                "limit",
                                "From 1 to " + RecentAudit.LINES_MAX + "; " + AUDIT_LINES_DEFAULT + " by default.")
                        .returns(ClusterAudit.class, this::audit));
    }

    private static Endpoint.Builder route(String name, String path, String summary) {
        return Endpoint.named(name, summary, Permission.VIEW_CLUSTER).at(HttpMethod.GET, "/v2/cluster/" + path);
    }

    /** The caller is an operator, and every role but admin is read-only. */
    private static boolean isAdmin(ApiCall call) {
        return !call.principal().isReadOnly();
    }

    private ClusterAudit audit(ApiCall call) {
        if (!isAdmin(call)) {
            throw ApiErrors.forbidden("the nodes' audit logs require the role 'admin'");
        }
        String kind = call.query("kind").orElse("");
        if (!kind.isEmpty() && !AUDIT_KINDS.contains(kind)) {
            throw ApiErrors.invalid("the parameter 'kind' must be one of " + String.join(", ", AUDIT_KINDS));
        }
        int limit = call.count("limit", AUDIT_LINES_DEFAULT, 1, RecentAudit.LINES_MAX);
        return ClusterAudit.of(
                poller.audit(
                        AuditRequest.newBuilder().setKind(kind).setLimit(limit).build()),
                limit);
    }
}
