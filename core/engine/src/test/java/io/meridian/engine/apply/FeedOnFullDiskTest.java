// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.TopicReplicas.Stored;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.testing.Batches;
import io.meridian.engine.topic.admin.Maintain;
import org.junit.jupiter.api.Test;

/** A change feed in the entries of a leader that lacks disk space. */
class FeedOnFullDiskTest {
    private final TopicReplicas group = new TopicReplicas(1);

    private void runOnFullDisk(Args line) {
        CommandBatch batch = group.entries.batch();
        Batches.write(batch, 0, 0, line);
        EntryWriter writer = new EntryWriter();
        writer.begin(group.millis, 1);
        writer.add(new Section.DiskFull());
        writer.add(batch);
        var _ = group.apply(writer.finish());
    }

    @Test
    void aFeedIsSuspendedUntilTheDiskHasSpaceAndThenReportsAnOverflow() {
        group.run("TOPIC.FEED ADD changes *").is(Reply.OK);
        group.run("SET a 1").is(Reply.OK);

        runOnFullDisk(group.line("DEL a"));
        group.millis += 10_000;
        runOnFullDisk(TopicCommands.lineOf(new Maintain(), group.policy.limits()));
        assertThat(group.records("changes", 0)).hasSize(1);

        group.millis += 10_000;
        assertThat(group.state.topics().maintenance().of(0)).isLessThanOrEqualTo(group.millis);
        var _ = group.run(new Maintain());
        group.run("SET b 1").is(Reply.OK);
        assertThat(group.records("changes", 0))
                .extracting(Stored::summary)
                .containsExactly("a= set", "=overflow overflow", "b= set");
    }
}
