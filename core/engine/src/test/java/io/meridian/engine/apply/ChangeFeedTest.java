// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.TopicReplicas.Stored;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.dump.ImportBatch;
import io.meridian.engine.family.dump.MoveCommands;
import io.meridian.engine.family.dump.MoveCommands.Step;
import io.meridian.engine.family.dump.RestoreCommands;
import io.meridian.engine.family.topic.TestTopics;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.keyspace.OutboundKeys;
import io.meridian.engine.ordered.HiddenKeyspace;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.testing.Answer;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.differential.Draw;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.TopicState;
import io.meridian.engine.topic.admin.AdminOperations;
import io.meridian.engine.topic.admin.Maintain;
import io.meridian.engine.topic.model.CommandPolicy;
import io.meridian.engine.topic.model.Topic;
import io.meridian.engine.topic.model.TopicConfig;
import io.meridian.engine.topic.model.TopicLimits;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The records that apply makes of changed keys. {@link TopicReplicas} checks that all replicas make the same. */
class ChangeFeedTest {
    private final TopicReplicas group = new TopicReplicas(1);
    private int seen;

    private void feed(String arguments) {
        group.run("TOPIC.FEED ADD changes " + arguments).is(Reply.OK);
    }

    /** The records of the first partition since the last call. */
    private List<Stored> next() {
        List<Stored> all = group.records("changes", 0);
        List<Stored> added = all.subList(seen, all.size());
        seen = all.size();
        return added;
    }

    private void assertNext(String... summaries) {
        assertThat(next()).extracting(Stored::summary).containsExactly(summaries);
    }

    private Stored recordOf(String command) {
        var _ = group.run(command);
        return next().getLast();
    }

    private List<Args> lines(String... commands) {
        return Stream.of(commands).map(group::line).toList();
    }

    @Test
    void eachChangeOfAnEntryIsARecordOfOneBatch() {
        feed("user:* WITHVALUES");

        var _ = group.write(
                0,
                lines(
                        "SET user:1 a",
                        "SET other b",
                        "APPEND user:1 b",
                        "RENAME user:1 user:2",
                        "DEL user:2",
                        "DEL user:3"));
        var _ = group.write(1, lines("SET user:1 elsewhere", "FLUSHDB"));

        assertNext(
                "user:1=a set",
                "user:1=ab append",
                "user:1=null rename_from",
                "user:2=ab rename_to",
                "user:2=null del");
        assertThat(group.appends()).hasSize(1);
    }

    @Test
    void aTransactionOrScriptHasOneRecordForEachKey() {
        feed("* WITHVALUES");

        var _ = group.exec("INCR a", "SET b 1", "INCR a", "PEXPIRE a 5000", "DEL b");
        var _ = group.run("EVAL \"for i = 1, 100 do redis.call('INCR', 'c') end error('late')\" 0");

        assertNext("a=2 incrby,expire", "b=null set,del", "c=100 incrby");
    }

