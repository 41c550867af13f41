// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.cluster;

import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.api.TopicSession.Confirmed;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Finds topics in the nearest replica, but lets only the latest state say that one does not exist. A region that is cut
 * off from the database's home still finds the topics that it has.
 */
public record TopicLookup(TopicSession session) {
    /** Clients take a topic that is missing from the full list as deleted, so this prefers the latest state. */
    public Confirmed<ReadTopics.Result> all() {
        return session.readConfirmed(ReadTopics.ALL, _ -> true, ApiKeys.METADATA);
    }

    /** Finds some topics, which must be distinct. */
    public Confirmed<ReadTopics.Result> find(List<Topic.Ref> wanted) {
        return session.readConfirmed(
                new ReadTopics(Optional.of(wanted)), found -> found.topics().size() != wanted.size(), ApiKeys.METADATA);
    }
}
