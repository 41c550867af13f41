// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.fault.Operator;
import io.meridian.chaos.fault.RecoveryException;
import io.meridian.chaos.history.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Examines a healed cluster while no client is running. For use by one thread. */
public final class Auditor {
    /** A move that has failed three times is retried after a minute. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The metadata group's leader leaves an interrupted change alone for five seconds. */
    private static final Duration STABLE = Duration.ofSeconds(6);

    private static final Duration USABLE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(700);
    private static final int DIFFERS = 422;

    private final ProcessCluster cluster;
    private final ManagementClient api;
    private final Operator operator;
    private final Tenants tenants;
    private final EventLog events;
    private final Random random;
    private final Consumer<String> log;
    private final List<Audit> audits = new ArrayList<>();
    private final List<String> divergences = new ArrayList<>();
    private int verifications;
    private int replicas;
    private int sleepers;

    Auditor(
            ProcessCluster cluster,
            ManagementClient api,
            Operator operator,
            Tenants tenants,
            EventLog events,
            Random random,
            Consumer<String> log) {
        this.cluster = cluster;
        this.api = api;
        this.operator = operator;
        this.tenants = tenants;
        this.events = events;
        this.random = random;
        this.log = log;
    }

    public List<Audit> audits() {
        return List.copyOf(audits);
    }

    /**
     * Waits until no change is unfinished, compares the replicas, and tries every token at every node.
     *
     * @throws RecoveryException if the cluster does not finish its changes
     */
    public void audit() {
        List<Audit.Listed> databases = awaitSettled();
        log.accept("all nodes list the same " + databases.size() + " databases");
        verify();
        long nanos = events.nanos();
        try (DataClient client = new DataClient(cluster, tenants, events, random)) {
            long deadline = System.nanoTime() + USABLE_TIMEOUT.toNanos();
            for (Tenant tenant : tenants.matching(_ -> true)) {
                probe(tenant, databases, client, deadline);
            }
        }
        audits.add(new Audit(nanos, events.nanos(), databases));
    }

    private List<Audit.Listed> awaitSettled() {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        long stableSince = System.nanoTime();
        List<Audit.Listed> last = List.of();
        while (true) {
            Set<String> problems = new TreeSet<>();
            Map<String, List<Audit.Listed>> listings = new TreeMap<>();
            cluster.layout().nodes().forEach(node -> listings.put(node, list(node, problems)));
            String first = cluster.layout().nodes().getFirst();
            problems.addAll(Lifecycle.unsettled(listings, states(first, problems)));
            List<Audit.Listed> now = listings.getOrDefault(first, List.of());
            if (!problems.isEmpty() || !now.equals(last)) {
                stableSince = System.nanoTime();
                last = now;
            } else if (System.nanoTime() - stableSince > STABLE.toNanos()) {
                return now;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new RecoveryException("not settled " + TIMEOUT + " after healing: " + problems + "\n"
                        + operator.send(first, "doctor") + "\n" + operator.send(first, "topology"));
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private List<Audit.Listed> list(String node, Set<String> problems) {
        ManagementClient.Response response = api.send(node, "GET", "databases?credentials=show", Map.of());
        if (response.status() != 200 || response.isStale()) {
            problems.add(node + " has no current list: " + response.error());
            return List.of();
        }
        List<Audit.Listed> databases = new ArrayList<>();
        for (JsonNode database : response.body()) {
            String name = database.path("name").asText();
            String state = database.path("modifying_state").asText();
            if (!state.isEmpty()) {
                problems.add("the placement of " + name + " is '" + state + "'");
            }
            databases.add(new Audit.Listed(
                    name,
                    database.path("database_id").asText(),
                    database.path("database_name").asText(),
                    database.path("rest_token").asText()));
        }
        return databases;
    }

    /** The state of each record by name, including those that the management API hides. */
    private Map<String, String> states(String node, Set<String> problems) {
        Operator.Response response = operator.send(node, "databases?all");
        if (!response.isDone()) {
            problems.add(node + " lists no records: " + response.message());
        }
        return response.rows()
                .valueStream()
                .collect(Collectors.toMap(
                        row -> row.path("database").asText(),
                        // A cluster without managed databases shows no states, and a prefix has its own row.
                        row -> row.path("state").asText("active"),
                        (first, _) -> first));
    }

    /** Every group has replicas on all nodes of a region, so one node of each region covers them all. */
    private void verify() {
        for (List<String> region : cluster.layout().regions().values()) {
            String node = Tenants.oneOf(region, random);
            var _ = operator.send(node, "sleep?all");
            sleepers += operator.send(node, "sleeping").rows().size();
            Operator.Response response = verify(node);
            if (areAllEqual(response)) {
                replicas += response.rows().size();
            } else {
                divergences.add("admin verify at " + node + ": " + response);
            }
        }
    }

    /** The status does not tell: it is not 200 if the node lacks a replica of some group. */
    private static boolean areAllEqual(Operator.Response response) {
        return !response.rows().isEmpty()
                && response.rows()
                        .valueStream()
                        .allMatch(row -> row.path("verdict").asText().equals("equal"));
    }

    /** Starts again if a replica could not be compared, for example because its empty group was being removed. */
    private Operator.Response verify(String node) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        verifications++;
        while (true) {
            Operator.Response response = operator.send(node, "verify?run=" + verifications);
            if (areAllEqual(response) || response.status() == DIFFERS || System.nanoTime() - deadline > 0) {
                return response;
            }
            if (!response.isInProgress()) {
                verifications++;
            }
            LockSupport.parkNanos(PAUSE.toNanos() / 2);
        }
    }

    private void probe(Tenant tenant, List<Audit.Listed> databases, DataClient client, long deadline) {
        List<Audit.Listed> own = databases.stream()
                .filter(listed -> listed.tenant() == tenant.number())
                .toList();
        // A database whose creation had an unknown outcome joins the workload here.
        Optional<Audit.Listed> live = own.stream()
                .filter(listed -> tenant.uuid().isEmpty() || tenant.uuid().equals(listed.uuid()))
                .findFirst();
        live.ifPresentOrElse(
                listed -> {
                    tenant.found(listed.uuid(), listed.token());
                    tenants.settled(tenant);
                    String node = Tenants.oneOf(cluster.layout().nodes(), random);
                    repeat(deadline, () -> client.write(tenant, node, listed.token()));
                },
                tenant::gone);
        for (String node : cluster.layout().nodes()) {
            live.ifPresent(listed ->
                    repeat(deadline, () -> client.read(tenant.number(), node, listed.token(), Level.LINEARIZABLE)));
            tenant.tokens().stream()
                    .filter(token ->
                            own.stream().noneMatch(listed -> listed.token().equals(token)))
                    .forEach(token -> client.read(tenant.number(), node, token, Level.EVENTUAL));
        }
    }

    private static void repeat(long deadline, Supplier<Event> request) {
        while (!request.get().isOk() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /** The result of the audits' comparisons. */
    public Verdict digests() {
        return TenantChecks.digests(divergences, replicas, sleepers);
    }

    /** Waits until no node has a file of a database that the last audit did not list. */
    public Verdict awaitFilesDeleted() {
        Set<Integer> live =
                audits.getLast().databases().stream().map(Audit.Listed::id).collect(Collectors.toSet());
        List<Path> folders =
                cluster.layout().nodes().stream().map(cluster::dataOf).toList();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Verdict verdict = SleepFiles.check(folders, live);
            if (!verdict.isBroken() || System.nanoTime() - deadline > 0) {
                return verdict;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }
}
