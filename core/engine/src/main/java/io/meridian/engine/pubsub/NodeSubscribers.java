// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.pubsub;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Glob;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The subscriber counts that one node has reported for one database. */
final class NodeSubscribers {
    /**
     * Limit (pubsub): Replicated subscriber counts, per database and node | {BYTES_MAX} and {PATTERNS_MAX} patterns |
     * Further subscriptions receive messages, but other nodes and scripts do not count them
     *
     * <p>Changing it needs a feature level.
     */
    static final long BYTES_MAX = 4L << 20;

    /**
     * Further patterns are not recorded, because every PUBLISH is matched against all. Changing it needs a feature
     * level.
     */
    static final int PATTERNS_MAX = 4096;

    /** The approximate overhead of a topic, excluding its name and compiled pattern. */
    private static final int TOPIC_BYTES = 104;

    private static final List<Topic.Kind> KINDS = List.of(Topic.Kind.values());

    private final long process;
    private final LongConsumer memory;
    // Indexed by the ordinal of the kind.
    private final List<NavigableMap<Bytes, Counted>> topics = new ArrayList<>();
    private long bytes;
    private boolean isSuspended;

    /** @param glob null unless the topic is a pattern */
    private record Counted(int subscribers, @Nullable Glob glob) {}

    /** @param memory receives each change in heap bytes, positive or negative */
    NodeSubscribers(long process, LongConsumer memory) {
        this.process = process;
        this.memory = memory;
        KINDS.forEach(_ -> topics.add(new TreeMap<>()));
    }

    long process() {
        return process;
    }

    boolean isSuspended() {
        return isSuspended;
    }

    void suspended(boolean value) {
        isSuspended = value;
    }

    long memoryBytes() {
        return bytes;
    }

    /** Sets the count of a topic; 0 removes the topic. A new topic is recorded only within the given size limit. */
    void set(Topic.Count count, long limitBytes) {
        NavigableMap<Bytes, Counted> ofKind = of(count.topic().kind());
        Bytes name = count.topic().name();
        Counted before = ofKind.get(name);
        if (before == null) {
            if (count.subscribers() > 0) {
                add(count, Math.min(limitBytes, BYTES_MAX));
            }
        } else if (count.subscribers() > 0) {
            ofKind.put(name, new Counted(count.subscribers(), before.glob()));
        } else {
            ofKind.remove(name);
            account(-bytesOf(name, before.glob()));
        }
    }

    private void add(Topic.Count count, long limitBytes) {
        Topic topic = count.topic();
        boolean isPattern = topic.kind() == Topic.Kind.PATTERN;
        if (isPattern && of(Topic.Kind.PATTERN).size() >= PATTERNS_MAX) {
            return;
        }
        Bytes name = topic.name().copy();
        Glob glob = isPattern ? Glob.of(name) : null;
        long more = bytesOf(name, glob);
        if (bytes + more <= limitBytes) {
            of(topic.kind()).put(name, new Counted(count.subscribers(), glob));
            account(more);
        }
    }

    private static long bytesOf(Bytes name, @Nullable Glob glob) {
        return (long) TOPIC_BYTES + name.length() + (glob == null ? 0 : glob.memoryBytes());
    }

    private void account(long more) {
        bytes += more;
        memory.accept(more);
    }

    /** Returns the memory to the account before this object is dropped. */
    void release() {
        account(-bytes);
    }

    int subscribers(Topic topic) {
        Counted counted = of(topic.kind()).get(topic.name());
        return counted == null ? 0 : counted.subscribers();
    }

    /**
     * The number of pattern subscriptions that match a channel.
     *
     * @param affords receives each pattern's cost; matching stops when it returns false
     */
    long matching(Bytes channel, LongPredicate affords) {
        long matching = 0;
        for (Counted pattern : of(Topic.Kind.PATTERN).values()) {
            Glob glob = pattern.glob();
            if (glob != null) {
                if (!affords.test(1 + glob.workUnits(channel))) {
                    break;
                }
                matching += glob.matches(channel) ? pattern.subscribers() : 0;
            }
        }
        return matching;
    }

    Set<Bytes> names(Topic.Kind kind) {
        return of(kind).keySet();
    }

    private NavigableMap<Bytes, Counted> of(Topic.Kind kind) {
        return topics.get(KINDS.indexOf(kind));
    }

    /**
     * Serializes the counts.
     *
     * <pre>
     * node   = process:i64 suspended:u8 channels patterns shards
     * (each) = count:varint (name:bytes subscribers:varint)*
     * </pre>
     */
    void writeTo(ByteWriter out) {
        out.i64(process);
        out.u8(isSuspended ? 1 : 0);
        for (NavigableMap<Bytes, Counted> ofKind : topics) {
            out.varint(ofKind.size());
            for (Map.Entry<Bytes, Counted> topic : ofKind.entrySet()) {
                out.bytes(topic.getKey());
                out.varint(topic.getValue().subscribers());
            }
        }
    }

    static NodeSubscribers readFrom(ByteReader in, LongConsumer memory) {
        NodeSubscribers read = new NodeSubscribers(in.i64(), memory);
        read.isSuspended = in.u8() != 0;
        for (Topic.Kind kind : KINDS) {
            for (int left = in.count(); left > 0; left--) {
                Topic topic = new Topic(kind, in.bytes().copy());
                long subscribers = in.varint();
                if (subscribers < 1 || subscribers > Integer.MAX_VALUE) {
                    throw new CorruptBytesException("a channel with " + subscribers + " subscribers");
                }
                read.set(new Topic.Count(topic, (int) subscribers), BYTES_MAX);
            }
        }
        return read;
    }
}
