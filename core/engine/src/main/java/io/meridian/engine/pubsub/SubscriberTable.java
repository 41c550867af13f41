// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.pubsub;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.IntToLongFunction;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * How many clients subscribe to each topic, by database and node. Nodes report their counts through the log, so PUBLISH
 * has the same reply on every replica, in scripts too (ADR 0070).
 *
 * <p>Changed under the group's exclusive lock, read under its shared lock.
 */
public final class SubscriberTable {
    /** Pass as the node to exclude, in order to exclude none. */
    public static final String ALL_NODES = "";

    /**
     * Limit (pubsub): Patterns matched to count a {@code PUBLISH}'s receivers | {MESSAGE_WORK_MAX}, fewer for long
     * channels; {MESSAGE_WORK_MIN} once a log entry has matched {ENTRY_WORK_MAX} | Further subscriptions receive the
     * message, but are not counted
     *
     * <p>The pattern-matching limit per message, in work units: about 3 ms. Changing this or the next two constants
     * needs a feature level.
     */
    private static final long MESSAGE_WORK_MAX = 16_384;

    /** The same limit for all messages of one entry. */
    private static final long ENTRY_WORK_MAX = 1_000_000;

    /** Each message gets at least this much, so that other clients' patterns do not spoil its count. */
    private static final long MESSAGE_WORK_MIN = 256;

    private final LongConsumer memory;
    private final IntToLongFunction limitBytes;
    // The entry whose messages were matched last, and their work. It is not saved, since snapshots fall between
    // entries.
    private long entryIndex;
    private long entryWork;
    // By database, then by node name. Empty maps are removed. Concurrent, since INFO reads sizes without the lock.
    private final NavigableMap<Integer, NavigableMap<String, NodeSubscribers>> databases =
            new ConcurrentSkipListMap<>();

    /**
     * A node that has reported subscribers for a database.
     *
     * @param process a random id that changes with each restart of the node
     * @param isSuspended whether its subscribers are ignored because the leader cannot reach it
     */
    public record Reporter(int database, String node, long process, boolean isSuspended) {}

    /** A reporter's state as the leader sees it. The names of these constants are in log entries. */
    public enum Liveness {
        /** The node responds, so its subscribers count. */
        REACHABLE,
        /** The node does not respond; its counts are kept, but ignored until it returns. */
        UNREACHABLE,
        /** The process has exited, or the node has left the cluster; its counts are removed. */
        GONE
    }

    /**
     * Creates an empty table.
     *
     * @param memory receives each change in heap bytes, positive or negative
     * @param limitBytes by database, the size limit for the counts of one node
     */
    public SubscriberTable(LongConsumer memory, IntToLongFunction limitBytes) {
        this.memory = memory;
        this.limitBytes = limitBytes;
    }

    /** The heap bytes of a database's counts. */
    public long memoryBytes(int database) {
        Map<String, NodeSubscribers> nodes = databases.get(database);
        return nodes == null
                ? 0
                : nodes.values().stream()
                        .mapToLong(NodeSubscribers::memoryBytes)
                        .sum();
    }

    private void set(int database, NodeSubscribers reported, List<Topic.Count> counts) {
        long limit = limitBytes.applyAsLong(database);
        counts.forEach(count -> reported.set(count, limit));
    }

    /** Replaces all counts of a node. */
    public void replace(int database, String node, long process, List<Topic.Count> counts) {
        remove(database, node);
        if (!counts.isEmpty()) {
            NodeSubscribers reported = new NodeSubscribers(process, memory);
            put(database, node, reported);
            set(database, reported, counts);
        }
    }

    /** Updates some counts of a node; returns false and does nothing if that process has sent no full report. */
    public boolean update(int database, String node, long process, List<Topic.Count> counts) {
        NodeSubscribers reported = find(database, node, process);
        if (reported != null) {
            set(database, reported, counts);
        }
        return reported != null;
    }

    /** Applies a process's liveness; the counts of a later process on the same node are not affected. */
    public void mark(int database, String node, long process, Liveness liveness) {
        NodeSubscribers reported = find(database, node, process);
        if (reported != null && liveness == Liveness.GONE) {
            remove(database, node);
        } else if (reported != null) {
            reported.suspended(liveness == Liveness.UNREACHABLE);
        }
    }

