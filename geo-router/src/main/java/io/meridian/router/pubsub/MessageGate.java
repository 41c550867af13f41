// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.pubsub;

import io.meridian.engine.entry.GroupView;
import io.meridian.engine.entry.Replica;
import io.meridian.engine.notify.Effects.Effect;
import io.meridian.engine.notify.Effects.Message;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;

/**
 * Preserves message order across moves. Messages from a database's new group wait until this node has delivered the
 * last ones from all of its earlier groups. Key changes pass immediately. One per node; safe for any thread.
 */
public final class MessageGate {
    /** The limit on held message bytes per database. */
    private static final long HELD_BYTES_MAX = 16L << 20;

    private static final int OVERHEAD_BYTES = 128;

    private final Function<String, Optional<GroupView>> views;
    private final UnaryOperator<Layout.Fence> surviving;
    private final Consumer<List<Effect>> subscribers;
    private final IntConsumer missed;
    private final long timeoutMillis;
    // These two are guarded by the monitor. For each group, the last layout whose fences were checked.
    private final Map<Origin, Layout> checkedLayouts = new HashMap<>();
    // The held messages by database, lowest generation first. No list is empty.
    private final Map<Integer, List<Held>> held = new HashMap<>();

    // Fences that later messages did not wait for. Messages from before such a fence are now too late to deliver.
    private final Map<Origin, Layout.Fence> overtaken = new ConcurrentHashMap<>();

    private record Origin(int database, String group) {}

    /** The messages that one group published under one generation of the layout. */
    private static final class Held {
        final String group;
        final long generation;
        final List<Effect> messages = new ArrayList<>();
        long bytes;
        final List<Layout.Fence> awaited = new ArrayList<>();

        Held(String group, long generation) {
            this.group = group;
            this.generation = generation;
        }
    }

