// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import io.meridian.chaos.client.NodeCommands;
import io.meridian.chaos.client.RespConnection;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Operator;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.network.Network;
import io.meridian.chaos.network.Route;
import io.meridian.chaos.tenants.Event.Kind;
import io.meridian.testkit.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import redis.clients.jedis.exceptions.JedisException;

/** Loses one of two regions while the clients run, fails it over, and brings it back. For use by one thread. */
public final class RegionOutage {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration STAGE = Duration.ofSeconds(8);
    private static final Duration CUT_GAP_MAX = Duration.ofMillis(300);
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Pattern NAMED_TENANT = Pattern.compile("(?m)^database t(\\d+)-\\d+: ");

    private final ProcessCluster cluster;
    private final Operator operator;
    private final Tenants tenants;
    private final EventLog events;
    private final Random random;
    private final Consumer<String> log;

    RegionOutage(
            ProcessCluster cluster,
            Operator operator,
            Tenants tenants,
            EventLog events,
            Random random,
            Consumer<String> log) {
        this.cluster = cluster;
        this.operator = operator;
        this.tenants = tenants;
        this.events = events;
        this.random = random;
        this.log = log;
    }

    /**
     * Returns what the failover was allowed to lose. No move may be pending at the start.
     *
     * @param losesMetadata whether the lost region is the one with the metadata group
     * @param crashes whether its nodes crash, rather than keep serving their own clients
     * @throws RecoveryException if the failover or the return does not finish
     */
    public Loss run(boolean losesMetadata, boolean crashes) {
        // The metadata group is in the region whose name sorts first.
        List<String> regions =
                cluster.layout().regions().keySet().stream().sorted().toList();
        String from = regions.get(losesMetadata ? 0 : 1);
        String to = regions.get(losesMetadata ? 1 : 0);
        List<String> lost = cluster.layout().nodesOf(from);
        List<String> survivors = cluster.layout().without(lost);
        Network network = cluster.infrastructure().network();
        long startNanos = events.nanos();
        LockSupport.parkNanos(STAGE.toNanos());

        log.accept(from
                + (losesMetadata ? ", with the metadata group," : "")
                + (crashes ? " crashes" : " is partitioned"));
        for (String survivor : survivors) {
            network.cut(Route.between(lost, List.of(survivor)));
            LockSupport.parkNanos(random.nextLong(CUT_GAP_MAX.toNanos()));
        }
        long cutNanos = events.nanos();
        if (crashes) {
            lost.forEach(cluster::kill);
        }
        String failover = "fail-over?from=" + from + "&to=" + to;
        DryRun dryRun = dryRun(failover, survivors.getFirst());
        if (!operator.execute(failover + "&accept-loss", survivors).isDone()) {
            throw new RecoveryException("the failover of " + from + " was aborted");
        }
        LockSupport.parkNanos(STAGE.toNanos());

        log.accept(from + " returns");
        network.restore(Route.between(lost, survivors));
        if (crashes) {
            lost.forEach(cluster::start);
        }
        if (!Await.holdsWithin(
                TIMEOUT, () -> lost.stream().allMatch(node -> follows(node, dryRun.groups(), survivors)))) {
            throw new RecoveryException(lost + " did not follow the new leaders within " + TIMEOUT);
        }
        long returnedNanos = events.nanos();
        log.accept(from + " follows the new leaders");
        LockSupport.parkNanos(STAGE.toNanos());
        Set<Integer> homed = tenants.matching(tenant -> tenant.homes().contains(from)).stream()
                .map(Tenant::number)
                .collect(Collectors.toSet());
        return new Loss(
                Set.copyOf(lost),
                losesMetadata,
                Math.max(startNanos, dryRun.safeNanos()),
                cutNanos,
                returnedNanos,
                homed,
                movesAtRisk(dryRun.response().message(), startNanos));
    }

    /** @param nanos when the request was sent */
    private record DryRun(Operator.Response response, long nanos) {
        Set<String> groups() {
            return response.rows()
                    .valueStream()
                    .map(row -> row.path("group").asText())
                    .collect(Collectors.toSet());
        }

        /** The surviving replicas have all writes up to this time. A row without a figure promises nothing. */
        long safeNanos() {
            return response.rows()
                    .valueStream()
                    .map(row -> row.path("whole-until-seconds-ago"))
                    .mapToLong(seconds -> seconds.isNumber() ? nanos - (long) (seconds.asDouble() * 1e9) : 0)
                    .min()
                    .orElse(0);
        }
    }

    /** Repeats the dry run until the lost leaders have been silent for long enough. */
    private DryRun dryRun(String failover, String node) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            LockSupport.parkNanos(PAUSE.toNanos());
            long nanos = events.nanos();
            Operator.Response response = operator.send(node, failover + "&dry-run");
            if (response.isDone() && !response.rows().isEmpty()) {
                log.accept("dry run: " + response.rows() + " " + response.message());
                return new DryRun(response, nanos);
            }
            if (System.nanoTime() - deadline > 0) {
                throw new RecoveryException("the dry run of the failover is refused: " + response);
            }
        }
    }

    /** The tenants that the dry run names, and all that moved if it warns of moves that the survivors cannot see. */
    private Map<Integer, Long> movesAtRisk(String warnings, long startNanos) {
        Map<Integer, Long> since = new HashMap<>();
        if (warnings.contains("do not respond either") || warnings.contains("its switch may be lost too")) {
            events.events().stream()
                    .filter(event ->
                            event.kind() == Kind.MOVE && event.mayHaveApplied() && event.callNanos() > startNanos)
                    .forEach(move -> since.putIfAbsent(move.tenant(), move.callNanos()));
        }
        NAMED_TENANT
                .matcher(warnings)
                .results()
                .forEach(named -> since.put(Integer.parseInt(named.group(1)), startNanos));
        return since;
    }

    /** Whether a node knows the failover. A group that was added on demand may have gone, or moved home again. */
    private boolean follows(String node, Set<String> groups, List<String> survivors) {
        try (RespConnection connection =
                RespConnection.open(cluster.resp(node), cluster.layout().token(), STAGE)) {
            return NodeCommands.replicas(connection).stream()
                    .anyMatch(view -> groups.contains(view.group())
                            && view.group().endsWith("/0")
                            && survivors.contains(view.leader()));
        } catch (JedisException unavailable) {
            return false;
        }
    }
}