    /** Removes all counts of a database. */
    public void clear(int database) {
        Map<String, NodeSubscribers> nodes = databases.remove(database);
        if (nodes != null) {
            nodes.values().forEach(NodeSubscribers::release);
        }
    }

    private @Nullable NodeSubscribers find(int database, String node, long process) {
        Map<String, NodeSubscribers> nodes = databases.get(database);
        NodeSubscribers reported = nodes == null ? null : nodes.get(node);
        return reported != null && reported.process() == process ? reported : null;
    }

    private void put(int database, String node, NodeSubscribers reported) {
        databases.computeIfAbsent(database, _ -> new ConcurrentSkipListMap<>()).put(node, reported);
    }

    private void remove(int database, String node) {
        databases.computeIfPresent(database, (_, nodes) -> {
            NodeSubscribers removed = nodes.remove(node);
            if (removed != null) {
                removed.release();
            }
            return nodes.isEmpty() ? null : nodes;
        });
    }

    /**
     * How many subscriptions a message reaches: those of its channel, plus matching patterns within the matching
     * limits. Needs the exclusive lock.
     *
     * @param index the index of the log entry that publishes it
     * @param work receives the cost of matching, in work units
     */
    public long receivers(int database, Topic channel, long index, LongConsumer work) {
        if (index != entryIndex) {
            entryIndex = index;
            entryWork = 0;
        }
        long workMax = entryWork + Math.clamp(ENTRY_WORK_MAX - entryWork, MESSAGE_WORK_MIN, MESSAGE_WORK_MAX);
        LongPredicate affords = cost -> {
            boolean fits = entryWork + cost <= workMax;
            if (fits) {
                entryWork += cost;
                work.accept(cost);
            }
            return fits;
        };
        long receivers = 0;
        for (NodeSubscribers node : counted(database, ALL_NODES)) {
            receivers += node.subscribers(channel);
            if (channel.kind() == Topic.Kind.CHANNEL) {
                receivers += node.matching(channel.name(), affords);
            }
        }
        return receivers;
    }

    /** The number of subscribers to exactly this topic, on all nodes except the given one. */
    public long subscribers(int database, Topic topic, String exceptNode) {
        long subscribers = 0;
        for (NodeSubscribers node : counted(database, exceptNode)) {
            subscribers += node.subscribers(topic);
        }
        return subscribers;
    }

    /**
     * The names of this kind that have a subscriber, on all nodes except the given one.
     *
     * @param work receives the number of names before they are visited
     */
    public NavigableSet<Bytes> names(int database, Topic.Kind kind, String exceptNode, LongConsumer work) {
        NavigableSet<Bytes> names = new TreeSet<>();
        for (NodeSubscribers node : counted(database, exceptNode)) {
            work.accept(node.names(kind).size());
            names.addAll(node.names(kind));
        }
        return names;
    }

    private List<NodeSubscribers> counted(int database, String exceptNode) {
        Map<String, NodeSubscribers> nodes = databases.get(database);
        if (nodes == null) {
            return List.of();
        }
        List<NodeSubscribers> counted = new ArrayList<>(nodes.size());
        nodes.forEach((name, node) -> {
            if (!node.isSuspended() && !name.equals(exceptNode)) {
                counted.add(node);
            }
        });
        return counted;
    }

    /** The nodes that have counts, across all databases. */
    public List<Reporter> reporters() {
        List<Reporter> all = new ArrayList<>();
        databases.forEach((database, nodes) -> nodes.forEach(
                (name, node) -> all.add(new Reporter(database, name, node.process(), node.isSuspended()))));
        return all;
    }

    /**
     * Encodes the counts of each database that has some, for a snapshot.
     *
     * <pre>
     * subscribers = count:varint (name:bytes node)*
     * </pre>
     */
    public void encode(BiConsumer<Integer, byte[]> each) {
        databases.forEach((database, nodes) -> {
            ByteWriter out = new ByteWriter(256);
            out.varint(nodes.size());
            nodes.forEach((name, node) -> {
                out.bytes(Bytes.of(name));
                node.writeTo(out);
            });
            each.accept(database, out.toArray());
        });
    }

    /** Loads one database's result of {@link #encode}. */
    public void readFrom(int database, ByteReader in) {
        for (int left = in.count(); left > 0; left--) {
            String name = in.bytes().toString();
            put(database, name, NodeSubscribers.readFrom(in, memory));
        }
    }
}
