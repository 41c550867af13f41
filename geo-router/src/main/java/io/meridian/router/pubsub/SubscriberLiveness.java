// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.pubsub;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.family.pubsub.SubscriberCommands;
import io.meridian.engine.pubsub.SubscriberTable.Liveness;
import io.meridian.engine.pubsub.SubscriberTable.Reporter;
import io.meridian.router.common.NodeContext;
import io.meridian.router.peer.ProcessWatch;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.RouteTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Excludes the subscribers of dead nodes from the counts, in the groups that this node leads. While all nodes are up,
 * it sends and writes nothing. For one thread.
 */
public final class SubscriberLiveness {
    /** How long a node that is missing from the topology keeps its counts. It may have just joined. */
    private static final long NON_MEMBER_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final NodeContext context;
    private final RouteTable routeTable;
    private final long process;
    private final SubscriberReports reports;
    private final ProcessWatch processes;
    private final Map<Replica, Listed> listed = new ConcurrentHashMap<>();
    private final Map<String, Long> nonMemberSince = new HashMap<>();

    /** A group's reporters as of this applied index. */
    private record Listed(long index, List<Reporter> reporters) {}

    private record Registration(GroupRoute route, Reporter reporter) {}

    public SubscriberLiveness(
            NodeContext context,
            RouteTable routeTable,
            long process,
            SubscriberReports reports,
            ProcessWatch processes) {
        this.context = context;
        this.routeTable = routeTable;
        this.process = process;
        this.reports = reports;
        this.processes = processes;
    }

    /** Call about once a second. */
    public void check() {
        Map<String, List<Registration>> byNode = new HashMap<>();
        listed.keySet().retainAll(routeTable.views());
        for (GroupRoute route : routeTable.all()) {
            Replica own = route.localReplica();
            if (own != null && own.isLeader() && own.featureLevel() >= FeatureLevels.LEVEL_2) {
                for (Reporter reporter : reportersOf(own)) {
                    byNode.computeIfAbsent(reporter.node(), _ -> new ArrayList<>())
                            .add(new Registration(route, reporter));
                }
            }
        }
        nonMemberSince.keySet().retainAll(byNode.keySet());
        byNode.forEach(this::check);
    }

    private List<Reporter> reportersOf(Replica own) {
        long index = own.appliedIndex();
        Listed known = listed.get(own);
        if (known == null || known.index() != index) {
            Command.Query list = keys -> {
                listed.put(own, new Listed(index, keys.subscribers().reporters()));
                return Reply.OK;
            };
            // If a script holds the lock, the list is available at the next check.
            own.readSoon(() -> own.read(0, 0, list.answering()));
            known = listed.get(own);
        }
        return known == null ? List.of() : known.reporters();
    }

    private void check(String node, List<Registration> registrations) {
        if (node.equals(context.self())) {
            registrations.forEach(
                    registration -> mark(registration, livenessOf(registration, OptionalLong.of(process))));
        } else if (hasLeft(node)) {
            registrations.forEach(registration -> mark(registration, Liveness.GONE));
        } else if (registrations.stream()
                .allMatch(registration ->
                        processes.isRunning(node, registration.reporter().process()))) {
            registrations.forEach(registration -> mark(registration, Liveness.REACHABLE));
        } else {
            // Probe after reading the table, so that a process that answers with another id must be a newer one.
            processes.probe(
                    node,
                    running -> registrations.forEach(
                            registration -> mark(registration, livenessOf(registration, running))));
        }
    }

    private boolean hasLeft(String node) {
        if (context.otherNodes().contains(node)) {
            nonMemberSince.remove(node);
            return false;
        }
        long now = context.nanos();
        return now - nonMemberSince.computeIfAbsent(node, _ -> now) >= NON_MEMBER_NANOS;
    }

    private static Liveness livenessOf(Registration registration, OptionalLong running) {
        if (running.isEmpty()) {
            return Liveness.UNREACHABLE;
        }
        return running.getAsLong() == registration.reporter().process() ? Liveness.REACHABLE : Liveness.GONE;
    }

    /** Writes the liveness if it differs from the table. The next check repeats a lost write. */
    private void mark(Registration registration, Liveness liveness) {
        Reporter reporter = registration.reporter();
        if (liveness != (reporter.isSuspended() ? Liveness.UNREACHABLE : Liveness.REACHABLE)) {
            reports.submit(
                    registration.route(),
                    reporter.database(),
                    SubscriberCommands.markLine(reporter.node(), reporter.process(), liveness));
        }
    }
}
