// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.operator;

import io.meridian.chaos.client.Answer;
import io.meridian.metadata.Topology;
import io.meridian.simulation.check.History;
import io.meridian.simulation.client.Http;
import io.meridian.simulation.client.RespClient;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.runtime.Scheduler;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Follows the doctor and the runbooks until the cluster is healthy. If that takes too long, liveness is violated. */
public final class Recovery {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** How long a problem may last before the operator takes a step that the cluster should not need. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(15);
    private static final int VERIFICATIONS_MAX = 8;
    private static final Pattern REPLACE_NODE = Pattern.compile("admin replace-node ([a-z]+-\\d+)");

    private static final Pattern REMOVE_GROUP = Pattern.compile("admin remove-group (\\S+) --supersede");
    private static final Pattern UNSERVED = Pattern.compile("database (\\S+) (?:belong|until)");

    /**
     * What the doctor may say about any cluster. An incomplete folder of lost writes stays until it is deleted, and a
     * node reads its updated list of seeds only when it starts.
     */
    private static final Set<String> HARMLESS = Set.of("set-aside", "disk-hangs", "few-seeds");

    /** What it may say while a node is down for good. */
    private static final Set<String> OF_A_BROKEN_NODE =
            Set.of("node-silent", "no-spare-voter", "few-replicas", "survival-at-risk");

    private final Cluster cluster;
    private final Scheduler scheduler;
    private final Admin admin;
    private final Owner owner;
    private final History history;
    private final List<Database> databases;
    private long interveneAtNanos;

    /** @param check the doctor's name for it, or empty */
    private record Problem(String check, String group, String text) {
        static Problem of(String text) {
            return new Problem("", "", text);
        }
    }

