// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.common;

import io.meridian.control.common.ControlException.Kind;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.metadata.Database;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.Topology;
import io.meridian.proto.Epoch;
import io.meridian.router.Router;
import io.meridian.router.route.FailoverSafety;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.InternalProposer;
import io.meridian.router.route.InternalReader;
import io.meridian.time.NodeClock;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends internal commands to groups, from any node. Thread-safe; its methods block, and throw
 * {@link ControlException}.
 */
public final class GroupCalls {
    /** Enough for an intercontinental round trip and a leader's check with its voters. */
    static final long READ_MILLIS = 2_000;

    /** No event signals the end of an election, or that a group's feature level has risen. */
    public static final long RETRY_MILLIS = 50;

    /** How long a new group may take to get a route here and to reach its feature level. */
    private static final long LEVEL_MILLIS = 3_000;

    /** Each idle proposer keeps a reply in the groups that it has written to, so they are reused. */
    private static final int IDLE_PROPOSERS_MAX = 64;

    private final NodeClock clock;
    private final Router router;
    private final InternalReader reader;
    private final Deque<InternalProposer> idle = new ConcurrentLinkedDeque<>();

    private volatile @Nullable GroupId metadataId;

    public GroupCalls(Router router) {
        this.clock = router.clock();
        this.router = router;
        this.reader = router.newProposer().newReader();
    }

    /** The node's clock. */
    public NodeClock clock() {
        return clock;
    }

    public Topology topology() {
        return reader.topology();
    }

    /** The current day by the cluster's agreed wall clock, counted from 1970-01-01 in UTC. */
    public long today() {
        return TimeUnit.MICROSECONDS.toDays(router.host().epochMicros());
    }

    /** A database's current quotas for topics. */
    public TopicLimits topicLimitsOf(int database) {
        return router.quotas().topicPolicyOf(database).limits();
    }

    /** The name of the metadata group. */
    public String metadataGroup() {
        return topology().metadataGroup().id().toString();
    }

    /** The metadata group's epoch; cheap enough for every login. */
    public Epoch metadataEpoch() {
        GroupId id = metadataId;
        if (id == null) {
            id = topology().metadataGroup().id();
            metadataId = id;
        }
        return topology()
                .findGroup(id)
                .orElseGet(topology()::metadataGroup)
                .lineage()
                .getEpoch();
    }

    /** Whether this node has been cut off from the metadata group for longer than it may trust old credentials. */
    public boolean isMetadataTooStale() {
        return router.credentials().users().stalenessLimit().isExceededByMetadata();
    }

    public boolean exists(String group) {
        return topology().findGroup(GroupId.parse(group)).isPresent();
    }

    public Optional<GroupRoute> route(String group) {
        return reader.route(group);
    }

    public List<GroupView> views() {
        return router.views();
    }

    /** The newest layout of a database that this node knows, also while the database is not being served. */
    public Layout layoutOf(Database database) {
        return router.layouts().newestKnown(database, topology());
    }

    /** The time, by {@link System#nanoTime}, at which a request that starts now times out. */
    public long deadlineNanos() {
        return clock.nanos() + TimeUnit.MILLISECONDS.toNanos(router.requestTimeoutMillis());
    }

    /** Throws unless a group has the feature level for managed databases, or reaches it in a moment. */
    public void requireLevel(String group) {
        long deadlineNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(LEVEL_MILLIS);
        while (!hasLevel(group)) {
            if (clock.nanos() - deadlineNanos >= 0) {
                throw belowLevel(group);
            }
            pause(RETRY_MILLIS, clock);
        }
    }

    /** Whether this node knows a group to have the feature level for managed databases. */
    public boolean hasLevel(String group) {
        return route(group).map(GroupRoute::view).filter(GroupCalls::hasLevel).isPresent();
    }

    public static boolean hasLevel(GroupView view) {
        return view.featureLevel() >= FeatureLevels.LEVEL_3;
    }

    /** Whether all nodes understand the consistency level {@code region}. Does not block. */
    public boolean supportsRegionLevel() {
        return route(metadataGroup())
                .filter(route -> route.view().featureLevel() >= FeatureLevels.LEVEL_5)
                .isPresent();
    }

