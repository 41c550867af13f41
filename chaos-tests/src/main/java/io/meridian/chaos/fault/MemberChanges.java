// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.check.Votes;
import io.meridian.chaos.cluster.ClusterLayout;
import io.meridian.chaos.cluster.ProcessCluster;
import io.meridian.chaos.network.Address;
import io.meridian.chaos.network.Network;
import io.meridian.chaos.network.Route;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Changes the membership of the data group continuously, concurrently with the faults.
 *
 * <p>Every operation must finish, and the replicas must then take the assigned roles. All kinds of change run once, in
 * seeded order, before any is repeated.
 */
public final class MemberChanges implements AdminWorkload {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int DEFAULT_VOTERS = 3;

    private enum Kind {
        DEMOTE_AND_PROMOTE,
        REMOVE_AND_ADD,
        SWITCH_OVER_AND_BACK,
        ANY_VOTERS,
        TWO_AT_ONCE,
        ISOLATED_LEADER
    }

    private final ProcessCluster cluster;
    private final ClusterLayout layout;
    private final Map<String, Address> addresses;
    private final Random random;
    private final Map<Kind, Integer> counts = new TreeMap<>();
    private volatile List<String> voters;
    private volatile boolean isStopped;
    private @Nullable BackgroundTask work;

    /** Takes a cluster that has not been started. */
    public MemberChanges(ProcessCluster cluster, long seed) throws IOException {
        this.cluster = cluster;
        this.layout = cluster.layout();
        this.addresses = cluster.shareAddresses();
        this.random = new Random(seed);
        this.voters = layout.voters();
    }

    @Override
    public String name() {
        return "members";
    }

    @Override
    public List<Fault> faults(List<Fault> standard) {
        return FaultTable.compatibleWithMembershipChanges(standard);
    }

    /** The roles according to the last finished change. */
    @Override
    public Roles roles() {
        return Roles.of(cluster, () -> voters);
    }

    @Override
    public void start(Consumer<String> log) {
        Operator operator = new Operator(cluster, log);
        work = BackgroundTask.start("operator", () -> {
            List<Kind> pending = new ArrayList<>();
            while (!isStopped) {
                if (pending.isEmpty()) {
                    pending.addAll(shuffled(List.of(Kind.values())));
                }
                Kind kind = pending.removeLast();
                log.accept("change: " + kind);
                runChange(kind, operator);
                counts.merge(kind, 1, Integer::sum);
            }
            setVoters(operator, layout.voters());
        });
    }

    /** Waits until the current change has finished and the group has its initial voters again. */
    @Override
    public Verdict finish() {
        isStopped = true;
        try {
            Optional.ofNullable(work).orElseThrow().await();
            return new Verdict.Holds("all operations finished: " + counts);
        } catch (RecoveryException broken) {
            return new Verdict.Broken(broken.getMessage() + "; before that: " + counts);
        }
    }

    private void runChange(Kind kind, Operator operator) {
        switch (kind) {
            case DEMOTE_AND_PROMOTE -> demoteAndPromote(operator);
            case REMOVE_AND_ADD -> removeAndAdd(operator);
            case SWITCH_OVER_AND_BACK -> {
                switchOver(operator, layout.regionOf(layout.learners().getFirst()));
                switchOver(operator, layout.home());
            }
            case ANY_VOTERS -> setVoters(operator, anyVoters());
            case TWO_AT_ONCE -> concurrentChanges(operator);
            case ISOLATED_LEADER -> askIsolatedLeader(operator);
        }
    }

    private void demoteAndPromote(Operator operator) {
        String node = leaderOrAny();
        keepAnotherAtHome(operator, node);
        String query = "?group=" + layout.group() + "&name=" + node;
        boolean votes = voters.contains(node);
        for (boolean shouldVote : List.of(!votes, votes)) {
            change(
                    operator,
                    (shouldVote ? "promote" : "demote") + query,
                    layout.nodes(),
                    now -> now.contains(node) == shouldVote);
        }
    }

    /** The node returns with its data or, half of the time, with an empty disk. */
    private void removeAndAdd(Operator operator) {
        String node = leaderOrAny();
        keepAnotherAtHome(operator, node);
        List<String> others = layout.without(List.of(node));
        change(operator, "remove-node?name=" + node, others, now -> !now.contains(node));
        boolean isWiped = random.nextBoolean();
        Runnable whileDown =
                () -> cluster.infrastructure().disks().filter(_ -> isWiped).ifPresent(disks -> disks.wipe(node));
        BackgroundTask.until(TIMEOUT, () -> cluster.restart(node, whileDown), () -> node + " runs");
        String region = layout.regionOf(node);
        change(
                operator,
                "add-node?voter&name=%s&region=%s&peer=%s".formatted(node, region, addresses.get(node)),
                others,
                now -> now.contains(node) == region.equals(layout.home()));
    }

    /** A group's last voter in its home region cannot be removed. */
    private void keepAnotherAtHome(Operator operator, String node) {
        if (layout.voters().stream().noneMatch(other -> !other.equals(node) && voters.contains(other))) {
            setVoters(operator, layout.voters());
        }
    }

