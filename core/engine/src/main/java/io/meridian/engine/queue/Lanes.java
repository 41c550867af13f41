// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.Lane;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Decides which ready message is sent next. The lanes take turns, and each enforces its own parallelism and rate at the
 * moment of the claim, so that a slow host or a throttled key delays no other.
 */
public final class Lanes {
    /** How long an unused flow-control key is kept, unless it is paused or pinned. */
    private static final long IDLE_MILLIS = TimeUnit.DAYS.toMillis(1);

    private static final long IDLE_STEP_MILLIS = TimeUnit.HOURS.toMillis(1);

    private final QueueState queue;
    private final Tables tables;

    Lanes(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
    }

    public Optional<Lane> find(String name) {
        return tables.find(QueueTables.LANES, Key.of(name));
    }

    private Lane of(MessageSpec spec) {
        return find(Lane.nameOf(spec)).orElseGet(() -> Lane.of(spec));
    }

    /** Gives a flow-control key the limits of a new message, except those that are pinned. */
    void declare(MessageSpec spec) {
        spec.flowControl().ifPresent(given -> {
            Lane lane = of(spec);
            FlowControl parallel = lane.controls().isParallelismPinned() ? lane.limits() : given;
            FlowControl rated = lane.controls().isRatePinned() ? lane.limits() : given;
            save(lane.with(new FlowControl(given.key(), parallel.parallelism(), rated.rate(), rated.periodMillis())));
        });
    }

    /** Adds a message to the end of its lane, and returns its ticket. */
    long append(Message message) {
        return insert(message, queue.nextNumber());
    }

    /**
     * Puts a returned message back at the front of its lane, and returns its ticket. Its number serves as the ticket,
     * because that is lower than the tickets of all messages behind it.
     */
    long prepend(Message message) {
        return insert(message, message.number());
    }

    private long insert(Message message, long ticket) {
        Lane lane = of(message.spec());
        tables.put(QueueTables.LANE_BACKLOG, Key.of(lane.name()).then(ticket), message.number());
        save(lane.plus(1, 0));
        return ticket;
    }

    /** Removes a ready message. */
    void remove(StoredMessage stored) {
        Lane lane = of(stored.spec());
        tables.remove(
                QueueTables.LANE_BACKLOG,
                Key.of(lane.name()).then(stored.progress().ticket()));
        save(lane.plus(-1, 0));
    }

    boolean hasClaimable() {
        Totals totals = queue.totals();
        return !totals.isPaused
                && totals.active < totals.limits.parallelism()
                && tables.first(QueueTables.TURNS, Key.ROOT).isPresent();
    }

    /** The first turn at or after this key, with the name of its lane. */
    Optional<Tables.Row<String>> turnFrom(Key from) {
        return tables.ascending(QueueTables.TURNS, from, Key.ROOT.end()).findFirst();
    }

    /** The first message of a lane that has a turn. It stays there until it is started or removed. */
    StoredMessage firstOf(String name) {
        return queue.messages()
                .get(tables.first(QueueTables.LANE_BACKLOG, Key.of(name))
                        .orElseThrow()
                        .value());
    }

    /** Counts the message that {@link #firstOf} returned as active, and passes the turn on. */
    void start(StoredMessage stored) {
        Lane lane = of(stored.spec());
        tables.remove(
                QueueTables.LANE_BACKLOG,
                Key.of(lane.name()).then(stored.progress().ticket()));
        tables.remove(QueueTables.TURNS, Key.of(lane.turn()));
        if (lane.limits().rate() > 0) {
            Lane.Window window = lane.windowAt(queue.nowMillis());
            lane = lane.with(new Lane.Window(window.startMillis(), window.count() + 1));
        }
        queue.totals().active++;
        save(lane.plus(-1, 1).scheduled(0, lane.alarmMillis()));
    }

    /** Frees the capacity that an active message had. */
    void end(MessageSpec spec) {
        assert queue.totals().active > 0 : "a claim ends twice";
        queue.totals().active--;
        save(of(spec).plus(0, -1));
    }

    void onAlarm(String name) {
        Lane lane = find(name).orElseThrow();
        if (lane.isIdle()) {
            tables.remove(QueueTables.LANES, Key.of(name));
        } else {
            save(lane.scheduled(lane.turn(), 0));
        }
    }

    /** Stores a lane, with the turn and the alarm that follow from its state. */
    public void save(Lane given) {
        assert given.waiting() >= 0 && given.active() >= 0 : "a message leaves its lane twice";
        Lane lane = given.withWindowBegunBy(queue.nowMillis());
        FlowControl limits = lane.limits();
        int parallelism =
                limits.parallelism() > 0 ? limits.parallelism() : queue.limits().hostParallelism();
        boolean hasRoom = lane.waiting() > 0
                && lane.active() < parallelism
                && !lane.controls().isPaused();
        boolean isThrottled =
                limits.rate() > 0 && lane.windowAt(queue.nowMillis()).count() >= limits.rate();
        long turn = updateTurn(lane, hasRoom && !isThrottled);
        long alarmMillis = hasRoom && isThrottled ? lane.windowEndMillis() : expiryOf(lane);
        queue.alarms().move(Alarm.of(Alarm.Kind.LANE, lane.name()), lane.alarmMillis(), alarmMillis);
        if (lane.isIdle() && !lane.name().startsWith(Lane.FLOW)) {
            tables.remove(QueueTables.LANES, Key.of(lane.name()));
        } else {
            tables.put(QueueTables.LANES, Key.of(lane.name()), lane.scheduled(turn, alarmMillis));
        }
    }

    private long updateTurn(Lane lane, boolean canSend) {
        if (canSend && lane.turn() == 0) {
            long turn = queue.nextNumber();
            tables.put(QueueTables.TURNS, Key.of(turn), lane.name());
            return turn;
        }
        if (!canSend && lane.turn() != 0) {
            tables.remove(QueueTables.TURNS, Key.of(lane.turn()));
        }
        return canSend ? lane.turn() : 0;
    }

    private long expiryOf(Lane lane) {
        boolean expires = lane.isIdle()
                && lane.name().startsWith(Lane.FLOW)
                && lane.controls().equals(Lane.Controls.NONE);
        return expires
                ? QueueAlarms.roundUp(
                        Math.max(queue.nowMillis(), lane.windowEndMillis()) + IDLE_MILLIS, IDLE_STEP_MILLIS)
                : 0;
    }
}
