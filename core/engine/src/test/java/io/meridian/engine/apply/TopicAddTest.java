// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.apply.TopicReplicas.Stored;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.model.CommandPolicy;
import io.meridian.engine.topic.model.TopicLimits;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** TOPIC.ADD on its own, in transactions and in scripts. */
class TopicAddTest {
    private final TopicReplicas group = new TopicReplicas(1);

    @Test
    void aRecordHasItsKeyTimestampAndHeaders() {
        group.run("TOPIC.ADD orders first").isArray(0, 0);
        group.run("TOPIC.ADD orders KEY key k timestamp 5 HEADER a 1 HEADER b 2 PARTITION 0")
                .isArray(0, 1);
        group.run("TOPIC.ADD orders '' KEY k TOMBSTONE").isArray(0, 2);

        assertThat(group.records("orders", 0))
                .containsExactly(
                        new Stored(0, "null", "first", Map.of()),
                        new Stored(1, "k", "KEY", Map.of("a", "1", "b", "2")),
                        new Stored(2, "k", "null", Map.of()));
        assertThat(group.appends())
                .extracting(append -> append.header().maxTimestamp())
                .containsExactly(group.millis, 5L, group.millis);
    }

    @Test
    void recordsWithoutAKeyReachAllPartitions() {
        var _ = group.run(new EnsureTopic("spread", 3));

        var _ = group.write(0, Collections.nCopies(40, group.line("TOPIC.ADD spread x")));

        for (int partition = 0; partition < 3; partition++) {
            assertThat(group.records("spread", partition)).isNotEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "t v KEY",
                "t v HEADER a",
                "t v OTHER 1",
                "t v PARTITION -1",
                "t v PARTITION 1",
                "t v PARTITION 4294967296",
                "t v TIMESTAMP -1",
                "t v TIMESTAMP 9000000000000",
                "t v KEY k TOMBSTONE",
                "t '' TOMBSTONE",
                "a/b v",
                "'' v"
            })
    void aRefusedRecordCreatesNothing(String arguments) {
        assertThat(group.run("TOPIC.ADD " + arguments).reply())
                .isInstanceOfSatisfying(
                        Reply.Failure.class,
                        failure -> assertThat(failure.code()).isEqualTo("ERR"));
        assertThat(group.state.size()).isZero();
        assertThat(group.appends()).isEmpty();
    }

    @Test
    void commandsAndScriptsFollowTheAttachedPolicy() {
        String script = "EVAL \"return redis.call('TOPIC.ADD', 'scripted', 'v', 'PARTITION', 2)\" 0";
        group.policy = new CommandPolicy(TopicLimits.DEFAULT, 0);
        group.run("TOPIC.ADD plain v").fails("ERR topic plain does not exist");
        assertThat(group.run(script).reply()).asString().contains("topic scripted does not exist");

        group.policy = new CommandPolicy(new TopicLimits(4, 100), 3);

        group.run(script).isArray(2, 0);
        group.run("TOPIC.ADD plain v").fails("ERR the database may have 4 partitions, and already has 3");
        assertThat(group.run(script).reply()).asString().contains("disk quota of 100");
    }

    @Test
    void aTransactionStoresEachRecordOnce() {
        group.exec("SET order 1", "TOPIC.ADD orders a", "TOPIC.ADD orders b")
                .isArray(Reply.OK, List.of(0, 0), List.of(0, 1));

        assertThat(group.records("orders", 0)).extracting(Stored::value).containsExactly("a", "b");
    }

    @Test
    @Tag("long")
    void aTransactionHoldsAThousandSmallRecordsButNotTenThousand() {
        assertThat(group.exec(Collections.nCopies(1_000, "TOPIC.ADD t v").toArray(String[]::new))
                        .items())
                .hasSize(1_000);
        assertThat(group.exec(Collections.nCopies(10_000, "TOPIC.ADD t v").toArray(String[]::new))
                        .reply())
                .asString()
                .contains("EXECABORT");
        assertThat(group.appends()).hasSize(1_000);
    }

    @Test
    void aRefusedRecordAbortsItsWholeTransaction() {
        group.policy = new CommandPolicy(new TopicLimits(10, 100), 1);

        assertThat(group.exec("SET order 1", "TOPIC.ADD orders a", "TOPIC.ADD orders b")
                        .reply())
                .asString()
                .contains("EXECABORT", "disk quota");
        assertThat(group.exec("SET order 1", "TOPIC.ADD orders " + "x".repeat(1_100_000))
                        .reply())
                .asString()
                .contains("EXECABORT", "max.message.bytes");

        assertThat(group.state.size()).isZero();
        assertThat(group.appends()).isEmpty();
    }

    @Test
    void aScriptThatUsesUpTheQuotasDoesNotCostItsTransactionARecord() {
        group.policy = new CommandPolicy(new TopicLimits(1, 100), 1);

        group.exec("EVAL \"return redis.call('TOPIC.ADD', 'other', 'a')\" 0", "TOPIC.ADD orders b")
                .isArray(List.of(0, 0), List.of(0, 0));
    }

    @Test
    @Tag("long")
    void theRecordsOfOneScriptAreBounded() {
        String loop = "local v = string.rep('x', 1000000) for i = 1, 1000 do redis.call('TOPIC.ADD', 't', v) end";

        assertThat(group.run("EVAL \"" + loop + "\" 0").reply()).asString().contains("OOM");
        assertThat(group.appends()).hasSizeLessThan(70);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            +@all ~*                | true
            +@stream ~topic:orders  | true
            +@write %W~topic:*      | true
            +@all %R~topic:orders   | false
            +@all ~orders           | false
            +@all ~topic:orders:*   | false
            +@read ~*               | false
            """)
    void theUserNeedsWriteAccessToTheKeyOfTheTopic(String rules, boolean isAllowed) {
        assertThat(TopicReplicas.allows(rules, "TOPIC.ADD orders v KEY k")).isEqualTo(isAllowed);
    }
}