    private void switchOver(Operator operator, String region) {
        String request = "switch-over?group=" + layout.group() + "&to=" + region;
        List<String> nodes = layout.nodesOf(region);
        List<String> now = execute(operator, request, layout.nodes(), voters, nodes::containsAll);
        int count = Math.min(nodes.size(), Math.max(DEFAULT_VOTERS, voters.size()));
        if (now.size() < count) {
            // A node was down. The cluster would give it its vote at some point during a later change.
            awaitOneOf(Votes.supersets(now, nodes));
            setVoters(operator, nodes.subList(0, count));
        } else {
            awaitOneOf(List.of(now));
        }
    }

    private void setVoters(Operator operator, List<String> wanted) {
        Predicate<List<String>> isWanted = now -> Set.copyOf(now).equals(Set.copyOf(wanted));
        awaitOneOf(List.of(execute(operator, operator.setVoters(wanted), layout.nodes(), wanted, isWanted)));
    }

    /** Two operators request different voters at two nodes concurrently. Either may supersede the other. */
    private void concurrentChanges(Operator operator) {
        List<List<String>> done = new CopyOnWriteArrayList<>();
        List<BackgroundTask> both = new ArrayList<>();
        List<String> nodes = shuffled(layout.nodes());
        for (List<String> asked : List.of(nodes, nodes.reversed())) {
            List<String> wanted = anyVoters();
            String request = operator.setVoters(wanted) + (random.nextBoolean() ? "&supersede" : "");
            both.add(BackgroundTask.start("one of two operators", () -> {
                if (operator.execute(request, asked).isDone()) {
                    done.add(wanted);
                }
            }));
        }
        both.forEach(BackgroundTask::await);
        awaitOneOf(done);
    }

    /** Asks an isolated leader to remove all other nodes and to be the only voter. No request may take effect. */
    private void askIsolatedLeader(Operator operator) {
        String leader = roles().query().leader().orElse(voters.getFirst());
        List<String> others = layout.without(List.of(leader));
        List<String> requests = new ArrayList<>(
                others.stream().map(other -> "remove-node?name=" + other).toList());
        requests.addFirst(operator.setVoters(List.of(leader)));
        // It cannot even confirm that the voters it knows are still current.
        requests.addFirst(operator.setVoters(voters));
        Network network = cluster.infrastructure().network();
        List<Route> routes = Route.between(List.of(leader), others);
        network.cut(routes);
        List<BackgroundTask> asked = requests.stream()
                .map(request -> BackgroundTask.start("request to " + leader, () -> {
                    Operator.Response response = operator.sendUntilAdmitted(leader, request + "&supersede");
                    if (response.isDone() || response.isFailure()) {
                        throw new RecoveryException(
                                leader + " is isolated, but answered " + request + ": " + response.message());
                    }
                }))
                .toList();
        try {
            asked.forEach(BackgroundTask::await);
        } finally {
            network.restore(routes);
        }
        awaitOneOf(List.of(voters));
    }

    private void change(Operator operator, String request, List<String> nodes, Predicate<List<String>> isExpected) {
        awaitOneOf(List.of(execute(operator, request, nodes, voters, isExpected)));
    }

    /**
     * Returns the voters that an operation reports.
     *
     * @param ifUnchanged the voters if it had nothing to do, and so returns no table
     */
    private List<String> execute(
            Operator operator,
            String request,
            List<String> nodes,
            List<String> ifUnchanged,
            Predicate<List<String>> isExpected) {
        Operator.Response response = operator.execute(request, shuffled(nodes));
        List<String> now = response.rows().isEmpty() ? ifUnchanged : response.voters(layout.group());
        if (!response.isDone() || !isExpected.test(now)) {
            throw new RecoveryException(
                    "%s finished with '%s', but the voters are %s".formatted(request, response.message(), now));
        }
        return now;
    }

    /** Waits until the replicas' roles match one of these voter lists. */
    private void awaitOneOf(List<List<String>> possible) {
        Map<String, String> roles = new TreeMap<>();
        BackgroundTask.until(
                TIMEOUT,
                () -> {
                    roles.clear();
                    layout.nodes()
                            .forEach(node -> Roles.view(cluster, node).ifPresent(view -> roles.put(node, view.role())));
                    Optional<List<String>> matching = Votes.matching(possible, roles);
                    matching.ifPresent(found -> voters = found);
                    return matching.isPresent();
                },
                () -> "the voters are one of " + possible + "; the replicas report " + roles);
    }

    private String leaderOrAny() {
        String any = shuffled(layout.nodes()).getFirst();
        return random.nextBoolean() ? roles().query().leader().orElse(any) : any;
    }

    /** One node at home, and any number of others of any region. */
    private List<String> anyVoters() {
        List<String> chosen = new ArrayList<>(shuffled(layout.voters()).subList(0, 1));
        List<String> others = shuffled(layout.without(chosen));
        chosen.addAll(others.subList(0, random.nextInt(others.size() + 1)));
        return chosen;
    }

    private <T> List<T> shuffled(List<T> some) {
        List<T> copy = new ArrayList<>(some);
        Collections.shuffle(copy, random);
        return copy;
    }
}
