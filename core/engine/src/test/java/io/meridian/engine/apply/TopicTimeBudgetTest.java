// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.topic.TestTopics;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.script.ScriptBudget;
import io.meridian.engine.testing.Batches;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.admin.Maintain;
import org.junit.jupiter.api.Test;

class TopicTimeBudgetTest {
    private final TestTopics topics = new TestTopics();

    @Test
    void aDatabaseThatIsOutOfTimeRefusesWritesButIsMaintained() {
        topics.create("clicks", 1);

        assertThat(applyOutOfTime(new EnsureTopic("views", 1))).isEqualTo(ScriptBudget.EXHAUSTED);
        assertThat(applyOutOfTime(new Maintain())).isInstanceOf(Reply.Bulk.class);
    }

    private Reply applyOutOfTime(TopicOperation<?> operation) {
        CommandBatch batch = new CommandBatch(2, topics.redis.state().appliedIndex() + 1);
        Batches.write(batch, 0, 0, TopicCommands.lineOf(operation, topics.limits));
        EntryWriter writer = new EntryWriter();
        writer.begin(topics.redis.nowMillis(), 1);
        writer.add(new Section.ScriptLimit(0, 0, true));
        writer.add(batch);
        return Entries.apply(topics.redis.state(), writer.finish()).getLast();
    }
}
