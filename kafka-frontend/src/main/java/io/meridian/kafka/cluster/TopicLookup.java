// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.cluster;

import io.meridian.engine.CommandException;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.TopicSession;
import io.meridian.router.Router;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Finds topics in the nearest replica, but lets only the latest state say that one does not exist. A region that is cut
 * off from the database's home still finds the topics that it has.
 */
public final class TopicLookup {
    /** Longer than an election. After it, a linearizable read would only make the client wait for its timeout. */
    private static final long CUT_OFF_MILLIS = 5_000;

    private final Router router;
    private final TopicSession session;

    /** The topics that were found, and why the others may exist nevertheless. */
    public record Found(ReadTopics.Result result, Optional<ApiError> doubt) {}

    public TopicLookup(Router router, TopicSession session) {
        this.router = router;
        this.session = session;
    }

    /** Clients take a topic that is missing from the full list as deleted, so this prefers the latest state. */
    public Found all() {
        return latestOr(ReadTopics.ALL, () -> session.read(ReadTopics.ALL));
    }

    /** Finds some topics, which must be distinct. */
    public Found find(List<Topic.Ref> wanted) {
        ReadTopics query = new ReadTopics(Optional.of(wanted));
        ReadTopics.Result nearest = session.read(query);
        return nearest.topics().size() == wanted.size()
                ? new Found(nearest, Optional.empty())
                : latestOr(query, () -> nearest);
    }

    private Found latestOr(ReadTopics query, Supplier<ReadTopics.Result> nearest) {
        ApiError doubt = new ApiError(Errors.LEADER_NOT_AVAILABLE, "the database's home region cannot be reached");
        if (!isCutOff()) {
            try {
                return new Found(session.readLatest(query), Optional.empty());
            } catch (CommandException failed) {
                doubt = KafkaErrors.of(failed, ApiKeys.METADATA);
            }
        }
        return new Found(nearest.get(), Optional.of(doubt));
    }

    private boolean isCutOff() {
        String group = session.group();
        return router.views().stream()
                .anyMatch(view ->
                        view.group().equals(group) && view.hasState() && view.leaderSilenceMillis() > CUT_OFF_MILLIS);
    }
}
