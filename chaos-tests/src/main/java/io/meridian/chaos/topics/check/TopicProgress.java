// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import io.meridian.chaos.history.Events;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the Kafka clients that make no progress. */
public final class TopicProgress {
    private static final List<Client.Role> REQUIRED = List.of(
            Client.Role.IDEMPOTENT,
            Client.Role.TRANSACTIONAL,
            Client.Role.BRIDGE,
            Client.Role.ASSIGNED,
            Client.Role.CLASSIC_MEMBER,
            Client.Role.KIP_848_MEMBER);

    private TopicProgress() {}

    /**
     * A producer must have a new record acknowledged, and a consumer must read such a record. A group needs one member
     * that also commits, because the others may have no partition.
     */
    public static List<String> stalled(Events events, long sinceNanos, Collection<String> regions) {
        List<Send> sends = acknowledged(events.all(Send.class), sinceNanos).toList();
        Set<String> values = sends.stream().map(Send::value).collect(Collectors.toSet());
        Set<Client> committers = acknowledged(events.all(Commit.class), sinceNanos)
                .map(Commit::client)
                .collect(Collectors.toSet());
        Stream<Client> consumers = events.all(Read.class).stream()
                .filter(read -> values.contains(read.value()))
                .map(Read::client)
                .filter(client -> !client.role().isMember() || committers.contains(client));
        Set<String> active = Stream.concat(sends.stream().map(Send::client), consumers)
                .filter(client -> regions.contains(client.region()))
                .map(Client::reader)
                .collect(Collectors.toSet());
        return regions.stream()
                .flatMap(region -> REQUIRED.stream().map(role -> new Client(role, region).reader()))
                .distinct()
                .filter(name -> !active.contains(name))
                .map(name -> "topic " + name)
                .toList();
    }

    private static <W extends Write> Stream<W> acknowledged(List<W> writes, long sinceNanos) {
        return writes.stream().filter(write -> write.isAcknowledged() && write.callNanos() > sinceNanos);
    }
}
