// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic;

import io.meridian.engine.topic.model.Topic;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads some topics, leaving out those that do not exist, or else all of them. */
public record ReadTopics(Optional<List<Topic.Ref>> wanted) implements TopicOperation.Read<ReadTopics.Result> {
    public static final ReadTopics ALL = new ReadTopics(Optional.empty());

    /** The topics, and the leader epoch of all their partitions. */
    public record Result(List<Topic> topics, int epoch) {}

    public static ReadTopics named(List<String> names) {
        return new ReadTopics(Optional.of(names.stream().map(Topic.Ref::of).toList()));
    }

    @Override
    public Result run(TopicState state) {
        Topics topics = state.topics();
        Stream<Topic> found = wanted.map(refs -> refs.stream().flatMap(ref -> topics.find(ref).stream()))
                .orElseGet(topics::all);
        return new Result(found.toList(), state.totals().epoch());
    }
}
