// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Execution;
import io.meridian.engine.family.AllCommands;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** PUBLISH and scripts count subscribers from the reports that nodes write to the log. */
class SubscriberTableTest {
    private static final String PUBLISHES = "EVAL return(redis.call('publish','news','m')) 0";
    private static final String COUNTS = "EVAL return(redis.pcall('pubsub','numsub','news')) 0";

    private final Entries entries = new Entries();
    private GroupState state = GroupState.initialized(AllCommands.TABLE, 7, 1, FeatureLevels.LEVEL_2);

    private Reply run(String line) {
        return apply(state, entries.entry(1_000, entries.batch(line))).getFirst();
    }

    private void report(String words) {
        assertThat(run("MERIDIAN PUBSUB-REPORT " + words)).isEqualTo(Reply.OK);
    }

    private long receivers() {
        return ((Reply.Int) run("PUBLISH news m")).value();
    }

    @Test
    void channelsAndMatchingPatternsOfAllNodesCount() {
        report("a 1 FULL CHANNEL news 2 PATTERN n* 3 PATTERN x* 50 SHARD news 7");
        report("b 2 FULL CHANNEL news 10 CHANNEL other 1 PATTERN n* 1");

        assertThat(receivers()).isEqualTo(16);
        assertThat(run("SPUBLISH news m")).isEqualTo(Reply.Int.of(7));
        assertThat(run(PUBLISHES)).isEqualTo(Reply.Int.of(16));
        assertThat(run(COUNTS)).isEqualTo(new Reply.Array(List.of(Reply.Bulk.of("news"), Reply.Int.of(12))));
        assertThat(run("EVAL return(redis.call('pubsub','numpat')) 0")).isEqualTo(Reply.Int.of(2));
        assertThat(run("EVAL return(redis.call('pubsub','channels','o*')) 0"))
                .isEqualTo(new Reply.Array(List.of(Reply.Bulk.of("other"))));
    }

    @Test
    void levelOneKeepsItsReleasedReplies() {
        state = GroupState.initialized(AllCommands.TABLE, 7, 1, FeatureLevels.BASE);

        assertThat(run(PUBLISHES)).isEqualTo(Reply.ZERO);
        assertThat(((Reply.Failure) run(COUNTS)).line()).isEqualTo(Execution.NOT_ALLOWED.line());
    }

    @Test
    void updatesNeedAFullReportFromTheSameProcess() {
        assertThat(run("MERIDIAN PUBSUB-REPORT a 1 CHANGES CHANNEL news 1")).isInstanceOf(Reply.Failure.class);
        report("a 1 FULL CHANNEL news 2 PATTERN n* 3");
        assertThat(run("MERIDIAN PUBSUB-REPORT a 2 CHANGES CHANNEL news 9")).isInstanceOf(Reply.Failure.class);
        report("a 1 CHANGES CHANNEL news 1 PATTERN n* 0");
        assertThat(receivers()).isOne();

        report("a 2 FULL PATTERN *s 4");
        assertThat(receivers()).isEqualTo(4);
    }

    @Test
    void anUnreachableNodeCountsAgainWhenItIsBack() {
        report("a 1 FULL CHANNEL news 2");
        run("MERIDIAN PUBSUB-NODE a 1 UNREACHABLE");
        assertThat(receivers()).isZero();

        run("MERIDIAN PUBSUB-NODE a 1 REACHABLE");
        run("MERIDIAN PUBSUB-NODE a 99 GONE");
        assertThat(receivers()).isEqualTo(2);

        run("MERIDIAN PUBSUB-NODE a 1 GONE");
        assertThat(receivers()).isZero();
        assertThat(state.memoryBytes()).isZero();
    }

    @Test
    void aSnapshotHasTheTable() throws IOException {
        report("a 1 FULL CHANNEL news 2 PATTERN n* 3 SHARD s 1");
        report("b 2 FULL CHANNEL news 10");
        run("MERIDIAN PUBSUB-NODE b 2 UNREACHABLE");
        GroupState saved = state;

        state = SnapshotTest.load(SnapshotTest.save(saved));

        assertThat(state.digest()).isEqualTo(saved.digest());
        assertThat(state.memoryBytes()).isPositive().isEqualTo(saved.memoryBytes());
        assertThat(receivers()).isEqualTo(5);
    }

    @Test
    void patternMatchingIsBoundedAndExactSubscribersStillCount() {
        String channel = "n".repeat(30_000);
        report("a 1 FULL CHANNEL " + channel + " 1000 "
                + IntStream.range(0, 500)
                        .mapToObj(i -> "PATTERN *[n" + i + "]* 1")
                        .collect(Collectors.joining(" ")));

        long receivers = ((Reply.Int) run("PUBLISH " + channel + " m")).value();

        assertThat(receivers).isBetween(1_001L, 1_100L);
        assertThat(receivers()).isEqualTo(500);
    }

    @Test
    void theCountsOfANodeHaveAMemoryLimit() {
        for (int i = 0; i < 200; i++) {
            report("a 1 " + (i == 0 ? "FULL" : "CHANGES") + " CHANNEL " + i + "n".repeat(30_000) + " 1");
        }

        assertThat(state.memoryBytes()).isBetween(3L << 20, 4L << 20);
    }

    @Test
    void theNumberOfPatternsPerNodeIsBounded() {
        report("a 1 FULL "
                + IntStream.range(0, 4_100)
                        .mapToObj(i -> "PATTERN [n" + i + "]* 1")
                        .collect(Collectors.joining(" ")));

        assertThat(receivers()).isEqualTo(4_096);
    }
}
