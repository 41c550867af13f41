// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.route;

import io.meridian.engine.Quorums;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.RegionId;
import io.meridian.metadata.Topology;
import io.meridian.rpc.Broadcast;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds out whether a committed log entry would survive the loss of any one region. A failover continues from the
 * newest log among the replicas that respond, so the entry is safe from the loss of its voters' region once half of
 * another region's replicas have it on disk. Thread-safe.
 */
public final class FailoverSafety {
    /** How long a revocation waits for other regions, unless its request times out sooner. */
    public static final Duration WAIT_MAX = Duration.ofSeconds(5);

    /** The risk to an entry whose group has been failed over or removed. */
    public static final String OVERTAKEN = "a failover or a move may have undone the change: repeat the request";

    /** No event signals that a node is back, or has synced its log. */
    public static final long RETRY_MILLIS = 50;

    private final InternalReader reader;
    private final Layout.Fence entry;
    private final List<FailoverSafety> switches;
    private final Set<String> holders = ConcurrentHashMap.newKeySet();
    // The last question to each node, so that a silent node has only one.
    private final Map<String, CompletableFuture<Boolean>> questions = new ConcurrentHashMap<>();

    public FailoverSafety(InternalReader reader, Layout.Fence entry) {
        this(reader, entry, List.of());
    }

    private FailoverSafety(InternalReader reader, Layout.Fence entry, List<FailoverSafety> switches) {
        this.reader = reader;
        this.entry = entry;
        this.switches = switches;
    }

    /**
     * The safety of a database's entry. A group in a single region cannot be failed over, but a group that the database
     * has left can, and would serve its old copy again if it lacked the switch.
     */
    public static FailoverSafety of(InternalReader reader, Layout.Fence entry, Layout layout) {
        Topology topology = reader.topology();
        boolean isInOneRegion = topology.findGroup(GroupId.parse(entry.group())).stream()
                        .flatMap(group -> group.nodes().stream())
                        .map(node -> topology.regionOf(node.name()))
                        .distinct()
                        .count()
                == 1;
        List<FailoverSafety> switches = layout.fences().stream()
                .filter(fence -> isInOneRegion && !fence.group().equals(entry.group()))
                .map(fence -> new FailoverSafety(reader, fence))
                .toList();
        return new FailoverSafety(reader, entry, switches);
    }

    /** Why the entry may still be lost, as a message for its client; empty if it is known to be safe. */
    public Optional<String> risk() {
        Topology topology = reader.topology();
        Optional<Group> group = groupIn(topology);
        if (group.isEmpty()) {
            return Optional.of(OVERTAKEN);
        }
        return fatalLoss(topology, group.get(), holders)
                .map(region -> "the change is in effect, but not yet safe from the loss of region " + region
                        + ", because too few replicas of group " + entry.group()
                        + " in other regions have it: repeat the request to confirm it, once another region responds")
                .or(() -> undecidedSwitch().flatMap(FailoverSafety::risk));
    }

    private Optional<FailoverSafety> undecidedSwitch() {
        return switches.stream().filter(fence -> !fence.isDecided()).findFirst();
    }

    /** Whether further answers cannot change the {@link #risk}. */
    public boolean isDecided() {
        return risk().map(OVERTAKEN::equals).orElse(true);
    }

    private Optional<Group> groupIn(Topology topology) {
        return topology.findGroup(GroupId.parse(entry.group()))
                .filter(now -> now.lineage().getEpoch().getNumber() == entry.epoch());
    }

    /**
     * Asks the replicas that have not confirmed the entry. Completes, on any thread, once it is safe, or one must
     * be asked again, or all have confirmed it. A silent node may delay that beyond the timeout.
     */
    public CompletableFuture<?> ask(Duration timeout) {
        FailoverSafety next = undecidedSwitch().orElse(this);
        List<String> asked = next.unconfirmed();
        // Checked after that, because an earlier question may be answered at any time.
        return next.isDecided()
                ? CompletableFuture.completedFuture(true)
                : Broadcast.send(asked, node -> next.question(node, timeout)).until(has -> !has || next.isDecided());
    }

    /** Asks until the risk is decided, or the time is up. It blocks. */
    public void await(long timeoutNanos) throws InterruptedException {
        long deadlineNanos = reader.nanos() + timeoutNanos;
        for (boolean isRetry = false; !isDecided() && deadlineNanos - reader.nanos() > 0; isRetry = true) {
            if (isRetry) {
                reader.pause(RETRY_MILLIS);
            }
            long leftNanos = Math.max(0, deadlineNanos - reader.nanos());
            CountDownLatch ended = new CountDownLatch(1);
            var _ = ask(Duration.ofNanos(leftNanos)).thenRun(ended::countDown);
            var _ = ended.await(leftNanos, TimeUnit.NANOSECONDS);
        }
    }

    /** Like {@link #ask}, but waits for all of them even if the entry is safe. */
    public CompletableFuture<?> askAll(Duration timeout) {
        return Broadcast.send(unconfirmed(), node -> question(node, timeout)).until(_ -> false);
    }

    private List<String> unconfirmed() {
        return groupIn(reader.topology()).stream()
                .flatMap(group -> group.nodes().stream())
                .map(NodeId::name)
                .filter(node -> !holders.contains(node))
                .toList();
    }

    private CompletableFuture<Boolean> question(String node, Duration timeout) {
        CompletableFuture<Boolean> open = questions.get(node);
        if (open != null && !open.isDone()) {
            return open;
        }
        CompletableFuture<Boolean> answer = reader.hasOnDisk(node, entry, timeout)
                .thenApply(has -> {
                    if (has) {
                        holders.add(node);
                    }
                    return has;
                });
        questions.put(node, answer);
        return answer;
    }

    /**
     * The region whose loss a committed entry may not survive, if only these nodes have it. Empty for a group in a
     * single region, which cannot be failed over.
     */
    private static Optional<RegionId> fatalLoss(Topology topology, Group group, Set<String> holders) {
        Map<RegionId, List<NodeId>> replicas = group.nodes().stream()
                .collect(Collectors.groupingBy(
                        node -> topology.regionOf(node.name()).orElseThrow(), TreeMap::new, Collectors.toList()));
        if (replicas.size() == 1) {
            return Optional.empty();
        }
        Set<RegionId> covered = new HashSet<>();
        replicas.forEach((region, nodes) -> {
            if (nodes.stream().filter(node -> holders.contains(node.name())).count() >= Quorums.half(nodes.size())) {
                covered.add(region);
            }
        });
        // During a change, the log may still name the voters of another region.
        Predicate<RegionId> needsFailover = region -> topology.isChanging()
                || replicas.getOrDefault(region, List.of()).stream()
                                .filter(group::isVoter)
                                .count()
                        >= Quorums.half(group.voters().size());
        return replicas.keySet().stream()
                .filter(needsFailover)
                .filter(lost -> covered.stream().allMatch(lost::equals))
                .findFirst();
    }
}
