// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.operation;

import io.meridian.control.operation.Outcome.State;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.proto.GroupOperationRequest;
import io.meridian.proto.NodeRequest;
import io.meridian.router.Router;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Extends operations on local replicas to all groups: for a group that this node lacks, a node that has it does the
 * work, and the results are merged. Below feature level 3 the outcome only names those nodes. Thread-safe.
 */
public final class GroupOperationRouter {
    private static final String GROUP = "group";
    private static final long CALL_MILLIS = 15_000;
    private static final long POLL_MILLIS = 100;

    /** From the best to the worst; a merged outcome has the worst state of its parts. */
    private static final List<State> SEVERITIES = List.of(State.DONE, State.INCOMPLETE, State.FAILED);

    private final NodeId self;
    private final Supplier<Topology> topology;
    private final Router router;
    private final Map<String, Operation> local = new ConcurrentHashMap<>();

    /** One poll of a running operation. */
    private interface Poll {
        Outcome next() throws InterruptedException, ExecutionException;
    }

    /** Starts to answer other nodes' requests. */
    public GroupOperationRouter(NodeId self, Supplier<Topology> topology, Router router) {
        this.self = self;
        this.topology = topology;
        this.router = router;
        router.nodeRequests().onGroupOperation(this::answer);
    }

    /**
     * Returns an operation for all groups.
     *
     * @param name the same on all nodes
     * @param operation takes the parameters {@code run} and {@code group}, and does its work in the background
     */
    public Operation forAllGroups(String name, Operation operation) {
        local.put(name, operation);
        Operation own = new LocalReplicasOperation(operation, self, topology);
        BackgroundRuns runs = new BackgroundRuns("a run of '" + name + "'");
        return request -> {
            Topology now = topology.get();
            Optional<GroupId> only = request.optional(GROUP).map(GroupId::parse);
            Map<Boolean, List<Group>> byIsLocal = now.groups().stream()
                    .filter(group -> only.map(group.id()::equals).orElse(true))
                    .collect(Collectors.partitioningBy(group -> group.isOn(self)));
            List<Group> others = byIsLocal.getOrDefault(false, List.of());
            boolean hasOwn = !byIsLocal.getOrDefault(true, List.of()).isEmpty();
            if (others.isEmpty() || !mayAskOthers(now)) {
                return own.execute(request);
            }
            if (request.isDryRun()) {
                Stream<Outcome> planned = others.stream()
                        .map(group -> Outcome.done(
                                "node " + nodesOf(group).getFirst() + " would do that for group " + group.id()));
                return merge(Stream.concat(hasOwn ? Stream.of(operation.execute(request)) : Stream.empty(), planned)
                        .toList());
            }
            String run = request.required(Operation.Request.RUN);
            Optional<Poll> first = hasOwn ? Optional.of(() -> operation.execute(request)) : Optional.empty();
            return runs.poll(run, () -> start(name, run, first, others));
        };
    }

    private boolean mayAskOthers(Topology now) {
        String metadata = now.metadataGroup().id().toString();
        return router.views().stream()
                .anyMatch(view -> view.group().equals(metadata) && view.featureLevel() >= FeatureLevels.LEVEL_3);
    }

    /** The other nodes that have a replica, the leader first. */
    private List<String> nodesOf(Group group) {
        String leader = router.leaderOf(group.id().toString()).orElse("");
        return group.nodes().stream()
                .map(NodeId::name)
                .sorted(Comparator.comparing(node -> !node.equals(leader)))
                .toList();
    }

    private BackgroundRuns.Run start(String name, String run, Optional<Poll> own, List<Group> others) {
        AtomicReference<Outcome> latest = new AtomicReference<>(Outcome.inProgress("starting"));
        Thread.ofVirtual().name(name).start(() -> {
            List<Outcome> parts = new ArrayList<>();
            try {
                if (own.isPresent()) {
                    parts.add(await(own.get(), latest::set));
                }
                for (Group group : others) {
                    runElsewhere(name, run, group, latest::set).ifPresent(parts::add);
                }
            } catch (InterruptedException | ExecutionException | RuntimeException failed) {
                parts.add(new Outcome(State.INCOMPLETE, "'" + name + "' failed: " + failed));
            }
            latest.set(merge(parts));
        });
        return () -> Objects.requireNonNull(latest.get());
    }

    private Outcome await(Poll poll, Consumer<Outcome> progress) throws InterruptedException, ExecutionException {
        Outcome outcome = poll.next();
        while (outcome.state() == State.UNDER_WAY) {
            progress.accept(outcome);
            router.clock().sleep(POLL_MILLIS); // operations report their end only when they are polled
            outcome = poll.next();
        }
        return outcome;
    }

    /** Tries the group's nodes in turn. Empty if the group has been removed meanwhile. */
    private Optional<Outcome> runElsewhere(String name, String run, Group group, Consumer<Outcome> progress)
            throws InterruptedException {
        GroupOperationRequest.Builder wanted = GroupOperationRequest.newBuilder()
                .setName(name)
                .setRun(String.join(" ", run, self.name(), group.id().toString()))
                .setGroup(group.id().toString());
        NodeRequest request = NodeRequest.newBuilder().setGroupOperation(wanted).build();
        List<String> problems = new ArrayList<>();
        for (String node : nodesOf(group)) {
            try {
                Outcome outcome = await(() -> ask(node, request), progress);
                if (outcome.state() != State.REFUSED) {
                    return Optional.of(outcome);
                }
                problems.add(node + ": " + outcome.message());
            } catch (ExecutionException _) {
                problems.add(node + " does not respond");
            }
        }
        return topology.get()
                .findGroup(group.id())
                .map(_ -> new Outcome(
                        State.INCOMPLETE, "group " + group.id() + " was skipped: " + String.join("; ", problems)));
    }

    private Outcome ask(String node, NodeRequest request) throws InterruptedException, ExecutionException {
        return OutcomeCodec.decode(
                        router.nodeRequests().ask(node, request, CALL_MILLIS).get())
                .orElse(Outcome.refused("it is starting"));
    }

    private Reply answer(GroupOperationRequest request) {
        Operation operation = local.get(request.getName());
        if (operation == null) {
            return Reply.NIL;
        }
        // Without this check, an operation might report success for no replica at all.
        if (!router.hasReplica(request.getGroup())) {
            return OutcomeCodec.encode(Outcome.refused("it has no replica"));
        }
        return OutcomeCodec.encode(operation.execute(new Operation.Request(
                Map.of(Operation.Request.RUN, List.of(request.getRun()), GROUP, List.of(request.getGroup())))));
    }

    private static Outcome merge(List<Outcome> parts) {
        State state = parts.stream()
                .map(part -> part.state() == State.REFUSED ? State.INCOMPLETE : part.state())
                .max(Comparator.comparingInt(SEVERITIES::indexOf))
                .orElse(State.DONE);
        String message = parts.stream().flatMap(part -> part.message().lines()).collect(Collectors.joining("\n"));
        return new Outcome(
                state,
                message,
                parts.stream().flatMap(part -> part.table().stream()).reduce(Table::followedBy),
                0,
                0);
    }
}
