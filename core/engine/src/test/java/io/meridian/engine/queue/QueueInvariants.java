// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Table;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.Event;
import io.meridian.engine.queue.model.FifoQueue;
import io.meridian.engine.queue.model.Lane;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.Progress.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Checks that a queue's counters equal its rows, and that everything which waits will be woken. */
final class QueueInvariants {
    private final QueueState queue;
    private final Tables tables;
    private final Totals.Stored totals;
    private final List<StoredMessage> messages;
    private final List<Tables.Row<Alarm.Kind>> alarms;

    private QueueInvariants(QueueState queue) {
        this.queue = queue;
        this.tables = queue.tables();
        this.totals = queue.totals().current();
        this.messages = values(QueueTables.MESSAGES).stream()
                .map(message -> queue.messages().get(message.number()))
                .toList();
        this.alarms = tables.rows(QueueTables.ALARMS, Key.ROOT).toList();
    }

    static void check(QueueState queue) {
        QueueInvariants invariants = new QueueInvariants(queue);
        invariants.checkTotals();
        invariants.checkStages();
        invariants.checkLanes();
        invariants.checkLeases();
        invariants.checkFifoQueues();
        invariants.checkRetention();
    }

    private <V> List<V> values(Table<V> table) {
        return tables.rows(table, Key.ROOT).map(Tables.Row::value).toList();
    }

    private List<Long> numbersOf(Predicate<StoredMessage> filter) {
        return messages.stream()
                .filter(filter)
                .map(stored -> stored.message().number())
                .toList();
    }

    private List<Long> numbersAt(Stage stage) {
        return numbersOf(stored -> stored.progress().stage() == stage);
    }

    private List<Long> timesOf(Alarm alarm) {
        return alarms.stream()
                .filter(row -> Alarm.in(row).equals(alarm))
                .map(row -> row.key().firstNumber())
                .toList();
    }

    private long countOf(Alarm.Kind kind) {
        return alarms.stream().filter(row -> row.value() == kind).count();
    }

    private void checkTotals() {
        assertThat(values(QueueTables.PROGRESS)).hasSameSizeAs(messages);
        assertThat(numbersOf(stored -> !stored.progress().stage().isFinal())).hasSize((int) totals.unfinished());
        assertThat(numbersAt(Stage.ACTIVE)).hasSize(totals.active());
        assertThat(totals.active()).isLessThanOrEqualTo(totals.limits().parallelism());
        assertThat(values(QueueTables.DEAD_LETTERS)).hasSize((int) totals.deadLetters());
        assertThat(numbersOf(stored -> stored.progress().deadMillis() != 0)).hasSize((int) totals.deadLetters());
        assertThat(countOf(Alarm.Kind.CLAIMABLE)).isEqualTo(queue.lanes().hasClaimable() ? 1 : 0);
        assertThat(countOf(Alarm.Kind.DEDUPLICATION))
                .isEqualTo(values(QueueTables.DEDUPLICATION).size());
    }

    private void checkStages() {
        assertThat(values(QueueTables.FIFO_BACKLOG)).containsExactlyInAnyOrderElementsOf(numbersAt(Stage.QUEUED));
        assertThat(values(QueueTables.LANE_BACKLOG)).containsExactlyInAnyOrderElementsOf(numbersAt(Stage.READY));
        assertThat(values(QueueTables.CLAIMS).stream().map(Claim::message))
                .containsExactlyInAnyOrderElementsOf(numbersAt(Stage.ACTIVE));
        assertThat(countOf(Alarm.Kind.MESSAGE))
                .isEqualTo(numbersAt(Stage.DELAYED).size());
        for (StoredMessage stored : messages) {
            Message message = stored.message();
            if (stored.progress().stage() == Stage.DELAYED) {
                assertThat(timesOf(Messages.alarmOf(stored)))
                        .containsExactly(stored.progress().dueMillis());
            }
            assertThat(numbersOf(other -> other.message().parent() == message.number()
                            && !other.progress().stage().isFinal()))
                    .hasSize(stored.progress().pendingCallbacks());
            assertThat(stored.progress().retried())
                    .isLessThanOrEqualTo(message.spec().target().retries());
        }
    }