    public Recovery(Cluster cluster, Admin admin, Owner owner, History history, List<Database> databases) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.admin = admin;
        this.owner = owner;
        this.history = history;
        this.databases = databases;
    }

    /** Returns once each database is writable at each node, no change is pending, and the doctor is content. */
    public void awaitHealth() {
        long deadline = scheduler.nowNanos() + TIMEOUT.toNanos();
        interveneAtNanos = scheduler.nowNanos() + PATIENCE.toNanos();
        List<Problem> reported = List.of();
        for (List<Problem> problems = problems(); !problems.isEmpty(); problems = problems()) {
            String text = problems.stream().map(Problem::text).collect(Collectors.joining("\n"));
            if (scheduler.nowNanos() > deadline) {
                throw Invariant.LIVENESS.violated(text);
            }
            if (!problems.equals(reported)) {
                cluster.timeline().add("the operator sees: " + text);
                reported = problems;
            }
            treat(problems);
            scheduler.sleep(1_500);
        }
    }

    /** Lets the checks see a cluster in which nothing moves. */
    public void stopRebalancing() {
        if (!scheduler.await(
                () -> admin.run(cluster.anyServing(), "rebalance off", COMMAND_TIMEOUT)
                        .isDone(),
                TIMEOUT)) {
            throw Invariant.LIVENESS.violated("the rebalancer cannot be turned off");
        }
        awaitHealth();
    }

    private List<Machine> running() {
        return cluster.machines().stream()
                .filter(machine -> machine.isEnabled() && !machine.isHeld() && cluster.isMember(machine))
                .toList();
    }

    /** The members that will not come back. */
    private List<Machine> broken() {
        return cluster.machines().stream()
                .filter(machine -> cluster.isMember(machine) && (machine.isHeld() || !machine.isEnabled()))
                .toList();
    }

    private List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        for (Machine node : running()) {
            Http.Response ready = cluster.probe(node, "/readyz");
            if (ready.status() != 200) {
                String failing = ready.toString()
                        .lines()
                        .filter(line -> !line.contains("[+]"))
                        .collect(Collectors.joining(" "));
                problems.add(Problem.of(node + " is not ready: " + failing));
            }
        }
        // The doctor takes seconds if a node is starting.
        if (problems.isEmpty() || scheduler.nowNanos() >= interveneAtNanos) {
            problems.addAll(findings());
        }
        if (problems.isEmpty()) {
            problems.addAll(pendingChanges());
        }
        if (problems.isEmpty()) {
            for (Database database : databases.stream().filter(Database::exists).toList()) {
                running().forEach(node -> whyNotWritable(database, node).ifPresent(problems::add));
            }
        }
        return problems;
    }

    private List<Problem> findings() {
        Admin.Reply reply = admin.ask(cluster.anyServing(), "doctor");
        if (!reply.isDone() && reply.rows().isEmpty()) {
            return List.of(Problem.of("the doctor fails: " + reply));
        }
        boolean hasBroken = !broken().isEmpty();
        return reply.rows().stream()
                .filter(row -> !row.path("severity").asText().equals("note"))
                .map(row -> new Problem(
                        row.path("check").asText(),
                        row.path("group").asText(),
                        Stream.of("check", "group", "node", "problem", "remedy")
                                .map(column -> row.path(column).asText("-"))
                                .collect(Collectors.joining(" | "))))
                .filter(problem -> !HARMLESS.contains(problem.check()))
                .filter(problem -> !hasBroken || !OF_A_BROKEN_NODE.contains(problem.check()))
                .toList();
    }

    private List<Problem> pendingChanges() {
        if (cluster.topology().map(Topology::isChanging).orElse(true)) {
            return List.of(Problem.of("the topology is changing"));
        }
        return owner.refresh()
                .map(records -> records.stream()
                        .filter(record ->
                                !record.path("modifying_state").asText().isEmpty())
                        .map(record -> Problem.of(record.path("database_name").asText() + " is "
                                + record.path("modifying_state").asText()))
                        .toList())
                .orElse(List.of(Problem.of("the databases cannot be listed")));
    }

    private Optional<Problem> whyNotWritable(Database database, Machine node) {
        try (RespClient client = new RespClient(cluster.network(), node.address(Machine.RESP_PORT), COMMAND_TIMEOUT)) {
            return Stream.of(
                            List.of("AUTH", database.token()),
                            List.of("SET", "probe", "1"),
                            List.of("SET", Database.PREFIX + "probe", "1"))
                    .map(command -> client.call(command.toArray(String[]::new)))
                    .filter(answer -> !(answer instanceof Answer.Value))
                    .findFirst()
                    .map(answer -> Problem.of(database + " is not writable at " + node + ": " + answer));
        } catch (ConnectException down) {
            return Optional.of(Problem.of(node + " takes no clients: " + down.getMessage()));
        }
    }

    private void treat(List<Problem> problems) {
        for (Machine node : running()) {
            // Any other reason for which a replica stops is a bug.
            boolean isAdvised = problems.stream()
                    .map(Problem::text)
                    .filter(text -> text.startsWith(node + " "))
                    .anyMatch(text -> text.contains("was failed over: restart the node")
                            || (text.contains("has bootstrapped again")
                                    && cluster.machines().stream().anyMatch(Machine::hasBeenRival)));
            if (isAdvised
                    || (node.hasDiskErrors() && cluster.probe(node, "/livez").status() != 200)) {
                restart(node);
            }
        }
        problems.stream()
                .map(problem -> REPLACE_NODE.matcher(problem.text()))
                .filter(Matcher::find)
                .map(command -> command.group(1))
                .distinct()
                .forEach(node -> admin.call(cluster.anyServing(), "replace-node name=" + node));
        if (problems.stream().anyMatch(problem -> problem.check().equals("queue-paused"))) {
            resumeQueues();
        }
        if (scheduler.nowNanos() >= interveneAtNanos && intervene(problems)) {
            interveneAtNanos = scheduler.nowNanos() + PATIENCE.toNanos();
        }
    }

    private void restart(Machine node) {
        cluster.timeline().add("the operator restarts " + node);
        node.hold();
        node.release();
    }

    /** Returns whether there was something to do. */
    private boolean intervene(List<Problem> problems) {
        Optional<Machine> gone = broken().stream().findFirst();
        boolean awaitsAllVoters =
                problems.stream().anyMatch(problem -> problem.text().contains("has lost the end of its log"));
        if (gone.isPresent() && gone.get().isHeld() && (awaitsAllVoters || !cluster.hasMajorities())) {
            cluster.timeline().add("the operator repairs " + gone.get() + ", without which a group has no majority");
            gone.get().release();
            return true;
        }
        boolean isVoterGone = gone.isPresent() || cluster.machines().stream().anyMatch(Machine::hasLostDisk);
        if (problems.stream()
                .filter(problem -> problem.check().equals("no-leader"))
                .filter(problem -> history.hasFailover()
                        || (isVoterGone
                                && problem.text().contains("--supersede")
                                && !cluster.hasLoggedMajority(problem.group())))
                .anyMatch(this::failOverAgain)) {
            return true;
        }
        if (history.clusterRestores() > 0
                && problems.stream()
                        .filter(problem -> problem.check().equals("keys-unserved"))
                        .limit(1)
                        .anyMatch(this::recoverKeys)) {
            return true;
        }
        if (gone.isPresent() && isBlamed(gone.get(), problems)) {
            // The runbooks "A lost node" and "A stuck membership change".
            Admin.Reply reply =
                    admin.run(cluster.anyServing(), "remove-node supersede name=" + gone.get(), COMMAND_TIMEOUT);
            Matcher advice = REMOVE_GROUP.matcher(reply.message());
            if (advice.find()) {
                reply = admin.run(
                        cluster.anyServing(), "remove-group supersede group=" + advice.group(1), COMMAND_TIMEOUT);
            }
            return reply.hasBegun();
        }
        return false;
    }

    /** Whether a problem names the node, or the change in progress waits for it. */
    private boolean isBlamed(Machine node, List<Problem> problems) {
        // A removal keeps its region's quorum, unless another node goes down at the same time.
        boolean mayLackQuorum = history.activities().overlaps().stream()
                .anyMatch(pair ->
                        pair.first() == Action.CHANGE_MEMBERS && pair.second().hindersNodes());
        return problems.stream()
                        .anyMatch(problem -> problem.text().contains(node.name())
                                || (mayLackQuorum && problem.check().equals("no-region-quorum")))
                || (cluster.topology().filter(Topology::isChanging).isPresent()
                        && admin.call(cluster.anyServing(), "topology")
                                .message()
                                .contains(node.name()));
    }

    /** A group that was added just before the cluster was lost has no backup. The checks notice any other loss. */
    private boolean recoverKeys(Problem problem) {
        Matcher database = UNSERVED.matcher(problem.text());
        if (!database.find()) {
            return false;
        }
        Admin.Reply reply = admin.call(cluster.anyServing(), "recover-keys accept-loss name=" + database.group(1));
        if (!reply.isRefused()) {
            history.acceptLoss(database.group(1));
        }
        return reply.isDone();
    }

    /** "If a group gets no leader, start over with --group and --supersede." */
    private boolean failOverAgain(Problem problem) {
        Machine node = cluster.anyServing();
        String command = "failover supersede group=" + problem.group() + " to=" + node.region();
        Admin.Reply dryRun = admin.run(node, command + " dry-run", COMMAND_TIMEOUT);
        if (!dryRun.isDone()) {
            return dryRun.message().contains("no responding node has a replica") && repairSource(problem);
        }
        if (!history.hasFailover() && dryRun.message().contains("THEY ARE LOST")) {
            throw Invariant.LAST_COPY.violated("only a voter is lost, and " + dryRun.message());
        }
        history.beginFailover();
        return admin.run(node, command + " accept-loss", COMMAND_TIMEOUT).hasBegun();
    }

    private boolean repairSource(Problem problem) {
        Optional<Machine> source = broken().stream()
                .filter(node -> node.isHeld() && problem.text().contains("failover continues from node " + node.name()))
                .findFirst();
        source.ifPresent(node -> {
            cluster.timeline().add("the operator repairs " + node + ", which has a failover's only copy");
            node.release();
        });
        return source.isPresent();
    }

    /** The runbook "Paused queues". */
    public void resumeQueues() {
        var _ = owner.refresh();
        Http http = new Http(cluster.network());
        for (Database database : databases.stream().filter(Database::exists).toList()) {
            Http.Response response = http.send(
                    cluster.anyServing().address(Machine.REST_PORT),
                    "POST /v2/meridian/resume",
                    List.of("Authorization: Bearer " + database.token()),
                    "",
                    COMMAND_TIMEOUT);
            cluster.timeline().add("resuming the queue of " + database + " returns " + response);
        }
    }

    /** Compares the digests of all replicas. */
    public void verify() {
        Admin.Reply reply = admin.run(cluster.anyServing(), "verify", TIMEOUT);
        // An empty group may have been removed meanwhile, or a replica was saving a snapshot.
        for (int attempt = 1;
                attempt < VERIFICATIONS_MAX && reply.response().status() == 424 && broken().isEmpty();
                attempt++) {
            scheduler.sleep(700);
            reply = admin.run(cluster.anyServing(), "verify", TIMEOUT);
        }
        if (reply.response().status() == 422) {
            throw Invariant.SAME_ENTRIES.violated(reply.toString());
        }
        if (!reply.isDone() && (reply.isUnderWay() || broken().isEmpty())) {
            throw Invariant.LIVENESS.violated("the replicas cannot be compared: " + reply);
        }
    }
}
