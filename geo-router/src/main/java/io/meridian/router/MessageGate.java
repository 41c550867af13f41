// SPDX-License-Identifier: Apache-2.0
package io.meridian.router;

import io.meridian.engine.entry.Replica;
import io.meridian.engine.keyspace.Effects.Effect;
import io.meridian.engine.keyspace.Effects.Message;
import io.meridian.engine.keyspace.Layout;
import io.meridian.engine.keyspace.Residence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;

/**
 * Keeps messages in their order across a move: those of a database's new group wait until this node has handed on the
 * last ones of the old group. Changes of keys pass at once. One for each group; safe for any thread.
 */
final class MessageGate {
    /** How many bytes of a database's messages may wait. */
    private static final long HELD_BYTES_MAX = 16L << 20;

    private static final int BYTES_BESIDE = 128;

    private final Function<String, Optional<Replica>> replicas;
    private final Consumer<List<Effect>> listeners;
    private final IntConsumer missed;
    private final long patienceMillis;
    // Both by database, and guarded by the monitor: the generation for which nothing waits any more, and what waits.
    private final Map<Integer, Long> passed = new HashMap<>();
    private final Map<Integer, Held> held = new HashMap<>();

    private static final class Held {
        final List<Effect> messages = new ArrayList<>();
        long bytes;
    }

    /**
     * @param replicas this node's, by group
     * @param missed told of a database whose messages are dropped, because the old group takes longer than the
     *     patience, or they are too many
     */
    MessageGate(
            Function<String, Optional<Replica>> replicas,
            Consumer<List<Effect>> listeners,
            IntConsumer missed,
            long patienceMillis) {
        this.replicas = replicas;
        this.listeners = listeners;
        this.missed = missed;
        this.patienceMillis = patienceMillis;
    }

    /**
     * Hands on the effects of one of the group's entries.
     *
     * @param residences the group's, as that entry has left them
     */
    void take(List<Effect> effects, Map<Integer, Residence> residences) {
        if (residences.isEmpty()) {
            listeners.accept(effects);
            return;
        }
        List<Runnable> waits = new ArrayList<>(0);
        synchronized (this) {
            List<Effect> passing = new ArrayList<>(effects.size());
            for (Effect effect : effects) {
                Residence residence = effect instanceof Message ? residences.get(effect.database()) : null;
                if (residence == null || !holds((Message) effect, residence, waits)) {
                    passing.add(effect);
                }
            }
            listeners.accept(passing);
        }
        // Outside of the monitor: another group's applier may answer, and that holds locks of its own.
        waits.forEach(Runnable::run);
    }

    private boolean holds(Message message, Residence residence, List<Runnable> waits) {
        int database = message.database();
        long generation = residence.layout().generation();
        if (!held.containsKey(database) && passed.getOrDefault(database, 0L) != generation) {
            passed.put(database, generation);
            await(database, residence, waits);
        }
        Held waiting = held.get(database);
        if (waiting == null) {
            return false;
        }
        waiting.messages.add(message);
        waiting.bytes += (long) BYTES_BESIDE
                + message.channel().length()
                + message.content().length();
        if (waiting.bytes > HELD_BYTES_MAX) {
            ended(database, waiting, false);
        }
        return true;
    }

    private void await(int database, Residence residence, List<Runnable> waits) {
        Layout.Fence fence =
                residence.layout().fenceOfGiverTo(residence.group()).orElse(null);
        Replica giver = fence == null ? null : replicas.apply(fence.group()).orElse(null);
        // A replica that applies nothing hands on no messages either, and has said so.
        if (fence == null
                || giver == null
                || !giver.isLive()
                || giver.floorOf(fence.incarnation(), fence.index()) <= giver.appliedIndex()) {
            return;
        }
        Held waiting = new Held();
        held.put(database, waiting);
        waits.add(() -> {
            var _ = giver.whenApplied(fence.index(), patienceMillis, isApplied -> ended(database, waiting, isApplied));
        });
    }

    private synchronized void ended(int database, Held waiting, boolean isApplied) {
        if (!held.remove(database, waiting)) {
            return;
        }
        if (isApplied) {
            listeners.accept(waiting.messages);
        } else {
            missed.accept(database);
        }
    }
}