    /**
     * @param views looks up a group by name
     * @param surviving maps a fence to the part of it that survived failovers
     * @param missed called for a database whose messages are dropped, because an earlier group timed out or too
     *     many are held
     */
    public MessageGate(
            Function<String, Optional<GroupView>> views,
            UnaryOperator<Layout.Fence> surviving,
            Consumer<List<Effect>> subscribers,
            IntConsumer missed,
            long timeoutMillis) {
        this.views = views;
        this.surviving = surviving;
        this.subscribers = subscribers;
        this.missed = missed;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Delivers or holds the effects of one entry.
     *
     * @param ownerships the group's key ownership after that entry
     */
    public void accept(String group, List<Effect> all, Map<Integer, KeyOwnership> ownerships) {
        List<Effect> effects = overtaken.isEmpty()
                ? all
                : all.stream().filter(effect -> !isOvertaken(group, effect)).toList();
        if (ownerships.isEmpty() || effects.stream().noneMatch(Message.class::isInstance)) {
            subscribers.accept(effects);
            return;
        }
        List<Runnable> waits = new ArrayList<>(0);
        synchronized (this) {
            List<Effect> passing = new ArrayList<>(effects.size());
            for (Effect effect : effects) {
                KeyOwnership ownership = effect instanceof Message ? ownerships.get(effect.database()) : null;
                if (ownership == null || !holds((Message) effect, ownership, waits)) {
                    passing.add(effect);
                }
            }
            subscribers.accept(passing);
        }
        // Run outside the monitor: another group's applier may call back while it holds its own locks.
        waits.forEach(Runnable::run);
    }

    /** Whether later messages have already overtaken this one. Its subscribers were disconnected at that time. */
    private boolean isOvertaken(String group, Effect effect) {
        if (!(effect instanceof Message)) {
            return false;
        }
        Origin origin = new Origin(effect.database(), group);
        Layout.Fence fence = overtaken.get(origin);
        if (fence == null) {
            return false;
        }
        // A replica publishes an entry's index before its effects, and the fence's own entry may contain messages.
        long index = surviving.apply(fence).index();
        boolean isLate = views.apply(group)
                .filter(view -> view.minIndexOf(fence.incarnation(), index) >= view.visibleIndex())
                .isPresent();
        if (!isLate) {
            overtaken.remove(origin, fence);
        }
        return isLate;
    }

    private void overtake(int database, Layout.Fence fence) {
        overtaken.merge(
                new Origin(database, fence.group()),
                fence,
                (one, other) -> isBeyond(surviving.apply(one), surviving.apply(other)) ? one : other);
    }

    private static boolean isBeyond(Layout.Fence one, Layout.Fence other) {
        return one.incarnation() == other.incarnation() && one.index() > other.index();
    }

    private boolean holds(Message message, KeyOwnership ownership, List<Runnable> waits) {
        int database = message.database();
        Layout layout = ownership.layout();
        if (!layout.equals(checkedLayouts.put(new Origin(database, ownership.group()), layout))) {
            layout.fencesBefore(ownership.group())
                    .forEach(fence -> await(database, ownership, surviving.apply(fence), waits));
        }
        List<Held> all = held.get(database);
        if (all == null
                || all.stream().noneMatch(one -> one.generation < layout.generation() || isOf(one, ownership))) {
            return false;
        }
        Held waiting = heldOf(database, ownership);
        waiting.messages.add(message);
        waiting.bytes += (long) OVERHEAD_BYTES
                + message.channel().length()
                + message.content().length();
        if (all.stream().mapToLong(one -> one.bytes).sum() > HELD_BYTES_MAX) {
            drop(database);
        }
        return true;
    }

    private static boolean isOf(Held one, KeyOwnership ownership) {
        return one.generation == ownership.layout().generation() && one.group.equals(ownership.group());
    }

    private Held heldOf(int database, KeyOwnership ownership) {
        List<Held> all = held.computeIfAbsent(database, _ -> new ArrayList<>());
        for (Held one : all) {
            if (isOf(one, ownership)) {
                return one;
            }
        }
        Held created = new Held(ownership.group(), ownership.layout().generation());
        all.add(created);
        all.sort(Comparator.comparingLong(one -> one.generation));
        return created;
    }

    private void await(int database, KeyOwnership ownership, Layout.Fence fence, List<Runnable> waits) {
        GroupView source = views.apply(fence.group()).orElse(null);
        if (source == null) {
            return;
        }
        long index = source.minIndexOf(fence.incarnation(), fence.index());
        // Do not wait for a stopped replica, whose subscribers are already disconnected. Do wait for one that is
        // starting.
        if (source.stoppedError().isPresent()) {
            if (index > source.appliedIndex()) {
                overtake(database, fence);
            }
            return;
        }
        // Wait even if the index is applied, because that entry's messages may not have been delivered yet.
        Held waiting = heldOf(database, ownership);
        waiting.awaited.add(fence);
        waits.add(() -> {
            var _ = source.whenApplied(
                    index,
                    timeoutMillis,
                    isApplied -> fenceWaitEnded(
                            database, waiting, fence, isApplied && (index == 0 || hasDelivered(source, fence))));
        });
    }

    /**
     * Whether a view that has reached a fence's index has delivered the messages before it. A replica withholds them
     * until it has caught up, and one that has missed a failover has other entries at those indexes.
     */
    private static boolean hasDelivered(GroupView source, Layout.Fence fence) {
        return !(source instanceof Replica own) || (own.isServing() && own.epoch() >= fence.epoch());
    }

    /** Handles the end of the wait for one fence. */
    private synchronized void fenceWaitEnded(int database, Held waiting, Layout.Fence fence, boolean isDelivered) {
        List<Held> all = held.get(database);
        if (all == null || !all.contains(waiting)) {
            return;
        }
        if (!isDelivered) {
            drop(database);
            return;
        }
        waiting.awaited.remove(fence);
        for (Held one : List.copyOf(all)) {
            if (one.awaited.isEmpty() && one.generation == all.getFirst().generation) {
                all.remove(one);
                subscribers.accept(one.messages);
            }
        }
        if (all.isEmpty()) {
            held.remove(database);
        }
    }

    private void drop(int database) {
        for (Held one : Objects.requireNonNull(held.remove(database))) {
            one.awaited.forEach(fence -> overtake(database, fence));
        }
        missed.accept(database);
    }
}