    private void checkLanes() {
        List<Lane> lanes = values(QueueTables.LANES);
        assertThat(lanes.stream().mapToLong(Lane::waiting).sum())
                .isEqualTo(numbersAt(Stage.READY).size());
        assertThat(lanes.stream().mapToInt(Lane::active).sum()).isEqualTo(totals.active());
        List<String> withTurn = new ArrayList<>();
        for (Lane lane : lanes) {
            assertThat(tables.rows(QueueTables.LANE_BACKLOG, Key.of(lane.name())))
                    .hasSize((int) lane.waiting());
            List<Long> times = timesOf(Alarm.of(Alarm.Kind.LANE, lane.name()));
            assertThat(times).isEqualTo(lane.alarmMillis() == 0 ? List.of() : List.of(lane.alarmMillis()));
            if (lane.turn() != 0) {
                withTurn.add(lane.name());
                assertThat(lane.waiting()).isPositive();
                assertThat(lane.controls().isPaused()).isFalse();
            } else if (lane.waiting() > 0 && !lane.controls().isPaused()) {
                assertThat(lane.active() > 0 || !times.isEmpty())
                        .as("%s will be woken", lane)
                        .isTrue();
            }
        }
        assertThat(values(QueueTables.TURNS)).containsExactlyInAnyOrderElementsOf(withTurn);
    }

    private void checkLeases() {
        List<Tables.Row<Lease.Stored>> leases =
                tables.rows(QueueTables.LEASES, Key.ROOT).toList();
        assertThat(countOf(Alarm.Kind.LEASE)).isEqualTo(leases.size());
        for (Tables.Row<Lease.Stored> lease : leases) {
            assertThat(timesOf(Alarm.of(Alarm.Kind.LEASE, lease.key().firstNumber())))
                    .containsExactly(lease.value().untilMillis());
        }
        for (long number : numbersAt(Stage.ACTIVE)) {
            long holder = queue.messages().get(number).progress().holder();
            assertThat(tables.find(QueueTables.LEASES, Key.of(holder))).isPresent();
        }
    }

    private void checkFifoQueues() {
        for (FifoQueue fifo : values(QueueTables.FIFO_QUEUES)) {
            List<Long> placed = numbersOf(stored -> stored.spec().queue().equals(fifo.name())
                    && stored.message().number() >= fifo.firstNumber()
                    && (!stored.progress().stage().isFinal()
                            || stored.progress().pendingCallbacks() > 0));
            assertThat(placed).hasSize((int) fifo.lag());
            assertThat(tables.rows(QueueTables.FIFO_ADMITTED, Key.of(fifo.name())))
                    .hasSize(fifo.admitted());
            if (placed.stream().anyMatch(numbersAt(Stage.QUEUED)::contains)) {
                assertThat(fifo.admitted()).isGreaterThanOrEqualTo(fifo.capacity());
            }
        }
    }

    private void checkRetention() {
        List<Retention.Retired> retired = values(QueueTables.RETIRED);
        assertThat(retired.stream().mapToLong(Retention.Retired::bytes).sum()).isEqualTo(totals.logBytes());
        assertThat(retired.stream().map(Retention.Retired::message))
                .containsExactlyInAnyOrderElementsOf(
                        numbersOf(stored -> stored.progress().stage().isFinal()
                                && stored.progress().deadMillis() == 0
                                && stored.progress().pendingCallbacks() == 0));
        assertThat(countOf(Alarm.Kind.RETENTION)).isEqualTo(retired.isEmpty() && totals.deadLetters() == 0 ? 0 : 1);
        int linkedEvents = 0;
        for (StoredMessage stored : messages) {
            for (long number = stored.progress().history().lastEvent(); number != 0; linkedEvents++) {
                Event event = tables.get(QueueTables.EVENTS, Key.of(number));
                number = event.previous();
            }
        }
        assertThat(values(QueueTables.EVENTS)).hasSize(linkedEvents);
    }
}
