// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.check;

import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.history.Result;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each subscriber, while connected, receives every message once and in the same order as all others, and
 * that its node already shows the writes that preceded the message.
 */
public final class Messages {
    private Messages() {}

    /** Checks each subscribed connection, and then all of them against each other. */
    public static Verdict check(List<Operation> operations) {
        Map<String, Operation> published = new LinkedHashMap<>();
        Map<String, Connection> connections = new LinkedHashMap<>();
        for (Operation operation : operations) {
            if (operation.call() instanceof Call.Publish publish) {
                published.put(publish.message(), operation);
            } else if (operation.call() instanceof Call.Subscribe && operation.isOk()) {
                connections.put(operation.session(), new Connection(operation, new ArrayList<>()));
            } else if (operation.call() instanceof Call.Receive && operation.isOk()) {
                Connection connection = connections.get(operation.session());
                if (connection == null) {
                    return broken("a message arrived without a subscription", operation);
                }
                connection.received().add(operation);
            }
        }
        List<Verdict> verdicts = new ArrayList<>();
        connections.values().forEach(connection -> connection.check(published).ifPresent(verdicts::add));
        checkSameOrder(connections.values()).ifPresent(verdicts::add);
        return Verdict.all(
                "%d messages; %d connections received %d"
                        .formatted(
                                published.size(),
                                connections.size(),
                                connections.values().stream()
                                        .mapToInt(connection ->
                                                connection.received().size())
                                        .sum()),
                verdicts);
    }

    /** Checks that each message has the same successor for all subscribers, so that none skips a message. */
    private static Optional<Verdict> checkSameOrder(Iterable<Connection> connections) {
        Map<String, List<Operation>> successors = new LinkedHashMap<>();
        for (Connection connection : connections) {
            @Nullable Operation last = null;
            for (Operation received : connection.received()) {
                if (last != null) {
                    List<Operation> pair = List.of(last, received);
                    List<Operation> other = successors.putIfAbsent(messageOf(last), pair);
                    if (other != null && !messageOf(other.getLast()).equals(messageOf(received))) {
                        return Optional.of(broken(
                                "two subscribers received different successors of a message",
                                other.getFirst(),
                                other.getLast(),
                                last,
                                received));
                    }
                }
                last = received;
            }
        }
        return findCycle(successors);
    }

    /** Each message has one successor, so two different orders show up as a cycle. */
    private static Optional<Verdict> findCycle(Map<String, List<Operation>> successors) {
        Set<String> visited = new HashSet<>();
        for (String start : successors.keySet()) {
            Map<String, List<Operation>> path = new LinkedHashMap<>();
            String message = start;
            while (successors.containsKey(message) && !visited.contains(message)) {
                List<Operation> pair = Objects.requireNonNull(successors.get(message));
                if (path.putIfAbsent(message, pair) != null) {
                    return Optional.of(broken(
                            "two subscribers received messages in different orders",
                            path.values().stream()
                                    .flatMap(List::stream)
                                    .distinct()
                                    .toArray(Operation[]::new)));
                }
                message = messageOf(pair.getLast());
            }
            visited.addAll(path.keySet());
        }
        return Optional.empty();
    }

    private static String messageOf(Operation received) {
        return ((Result.Elements) received.result()).values().getFirst();
    }

    /** The messages that one connection received, in order. */
    private record Connection(Operation subscribed, List<Operation> received) {
        Optional<Verdict> check(Map<String, Operation> published) {
            Set<String> messages = new HashSet<>();
            List<RealTime.Event> positions = new ArrayList<>();
            long newest = 0;
            for (Operation each : received) {
                String message = messageOf(each);
                Operation publish = published.get(message);
                if (publish == null || publish.outcome() == Outcome.FAIL || publish.callNanos() > each.returnNanos()) {
                    return Optional.of(broken("a message arrived that nobody had published", each));
                }
                if (!messages.add(message)) {
                    return Optional.of(broken("a message arrived twice", publish, each));
                }
                if (missesWrite(each)) {
                    return Optional.of(
                            broken("a message arrived before the preceding write was visible", publish, each));
                }
                positions.add(new RealTime.Event(
                        List.of(publish, each),
                        positions.size(),
                        positions.size(),
                        publish.callNanos(),
                        RealTime.latest(publish)));
                newest = Math.max(newest, publish.callNanos());
            }
            long last = newest;
            return RealTime.findInversion(positions)
                    .map(both -> broken("two messages arrived in the wrong order", both.toArray(Operation[]::new)))
                    .or(() -> published.values().stream()
                            .filter(publish -> publish.isOk()
                                    && publish.callNanos() > subscribed.returnNanos()
                                    && publish.returnNanos() < last
                                    && !messages.contains(((Call.Publish) publish.call()).message()))
                            .findFirst()
                            .map(missed -> broken(
                                    "a message was skipped, but later ones arrived",
                                    subscribed,
                                    missed,
                                    published.getOrDefault(messageOf(received.getLast()), missed),
                                    received.getLast())));
        }

        /** Whether the counter, read after the message arrived, is below its value before the message was published. */
        private static boolean missesWrite(Operation received) {
            List<String> fields = ((Result.Elements) received.result()).values();
            return fields.size() > 2 && Long.parseLong(fields.get(2)) < Long.parseLong(fields.get(1));
        }
    }

    private static Verdict broken(String what, Operation... witnesses) {
        return new Verdict.Broken(witnesses[0].key() + ": " + what + ":\n" + HistoryTable.of(List.of(witnesses)));
    }
}
