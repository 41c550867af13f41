// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.peer;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.entry.GroupView;
import io.meridian.proto.NodeRequest;
import io.meridian.proto.ProcessRequest;
import io.meridian.router.common.Environment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node is cut off: it hears no leader of some group, while the rest of its region may.
 *
 * <p>Silence alone is not enough, because a region that has lost the WAN must keep its clients. So a node that hears no
 * leader asks the others of its region. It is cut off if one of them hears that leader, or if it reaches no majority of
 * the region. While it hears all leaders every second, it sends nothing. Thread-safe.
 */
public final class CutOffDetector {
    private static final Logger LOG = LoggerFactory.getLogger(CutOffDetector.class);

    /** After this much silence, a node starts to ask. */
    private static final long SUSPECT_MILLIS = 1_000;

    /** A node reports a leader as heard within this time. */
    private static final long HEARD_MILLIS = 2_000;

    /** Limit (clients): Time without a leader until a node may be cut off | {SILENT_MILLIS} | It closes connections */
    private static final long SILENT_MILLIS = 3_000;

    /** A group that is new to this process gets this much longer for its first contact. */
    private static final long FIRST_CONTACT_MILLIS = 10_000;

    private static final long ANSWER_MILLIS = 1_000;

    /** One poll proves nothing: this node may have been paused, or be about to hear of an election. */
    private static final long CONFIRM_MILLIS = 1_000;

    /**
     * The same if this node is probably just late: after the whole region has heard no leader, or if the leader answers
     * the poll, as that of a new group does.
     */
    private static final long RECONNECT_MILLIS = 8_000;

    /** The first pause between disconnections, in which HAProxy notices. It triples, for slower balancers. */
    private static final long DISCONNECT_PAUSE_MILLIS = 1_500;

    private static final long DISCONNECT_PAUSE_MILLIS_MAX = 30_000;

    private final String self;
    private final Supplier<List<GroupView>> views;
    private final Supplier<List<String>> peers;
    private final Environment environment;
    private final List<Runnable> disconnectors = new CopyOnWriteArrayList<>();

    // When each peer last said that it is cut off.
    private final Map<String, Long> peersCutOffNanos = new ConcurrentHashMap<>();

    // When each group's leader was last heard.
    private final Map<String, Long> heardNanos = new HashMap<>();
    private boolean isPolling;
    private boolean wasRegionSilent;
    // When the first of the latest unfavourable polls ended; null if the last poll was favourable.
    private @Nullable Long suspectedNanos;
    private long disconnectNanos;
    private long disconnectPauseMillis;
    private volatile Optional<String> reason = Optional.empty();

    /** Finds out whether another node answers at all. */
    @FunctionalInterface
    public interface Pings {
        CompletableFuture<Boolean> ping(String node, long timeoutMillis);
    }

    /** @param peers the other nodes of this region */
    public CutOffDetector(
            String self, Supplier<List<GroupView>> views, Supplier<List<String>> peers, Environment environment) {
        this.self = self;
        this.views = views;
        this.peers = peers;
        this.environment = environment;
    }

    /**
     * Adds an action that closes the connections of some clients, on any thread. It runs when the node becomes cut off,
     * and then repeatedly: clients reconnect at once, and a balancer sends them back until its probes have failed.
     */
    public void disconnectWith(Runnable disconnector) {
        disconnectors.add(disconnector);
    }

    /** Why this node is cut off, as a phrase that follows "this node"; empty if it is not. */
    public Optional<String> reason() {
        return reason;
    }

    /** Whether another node of this region has just said that it is cut off. */
    public boolean isCutOff(String node) {
        Long said = peersCutOffNanos.get(node);
        return said != null && environment.clock().nanos() - said < TimeUnit.MILLISECONDS.toNanos(HEARD_MILLIS);
    }

    /** Answers another node's poll with each group whose leader this node hears, and that leader. */
    public Reply answer(ProcessRequest poll) {
        if (peers.get().contains(poll.getCutOffNode())) {
            peersCutOffNanos.put(poll.getCutOffNode(), environment.clock().nanos());
        }
        return new Reply.Array(views.get().stream()
                .filter(view -> view.leaderSilenceMillis() <= HEARD_MILLIS)
                .<Reply>flatMap(view -> view.leader().stream()
                        .map(leader -> new Reply.Array(List.of(Reply.Bulk.of(view.group()), Reply.Bulk.of(leader)))))
                .toList());
    }

    /**
     * Call several times a second.
     *
     * @param calls must not share a connection with forwarded requests, which may be large
     */
    public void tick(NodeCalls calls, Pings pings) {
        List<String> others = peers.get();
        if (!startPoll()) {
            return;
        }
        NodeRequest poll = NodeRequest.newBuilder()
                .setProcess(ProcessRequest.newBuilder()
                        .setWantsHeardGroups(true)
                        .setCutOffNode(reason.isPresent() ? self : ""))
                .build();
        List<CompletableFuture<Optional<Reply>>> answers =
                others.stream().map(node -> ask(node, poll, calls, pings)).toList();
        var _ = CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenRun(() -> {
                    Map<String, Reply> byNode = new TreeMap<>();
                    for (int i = 0; i < others.size(); i++) {
                        String node = others.get(i);
                        answers.get(i).join().ifPresent(answer -> byNode.put(node, answer));
                    }
                    if (endPoll(byNode, others.size() + 1)) {
                        disconnectors.forEach(Runnable::run);
                    }
                });
    }