    private ControlException belowLevel(String group) {
        GroupView view = route(group).map(GroupRoute::view).orElse(null);
        if (view == null || !view.hasState()) {
            return Kind.UNAVAILABLE.error("this node has not caught up with group " + group + " yet");
        }
        List<String> awaited = view instanceof Replica own ? own.nodesBelowLevel(FeatureLevels.LEVEL_3) : List.of();
        return Kind.NEEDS_UPGRADE.error("managed databases need feature level " + FeatureLevels.LEVEL_3
                + ", and group " + group + " is at level " + view.featureLevel() + ": run version "
                + FeatureLevels.KNOWN.versionOf(FeatureLevels.LEVEL_3) + " or later on all nodes"
                + (awaited.isEmpty() ? "" : "; it is waiting for " + String.join(", ", awaited)));
    }

    /** Has a group apply an internal write, within the request timeout. The reply may be an error. */
    public InternalProposer.Result write(String group, int database, Args line) {
        InternalProposer proposer = Objects.requireNonNullElseGet(idle.poll(), router::newProposer);
        try {
            return proposer.run(group, database, line);
        } catch (InternalProposer.NotAppliedException refused) {
            throw Kind.UNAVAILABLE.error(String.valueOf(refused.getMessage()));
        } catch (TimeoutException unanswered) {
            throw Kind.UNKNOWN.error(unanswered.getMessage() + "; the change may have been applied");
        } catch (InterruptedException _) {
            throw ControlException.interrupted(Kind.UNKNOWN);
        } finally {
            if (idle.size() < IDLE_PROPOSERS_MAX) {
                idle.push(proposer);
            }
        }
    }

    public NodeBudget budget() {
        return router.budget();
    }

    /** Runs a query on a group's latest committed state, trying for a few seconds. The reply may be an error. */
    public InternalProposer.Result read(String group, int database, Args line) {
        long deadlineNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(READ_MILLIS);
        while (true) {
            try {
                return readOnce(group, database, line, true);
            } catch (ControlException failed) {
                if (clock.nanos() - deadlineNanos >= 0) {
                    throw failed;
                }
                pause(RETRY_MILLIS, clock);
            }
        }
    }

    /**
     * Runs a query once.
     *
     * @param isNewest whether it must see the latest committed state
     */
    public InternalProposer.Result readOnce(String group, int database, Args line, boolean isNewest) {
        try {
            return isNewest
                    ? reader.readNewest(group, database, line, READ_MILLIS)
                    : reader.readNearest(group, database, line, READ_MILLIS);
        } catch (TimeoutException unanswered) {
            throw Kind.UNAVAILABLE.error(String.valueOf(unanswered.getMessage()));
        } catch (InterruptedException _) {
            throw ControlException.interrupted(Kind.UNAVAILABLE);
        }
    }

    /** Waits until all reachable nodes have the entries that have changed a database. */
    public void awaitEverywhere(List<Layout.Fence> entries, int database) {
        CountDownLatch ended = new CountDownLatch(entries.size());
        for (Layout.Fence entry : entries) {
            var _ = reader.catchUp().everywhere(entry, database).thenRun(ended::countDown);
        }
        try {
            ended.await();
        } catch (InterruptedException _) {
            throw ControlException.interrupted(Kind.UNAVAILABLE);
        }
    }

    public FailoverSafety safetyOf(Layout.Fence entry) {
        return new FailoverSafety(reader, entry);
    }

    /** The content of a bulk reply; throws for an error. */
    public static Bytes bulkOf(InternalProposer.Result result) {
        if (result.reply() instanceof Reply.Bulk(Bytes content)) {
            return content;
        }
        throw errorOf(result);
    }

    public static ControlException errorOf(InternalProposer.Result result) {
        String answered = "group " + result.entry().group() + " answered: ";
        if (!(result.reply() instanceof Reply.Failure failure)) {
            return Kind.UNKNOWN.error(answered + result.reply());
        }
        return (failure.kind().mayBeApplied() ? Kind.UNKNOWN : Kind.UNAVAILABLE).error(answered + failure.line());
    }

    /** Sleeps before a retry of something that has had no effect. */
    public static void pause(long millis, NodeClock clock) {
        pause(millis, Kind.UNAVAILABLE, clock);
    }

    /** Sleeps, and throws an error of this kind if the node stops meanwhile. */
    public static void pause(long millis, Kind ifInterrupted, NodeClock clock) {
        try {
            clock.sleep(millis);
        } catch (InterruptedException _) {
            throw ControlException.interrupted(ifInterrupted);
        }
    }
}
