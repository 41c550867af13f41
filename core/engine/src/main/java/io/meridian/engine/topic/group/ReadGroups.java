// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.topic.group;

import io.meridian.engine.ordered.Tables;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads a page of the consumer groups from a name on, with their offsets and lag, without a coordinator. */
public record ReadGroups(String from) implements TopicOperation.Read<ReadGroups.Page> {
    /**
     * Limit (management): Page of consumer groups | Ends with the group that brings it to {ROWS_MAX} groups and
     * offsets | The next page continues
     */
    private static final int ROWS_MAX = 1_000;

    /** A group, with its members as of its last completed rebalance. */
    public record Summary(String name, int members, List<ReadOffsets.Position> positions) {
        public long lag() {
            return positions.stream().mapToLong(ReadOffsets.Position::lag).sum();
        }
    }

    /** Some groups, and the name with which the next page starts. */
    public record Page(List<Summary> groups, Optional<String> next) {}

    @Override
    public Page run(TopicState state) {
        List<Summary> page = new ArrayList<>();
        int rows = 0;
        for (var each = new ConsumerGroups(state).from(from).iterator(); each.hasNext(); ) {
            Tables.Row<ConsumerGroup> group = each.next();
            String name = group.key().firstText();
            if (rows >= ROWS_MAX) {
                return new Page(page, Optional.of(name));
            }
            page.add(new Summary(
                    name, group.value().members(), ReadOffsets.all(name).run(state)));
            rows += 1 + group.value().offsets();
        }
        return new Page(page, Optional.empty());
    }
}