    /** Empty if the node is out of reach. The poll's connection may still be opening, so a ping also counts. */
    private CompletableFuture<Optional<Reply>> ask(String node, NodeRequest poll, NodeCalls calls, Pings pings) {
        CompletableFuture<Boolean> isPinged = environment
                .orTimeout(pings.ping(node, ANSWER_MILLIS), ANSWER_MILLIS)
                .exceptionally(_ -> false);
        return environment
                .orTimeout(
                        CompletableFuture.completedFuture(node).thenCompose(to -> calls.call(to, poll)), ANSWER_MILLIS)
                .handle((reply, _) -> Optional.ofNullable(reply))
                .thenCombine(isPinged, (reply, is) -> is && reply.isEmpty() ? Optional.of(Reply.EMPTY_ARRAY) : reply);
    }

    private synchronized boolean startPoll() {
        if (silentFor(SUSPECT_MILLIS).isEmpty()) {
            suspectedNanos = null;
            wasRegionSilent = false;
            reason = Optional.empty();
            return false;
        }
        boolean starts = !isPolling;
        isPolling = true;
        return starts;
    }

    /** Returns whether clients must be disconnected now. */
    private synchronized boolean endPoll(Map<String, Reply> answers, int regionSize) {
        isPolling = false;
        List<String> silent = silentFor(SILENT_MILLIS);
        Optional<String> heardElsewhere = silent.stream()
                .filter(group -> leadersOf(group, answers).findAny().isPresent())
                .findFirst();
        int reached = answers.size() + 1;
        if (heardElsewhere.isEmpty() && 2 * reached > regionSize) {
            wasRegionSilent = !silent.isEmpty();
            suspectedNanos = null;
            reason = Optional.empty();
            return false;
        }
        long now = environment.clock().nanos();
        if (suspectedNanos == null) {
            suspectedNanos = now;
        }
        boolean hasLeaderOutOfReach = silent.stream()
                .flatMap(group -> leadersOf(group, answers))
                .anyMatch(leader -> !leader.equals(self) && !answers.containsKey(leader));
        boolean isUrgent = 2 * reached <= regionSize || (hasLeaderOutOfReach && !wasRegionSilent);
        boolean wasCutOff = reason.isPresent();
        if (silent.isEmpty()) {
            reason = Optional.empty();
        } else if (now - suspectedNanos
                >= TimeUnit.MILLISECONDS.toNanos(isUrgent ? CONFIRM_MILLIS : RECONNECT_MILLIS)) {
            reason = Optional.of(heardElsewhere
                    .map(group -> "does not hear the leader of group " + group + ", unlike other nodes of its region")
                    .orElse("hears no leader of group " + silent.getFirst() + ", and reaches only " + reached
                            + " of its region's " + regionSize + " nodes, counting itself"));
        }
        if (reason.isEmpty() || (wasCutOff && now - disconnectNanos < 0)) {
            return false;
        }
        if (!wasCutOff) {
            LOG.warn("this node is cut off, and disconnects its clients: it {}", reason.get());
        }
        disconnectPauseMillis =
                wasCutOff ? Math.min(3 * disconnectPauseMillis, DISCONNECT_PAUSE_MILLIS_MAX) : DISCONNECT_PAUSE_MILLIS;
        disconnectNanos = now + TimeUnit.MILLISECONDS.toNanos(disconnectPauseMillis);
        return true;
    }

    /** The leaders of a group that the other nodes hear. */
    private static Stream<String> leadersOf(String group, Map<String, Reply> answers) {
        return answers.values().stream()
                .flatMap(answer -> answer instanceof Reply.Array(List<Reply> heard) ? heard.stream() : Stream.empty())
                .flatMap(heard -> heard instanceof Reply.Array(List<Reply> pair)
                                && pair.getFirst().equals(Reply.Bulk.of(group))
                                && pair.getLast() instanceof Reply.Bulk(Bytes leader)
                        ? Stream.of(leader.toString())
                        : Stream.empty());
    }

    private List<String> silentFor(long millis) {
        long now = environment.clock().nanos();
        List<GroupView> all = views.get();
        heardNanos.keySet().retainAll(all.stream().map(GroupView::group).collect(Collectors.toSet()));
        List<String> silent = new ArrayList<>();
        for (GroupView view : all) {
            // A feed without an upstream does not know its silence.
            long silenceMillis = view.leaderSilenceMillis();
            if (silenceMillis != Long.MAX_VALUE) {
                heardNanos.put(view.group(), now - TimeUnit.MILLISECONDS.toNanos(silenceMillis));
            }
            long heard = heardNanos.computeIfAbsent(
                    view.group(), _ -> now + TimeUnit.MILLISECONDS.toNanos(FIRST_CONTACT_MILLIS));
            if (now - heard >= TimeUnit.MILLISECONDS.toNanos(millis)) {
                silent.add(view.group());
            }
        }
        return silent;
    }
}
