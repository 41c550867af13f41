// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.state;

import io.meridian.engine.notify.Effects.AppendListener;
import io.meridian.engine.notify.Effects.Appended;
import io.meridian.engine.notify.Effects.Change;
import io.meridian.engine.notify.Effects.Effect;
import io.meridian.engine.notify.Effects.Name;
import io.meridian.engine.notify.Effects.Taken;
import io.meridian.store.common.Callbacks;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Listeners for key changes, keyspace notifications and pub/sub messages of one group. Thread-safe. */
public final class EffectListeners {
    private final ConcurrentMap<Name, Set<Listener>> listeners = new ConcurrentHashMap<>();
    private final AtomicInteger nameCount = new AtomicInteger();
    private final List<Consumer<List<Effect>>> effectListeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> missedListeners = new CopyOnWriteArrayList<>();

    // False until the replica has caught up. Messages applied before that predate every listener here.
    private volatile boolean isDelivering;
    private boolean hasWithheld;

    /** Wraps an action so that the same action can be registered twice. */
    private static final class Listener {
        final Runnable action;

        Listener(Runnable action) {
            this.action = action;
        }
    }

    /** A live view of the keys that have listeners. */
    public Set<Name> names() {
        return new AbstractSet<>() {
            // Counted separately: a concurrent map's size may be wrong during concurrent updates.
            @Override
            public boolean isEmpty() {
                return nameCount.get() == 0;
            }

            @Override
            public int size() {
                return nameCount.get();
            }

            @Override
            public boolean contains(Object name) {
                return listeners.containsKey(name);
            }

            @Override
            public Iterator<Name> iterator() {
                return listeners.keySet().iterator();
            }
        };
    }

    /** See {@code Replica.onEffects}. */
    public void onEffects(Consumer<List<Effect>> listener, Runnable missed) {
        effectListeners.add(listener);
        missedListeners.add(missed);
    }

    /**
     * Notifies all listeners that effects were or will be missed: any key may have changed, and messages may be lost.
     */
    public void missed() {
        listeners.values().forEach(EffectListeners::dispatch);
        missedListeners.forEach(Callbacks::run);
    }

    /** Starts delivering messages and notifications, because the replica has caught up since it started. */
    public synchronized void startDelivering() {
        if (!isDelivering) {
            isDelivering = true;
            if (hasWithheld) {
                // Some of the withheld messages may have been published after a client subscribed.
                missedListeners.forEach(Callbacks::run);
            }
        }
    }

    /** Whether an entry's messages and notifications are delivered; records it if they are withheld. */
    private boolean mayDeliver(Taken effects) {
        if (!isDelivering && !effects.enqueue().isEmpty()) {
            synchronized (this) {
                hasWithheld |= !isDelivering;
            }
        }
        return isDelivering;
    }

    /**
     * Counts the keys with listeners. The pseudo-keys of users and alarms, whose numbers are negative, always have one,
     * and must not alone cause a lookup for every changed key.
     */
    private void count(Name name, int by) {
        if (name.number() >= 0) {
            nameCount.addAndGet(by);
        }
    }

    /** See {@code Replica.whenChanged}. */
    public Runnable add(Name name, Runnable action) {
        Listener listener = new Listener(action);
        listeners.compute(name, (_, others) -> {
            Set<Listener> all = others;
            if (all == null) {
                count(name, 1);
                all = ConcurrentHashMap.newKeySet();
            }
            all.add(listener);
            return all;
        });
        return () -> listeners.computeIfPresent(name, (_, all) -> {
            all.remove(listener);
            if (all.isEmpty()) {
                count(name, -1);
                return null;
            }
            return all;
        });
    }

    /** Notifies listeners of an applied entry's effects. Applier thread only. */
    public void dispatch(Taken effects) {
        if (effects.isEmpty()) {
            return;
        }
        effects.appended().forEach(this::dispatch);
        effects.keys().forEach(name -> dispatch(listeners.getOrDefault(name, Set.of())));
        List<Effect> published = mayDeliver(effects) ? effects.enqueue() : changesOnly(effects.enqueue());
        if (!published.isEmpty()) {
            effectListeners.forEach(listener -> Callbacks.run(() -> listener.accept(published)));
        }
    }

    /**
     * Keeps only the changes, without their events: old messages are not redelivered, but tracking clients need
     * invalidations.
     */
    private static List<Effect> changesOnly(List<Effect> published) {
        return published.stream()
                .filter(Change.class::isInstance)
                .map(Change.class::cast)
                .<Effect>map(Change::withoutEvent)
                .toList();
    }

    private void dispatch(Appended append) {
        for (Listener listener : listeners.getOrDefault(append.key(), Set.of())) {
            if (listener.action instanceof AppendListener reader) {
                Callbacks.run(() -> reader.appended(append));
            }
        }
    }

    private static void dispatch(Set<Listener> targets) {
        targets.forEach(listener -> Callbacks.run(listener.action));
    }
}
