// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import io.meridian.chaos.history.Events;
import java.util.List;
import java.util.Optional;

/** Everything that the clients of one topic have observed, each client's in its own order. */
public record TopicHistory(
        List<String> regions,
        List<Send> sends,
        List<Read> reads,
        List<Reset> resets,
        List<Commit> commits,
        List<CommittedOffset> committedOffsets,
        List<ClientError> errors,
        TopicAudit audit,
        Optional<Failover> failover) {

    /** Requires that the events include an audit. */
    public static TopicHistory of(List<String> regions, Events events) {
        TopicAudit audit = events.all(TopicAudit.class).getFirst();
        return new TopicHistory(
                regions,
                events.all(Send.class),
                events.all(Read.class).stream()
                        .filter(read -> read.offset() <= audit.sentinels().get(read.partition()))
                        .toList(),
                events.all(Reset.class),
                events.all(Commit.class),
                events.all(CommittedOffset.class),
                events.all(ClientError.class),
                audit,
                events.all(Failover.class).stream().findFirst());
    }
}