    @Test
    void aFeedWithoutValuesTellsPresentKeysFromDeletedOnes() {
        feed("*");

        assertThat(recordOf("SET a secret PX 500"))
                .isEqualTo(
                        new Stored(0, "a", "", Map.of("events", "set,expire", "type", "string", "expires", "1000500")));
        assertThat(recordOf("DEL a")).isEqualTo(new Stored(1, "a", "null", Map.of("events", "del")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            HSET k a 1 'b"' 2        | {"a":"1","b\\"":"2"}
            RPUSH k a b              | ["a","b"]
            SADD k a                 | ["a"]
            ZADD k 1.5 a inf b       | {"a":1.5,"b":"inf"}
            JSON.SET k $ '{"a":[1]}' | {"a":[1]}
            """)
    void collectionsAreJson(String command, String json) {
        feed("* WITHVALUES");

        Stored record = recordOf(command);

        assertThat(record.value()).isEqualTo(json);
        assertThat(record.headers()).containsEntry("format", "json");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RPUSH k \"\\xff\"", "XADD k 1-1 a b"})
    void whatJsonCannotHoldIsADumpPayload(String command) {
        feed("* WITHVALUES");

        Stored record = recordOf(command);

        assertThat(record.headers()).containsEntry("format", "dump");
        group.run("DUMP k").is(Bytes.of(record.value().getBytes(StandardCharsets.ISO_8859_1)));
    }

    @Test
    void pollingAStreamIsNoChange() {
        feed("*");
        group.run("XGROUP CREATE s g $ MKSTREAM").is(Reply.OK);
        group.run("XGROUP CREATECONSUMER s g c").is(1);
        var _ = next();

        var _ = group.run("XREADGROUP GROUP g c STREAMS s >");

        assertNext();
    }

    @Test
    void expiryAndEvictionAreReportedOnce() {
        feed("* WITHVALUES");
        var _ = group.write(
                0, lines("SET a 1 PX 10", "SET b 1 PX 10", "SET c 1", "HSET h f 1 g 2", "HPEXPIRE h 10 FIELDS 1 f"));
        var _ = next();
        group.millis += 20;

        var _ = group.run("SET b 2");
        var _ = group.apply(group.entries.expire(group.millis, 100));
        EntryWriter eviction = new EntryWriter();
        eviction.begin(group.millis, 1);
        eviction.add(new Section.Evict(0, 0, group.state.version(), List.of(Bytes.of("c"))));
        var _ = group.apply(eviction.finish());

        assertNext("b=2 expired,set", "a=null expired", "h={\"g\":\"2\"} hexpired", "c=null evicted");
    }

    @Test
    void aFlushOrSwapIsOneRecordInEachPartition() {
        var _ = group.run(new EnsureTopic("changes", 2));
        feed("*");

        var _ = group.exec("SET a 1", "FLUSHALL");
        var _ = group.write(0, lines("FLUSHDB", "SWAPDB 1 2", "SWAPDB 1 0"));

        for (int partition = 0; partition < 2; partition++) {
            assertThat(group.records("changes", partition))
                    .extracting(Stored::summary)
                    .containsExactly("=flushdb flushdb", "=swapdb swapdb");
        }
    }

    @Test
    @Tag("long")
    void largeValuesAreOmitted() {
        feed("* WITHVALUES");
        assertThat(recordOf("SETRANGE large 2000000 x")).satisfies(record -> {
            assertThat(record.value()).isEmpty();
            assertThat(record.headers()).containsEntry("format", "omitted");
        });
        group.run("DEL large").is(1);

        var _ = group.write(0, Collections.nCopies(30, group.line("SETRANGE fits 1000000 x")));

        assertThat(next())
                .filteredOn(record -> record.key().equals("fits"))
                .hasSize(30)
                .filteredOn(record -> "raw".equals(record.headers().get("format")))
                .hasSize(17);
        assertThat(group.appends())
                .allMatch(append -> append.header().totalBytes() <= TopicConfig.DEFAULT.batchBytesMax());
    }

    @Test
    @Tag("long")
    void tooManyChangesBecomeAnOverflow() {
        feed("*");
        String loop =
                "local k = string.rep('x', 1000000) for i = 1, 70 do redis.call('SET', k .. i, 1) redis.call('DEL', k .. i) end";

        group.run("EVAL \"" + loop + " return 1\" 0").is(1);
        var _ = group.run("SET a 1");

        assertNext("=overflow overflow", "a= set");
    }

    @Test
    void aFeedOverTheQuotaLosesItsOldestRecordsAndRefusesNothing() {
        group.policy = new CommandPolicy(new TopicLimits(10, 2_000), 1);
        feed("* WITHVALUES");

        for (int i = 0; i < 60; i++) {
            group.run("SET k " + "x".repeat(400)).is(Reply.OK);
            group.millis += 2_000;
            if (group.state.topics().maintenance().of(0) <= group.millis) {
                var _ = group.run(new Maintain());
            }
            // The last ten seconds stay, and at most forty.
            assertThat(group.records("changes", 0)).hasSizeBetween(Math.min(i + 1, 4), 20);
        }

        assertThat(group.records("changes", 0).getLast().offset()).isEqualTo(59);
    }

    @Test
    void aFeedFarOverTheQuotaIsSuspendedAndThenReportsAnOverflow() {
        group.policy = new CommandPolicy(new TopicLimits(10, 100_000), 1);
        feed("* WITHVALUES");
        group.run("SETRANGE k 500000 x");

        for (int i = 0; i < 20; i++) {
            group.run("SETBIT k 1 " + (i + 1) % 2);
        }
        assertThat(group.records("changes", 0)).hasSize(3);

        for (int i = 0; i < 4; i++) {
            group.millis += 10_000;
            var _ = group.run(new Maintain());
        }
        group.run("DEL k");
        assertThat(group.records("changes", 0))
                .extracting(record -> record.headers().get("events"))
                .containsExactly("overflow", "del");
    }

    @Test
    void aSmallFeedKeepsItsRecordsWhenAnotherTopicFillsTheQuota() {
        group.policy = new CommandPolicy(new TopicLimits(10, 100_000), 1);
        feed("* WITHVALUES");
        group.run("SET first v");
        group.run("TOPIC.ADD clicks " + "x".repeat(99_600));

        for (int i = 0; i < 6; i++) {
            group.run("SET k " + i);
            group.millis += 10_000;
            var _ = group.run(new Maintain());
        }

        assertThat(group.records("changes", 0)).hasSize(7);
    }

    @Test
    void aFeedLearnsOfARaisedQuota() {
        group.policy = new CommandPolicy(new TopicLimits(10, 100_000), 1);
        feed("* WITHVALUES");
        group.policy = new CommandPolicy(new TopicLimits(10, 100_000_000), 1);
        group.run("SETRANGE k 500000 x");
        group.millis += 10_000;
        var _ = group.run(new Maintain());

        for (int i = 0; i < 5; i++) {
            group.run("SETBIT k 1 " + (i + 1) % 2);
        }

        assertThat(group.records("changes", 0)).hasSize(6);
    }

    @Test
    void theCopyThatCompactionStagesCostsAFeedNoRecords() {
        TestTopics topics = new TestTopics();
        topics.limits = new TopicLimits(10, 1_000);
        topics.redis.run("TOPIC.FEED ADD changes *").is(Reply.OK);
        topics.redis.run("SET k v").is(Reply.OK);
        topics.writeFiles();
        Bytes copy = topics.batch("x".repeat(1_000)).build();
        EntryContext at = new EntryContext(0, topics.redis.nowMillis(), 0);
        TopicState state = TopicCommands.stateOf(topics.redis.state().keyspace(0, 0, at), topics.limits);
        Segment staged =
                state.write(Segment.empty(1, 0, 0), BatchHeader.of(copy), copy.slice(BatchHeader.BYTES, copy.length()));
        state.tables().put(Segment.TABLE, TopicState.STAGED_SEGMENT, staged);
        topics.redis.pass(20_000);

        var _ = topics.run(new Maintain());

        assertThat(topics.log("changes", 0).partition().startOffset()).isZero();
    }

    @Test
    void aRestoreMakesNoRecordsAndItsFeedContinues() {
        feed("*");
        ByteWriter backup = new ByteWriter(256);
        HiddenKeyspace rows = group.state.view(0, 0, group.millis, 0).hiddenKeys();
        for (var row = rows.ceiling(Bytes.EMPTY);
                row != null;
                row = rows.ceiling(Key.ofBytes(row.key()).next().bytes())) {
            ImportBatch.write(backup, HiddenKeyspace.NUMBER, List.of(row.key(), row.value()));
        }
        ImportBatch.write(backup, 0, CommandLine.split("SET restored 1"));
        long commands = group.state.size(0) + 1;

        var _ = group.write(
                0,
                List.of(
                        group.line("SET replaced 1"),
                        RestoreCommands.lockLine(1, 0, "us/0", Layout.first("us/0"), Bytes.EMPTY),
                        RestoreCommands.flushLine(1),
                        RestoreCommands.loadLine(1, 0, backup.toBytes()),
                        RestoreCommands.unlockLine(1, commands),
                        group.line("INCR restored")));

        group.run("GET restored").is("2");
        assertNext("restored= incrby");
    }

    @Test
    void aFeedEndsWithItsTopicAlsoWithinAnEntry() {
        feed("*");
        Args delete =
                TopicCommands.lineOf(new AdminOperations.DeleteTopic(Topic.Ref.of("changes")), TopicLimits.DEFAULT);

        var _ = group.write(0, List.of(group.line("SET a 1"), delete, group.line("SET b 1")));
        var _ = group.run(new EnsureTopic("changes", 1));
        var _ = group.run("SET c 1");

        group.run("TOPIC.FEED LIST").isArray();
        assertNext();
    }

    @Test
    void feedsAreListedReplacedOnlyExplicitlyAndLimited() {
        feed("a* WITHVALUES");
        feed("a* withvalues");
        group.run("TOPIC.FEED ADD changes b*").fails("ERR topic changes already has another feed");
        group.run("TOPIC.FEED ADD other b* VALUES").failsWith(Errors.SYNTAX);
        group.run("TOPIC.FEED ADD other ''").fails("ERR the pattern must have 1 to 256 bytes");
        new Answer("", group.run("TOPIC.FEED LIST").items().getFirst())
                .isPairs(
                        "topic",
                        "changes",
                        "db",
                        0,
                        "pattern",
                        "a*",
                        "values",
                        new Reply.Truth(true),
                        "complete",
                        new Reply.Truth(true));

        var _ = group.write(0, lines("SET a 1", "TOPIC.FEED DEL changes", "SET a 2"));

        assertNext("a=1 set");
        group.run("TOPIC.FEED DEL changes").is(0);
        IntStream.range(0, 16)
                .forEach(i -> group.run("TOPIC.FEED ADD t" + i + " *").is(Reply.OK));
        group.run("TOPIC.FEED ADD last *").fails("ERR a database can have at most 16 feeds");
    }

    @Test
    void aMoveRepeatsNoEventAndLosesNoExpiry() {
        Layout from = Layout.first("us/0");
        Layout to = from.moved(Bytes.EMPTY, "eu/0");
        TopicReplicas target = new TopicReplicas(2);
        feed("*");
        var _ = group.run("SET a 1 PX 10");
        step(group, "us/0", Step.ADOPT, from);
        step(target, "eu/0", Step.ADOPT, from);
        step(target, "eu/0", Step.EXPECT, from);
        OutboundKeys outbound = group.state.beginOutboundKeys(0, from, to, "eu/0");

        var _ = group.write(
                0, List.of(group.line("SET b 1"), MoveCommands.line(Step.LEAVE, "us/0", revisionOf(group), to)));
        while (!outbound.isScanComplete()) {
            send(outbound.takeNext(), target);
        }
        send(outbound.takeChanged(), target);
        send(outbound.takeRound(group.millis), target);
        step(target, "eu/0", Step.OPEN, to);
        outbound.close();
        for (TopicReplicas each : List.of(group, target)) {
            each.millis += 20;
            var _ = each.apply(each.entries.expire(each.millis, 100));
        }

        assertThat(group.appends()).hasSize(2);
        assertThat(target.records("changes", 0))
                .containsExactly(new Stored(2, "a", "null", Map.of("events", "expired")));
    }

    @Test
    void aSplitDatabaseRefusesAFeed() {
        Layout from = Layout.first("us/0");
        step(group, "us/0", Step.ADOPT, from);
        step(group, "us/0", Step.LEAVE, from.moved(Bytes.of("eu:"), "eu/0"));

        assertThat(group.run("TOPIC.FEED ADD changes *").reply())
                .asString()
                .contains("CROSSREGION a change feed needs");
    }

    /** As after a failover that has lost the end of the feed, and the move that followed it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFeedReportsOverflowsForAsLongAsItsDatabaseIsSplit(boolean hasMovedBefore) {
        Layout whole = Layout.first("us/0");
        Layout split = whole.moved(Bytes.of("eu:"), "eu/0");
        feed("*");
        if (hasMovedBefore) {
            step(group, "us/0", Step.ADOPT, whole);
        }
        passSeconds(100);

        step(group, "us/0", Step.ADOPT, split);
        passSeconds(1);
        assertNext("=overflow overflow");
        var _ = group.run("SET a 1");
        passSeconds(50);
        assertNext("a= set");
        passSeconds(20);
        assertNext("=overflow overflow");

        step(group, "us/0", Step.SWEEP, split);
        step(group, "us/0", Step.SWEEP, split);
        step(group, "us/0", Step.EXPECT, split);
        step(group, "us/0", Step.OPEN, split.moved(Bytes.of("eu:"), "us/0"));
        passSeconds(200);
        assertNext("=overflow overflow");
    }

    /** Runs the maintenance only when it is due, as a leader does. */
    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            group.millis += 1_000;
            if (group.state.topics().maintenance().of(0) <= group.millis) {
                var _ = group.run(new Maintain());
            }
        }
    }

    private static void send(OutboundKeys.Batch batch, TopicReplicas target) {
        ByteWriter out = new ByteWriter(256);
        batch.writeTo(out);
        var _ = target.write(0, List.of(MoveCommands.line(revisionOf(target), out.toBytes(), true)));
    }

    private static void step(TopicReplicas of, String name, Step step, Layout layout) {
        assertThat(of.write(0, List.of(MoveCommands.line(step, name, revisionOf(of), layout))))
                .singleElement()
                .isInstanceOf(Reply.Bulk.class);
    }

    private static long revisionOf(TopicReplicas of) {
        KeyOwnership ownership = of.state.ownerships().get(0);
        return ownership == null ? 0 : ownership.revision();
    }

    @Test
    @Tag("long")
    void replayingTheRecordsOfRandomCommandsYieldsTheKeys() {
        long seed = Long.getLong("seed", new Random().nextLong());
        System.out.println("ChangeFeedTest seed " + seed);
        Draw draw = new Draw(seed);
        feed("* WITHVALUES");

        for (int entry = 0; entry < 40; entry++) {
            var _ = group.write(
                    0, Stream.generate(() -> randomWrite(draw)).limit(20).toList());
            group.millis += draw.below(2_000);
            var _ = group.apply(group.entries.expire(group.millis, Integer.MAX_VALUE));
        }

        Map<String, String> replayed = new TreeMap<>();
        for (Stored record : next()) {
            if (record.key().isEmpty()) {
                replayed.clear();
            } else if (record.value().equals("null")) {
                replayed.remove(record.key());
            } else {
                replayed.put(record.key(), record.value());
            }
        }
        Map<String, String> actual = new TreeMap<>();
        group.state.view(0, 0, group.millis, 0).forEach((key, _) -> actual.put(key.toString(), "") == null);
        // Renaming a key and renaming it back makes the feed report its present value.
        actual.replaceAll((key, _) -> {
            var _ = group.exec("RENAME " + key + " spare", "RENAME spare " + key);
            return next().getFirst().value();
        });
        assertThat(replayed).isEqualTo(actual);
    }

    private Args randomWrite(Draw draw) {
        String command = draw.oneOf(
                "SET K V",
                "SET K V PX 1500",
                "APPEND K V",
                "SETBIT K 7 1",
                "BITFIELD K INCRBY u8 0 1",
                "GETDEL K",
                "DEL K K",
                "PEXPIRE K 900",
                "RENAME K K",
                "COPY K K REPLACE",
                "MOVE K 1",
                "RPUSH K V V",
                "LPOP K",
                "LMOVE K K LEFT RIGHT",
                "SADD K V",
                "SPOP K",
                "SUNIONSTORE K K K",
                "ZADD K 1 V",
                "ZPOPMIN K",
                "HSET K V V",
                "HDEL K V",
                "HPEXPIRE K 900 FIELDS 1 V",
                "PFADD K V",
                "JSON.SET K $ [1,2]",
                "JSON.ARRPOP K $",
                "JSON.DEL K $[0]",
                draw.below(20) == 0 ? "FLUSHDB" : "INCR K");
        return group.line(Stream.of(command.split(" "))
                .map(word -> word.equals("K") ? "k" + draw.below(30) : word.equals("V") ? "v" + draw.below(3) : word)
                .collect(Collectors.joining(" ")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            +@all ~*                      | true
            +@all %R~* ~topic:changes     | true
            +@all %R~*                    | false
            +@all ~user:* ~topic:*        | false
            +@all %W~*                    | false
            +@all -@dangerous ~*          | false
            +@stream +@write ~*           | false
            +@all -dump ~*                | false
            +@all -scan ~*                | false
            +@all ~topic:* (+@read %R~*)  | false
            """)
    void onlyAUserWhoCouldCopyAllKeysToTheTopicAddsAFeed(String rules, boolean isAllowed) {
        assertThat(TopicReplicas.allows(rules, "TOPIC.FEED ADD changes user:*")).isEqualTo(isAllowed);
    }
}
