// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.acl.AclUser;
import io.meridian.engine.command.Permissions;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.ordered.Tables;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.queue.inspect.ReadOverview;
import io.meridian.engine.queue.model.Callback;
import io.meridian.engine.queue.model.FlowControl;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.Redacted;
import io.meridian.engine.queue.model.Target;
import io.meridian.engine.queue.model.UrlGroup;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.RedisCli;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QueueClientCommandsTest {
    private static final String PUBLISH = "QUEUE.PUBLISH https://example.com/hook ";

    private final TestQueue queue = new TestQueue();
    private final RedisCli redis = queue.redis;

    private Message publish(String arguments) {
        String id = redis.run(PUBLISH + arguments).text();
        return queue.state().messages().find(id).orElseThrow().message();
    }

    private void addGroup(String name, List<Header> defaults, String... urls) {
        List<UrlGroup.Endpoint> endpoints =
                Stream.of(urls).map(url -> new UrlGroup.Endpoint("", url)).toList();
        new Tables(redis.state()
                        .keyspace(0, 0, new EntryContext(0, redis.nowMillis(), 0))
                        .hiddenKeys())
                .put(QueueTables.URL_GROUPS, Key.of(name), new UrlGroup(name, 1, 1, endpoints, defaults));
    }

    @Test
    void everyOptionReachesTheMessage() {
        Message message = publish("job method put HEADER X-A 1 HEADER X-A 2 HEADER Host other DELAY 250ms TIMEOUT 5"
                + " RETRIES 7 RETRYDELAY '1 + retried' QUEUE line FLOW key 'rate=2, period=1m' LABEL a LABEL b"
                + " CALLBACK https://example.com/each FAILURECALLBACK https://example.com/last REDACT headers[X-A]"
                + " FOLLOWREDIRECTS true");

        List<Header> headers = List.of(new Header("X-A", "1"), new Header("X-A", "2"));
        Function<String, Optional<Callback>> callback = path -> Optional.of(
                new Callback(Target.of("https://example.com/" + path).withRetries(7, ""), 0));
        assertThat(message.spec())
                .isEqualTo(TestQueue.spec("job")
                        .withTarget(new Target(
                                "https://example.com/hook", "PUT", headers, 5_000, 7, "1 + retried", Optional.of(true)))
                        .withQueue("line")
                        .withFlowControl(Optional.of(new FlowControl("key", 0, 2, 60_000)))
                        .withLabels(List.of("a", "b"))
                        .withCallbacks(callback.apply("each"), callback.apply("last"))
                        .withRedacted(new Redacted(false, false, List.of("X-A"))));
        assertThat(message.notBeforeMillis()).isEqualTo(redis.nowMillis() + 250);
        assertThat(publish("job NOTBEFORE 2000000001.5 DELAY 1h").notBeforeMillis())
                .isEqualTo(RedisCli.START_MILLIS + 1_500);
    }

    @Test
    void duplicateGetsTheFirstIdWithinItsWindow() {
        Message first = publish("a DEDUP order:1 DEDUPWINDOW 2s");
        redis.pass(1_999);
        assertThat(publish("b DEDUP order:1")).isEqualTo(first);
        redis.pass(1);
        assertThat(publish("b DEDUP order:1")).isNotEqualTo(first);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "NOSUCH 1",
                "DELAY",
                "DELAY 5",
                "DELAY 2y",
                "NOTBEFORE soon",
                "METHOD TRACE",
                "HEADER a",
                "HEADER a \"b\\r\\nc: d\"",
                "HEADER 'a b' c",
                "RETRIES -1",
                "RETRIES 101",
                "RETRYDELAY 1+",
                "DEDUP ''",
                "DEDUP \"\\xff\"",
                "DEDUPWINDOW 0s",
                "FOLLOWREDIRECTS maybe",
                "QUEUE a/b",
                "FLOW key period=1s",
                "CALLBACK group",
                "LABEL a,b",
                "REDACT url"
            })
    void badOptionStoresNothing(String option) {
        assertThat(redis.run(PUBLISH + "job " + option).reply())
                .isInstanceOfSatisfying(
                        Reply.Failure.class,
                        failure -> assertThat(failure.code()).isEqualTo("ERR"));
        assertThat(redis.state().size(0)).isZero();
    }

    @Test
    void groupGetsAMessageForEachEndpointUnlessItHasDefaults() {
        addGroup("plain", List.of(), "https://example.com/1", "https://example.com/2");
        addGroup("tuned", List.of(new Header("Upstash-Retries", "0")), "https://example.com/1");

        assertThat(redis.run("QUEUE.PUBLISH plain job").items()).hasSize(2).doesNotHaveDuplicates();
        redis.run("QUEUE.PUBLISH tuned job")
                .fails("ERR URL group tuned has default headers, which only the HTTP API can apply");
        redis.run("QUEUE.PUBLISH other job").fails("ERR URL group other not found");
        assertThat(queue.claim()).hasSize(2);
    }

    @Test
    void batchIsBoundedInMessagesAndInCopiedBytes() {
        addGroup(
                "wide",
                List.of(),
                IntStream.range(0, 100)
                        .mapToObj(i -> "https://example.com/" + i)
                        .toArray(String[]::new));
        Publication small = Publication.of(MessageSpec.of(Target.of("wide"), Bytes.EMPTY));
        Publication large = small.withSpec(small.spec().withBody(Bytes.of(new byte[400_000])));

        assertThatThrownBy(() -> queue.run(new Publish(Collections.nCopies(11, small))))
                .hasMessageStartingWith("PRECONDITION quota maxBatchMessages exceeded");
        assertThatThrownBy(() -> queue.run(new Publish(List.of(large, large))))
                .hasMessageStartingWith("PRECONDITION quota maxFanOutSize exceeded");
        assertThat(queue.state().totals().current().unfinished()).isZero();
        var _ = queue.run(new Publish(Collections.nCopies(10, small)));
        assertThat(queue.state().totals().current().unfinished()).isEqualTo(Publish.MESSAGES_MAX);
    }

    @Test
    void infoCountsEachStage() {
        Stream.of("a", "b RETRIES 0", "c", "d DELAY 1h").forEach(this::publish);
        List<Delivery> claimed = queue.claim();
        queue.respond(claimed.get(0), 200);
        queue.respond(claimed.get(1), 500);

        long memoryBytes = queue.run(new ReadOverview()).memoryBytes();
        assertThat(memoryBytes).isPositive();
        redis.run("QUEUE.INFO")
                .isPairs(
                        "backlog",
                        1,
                        "active",
                        1,
                        "dead-letters",
                        1,
                        "dead-runs",
                        0,
                        "paused",
                        0,
                        "published-today",
                        4,
                        "attempts-today",
                        3,
                        "delivered-today",
                        1,
                        "failed-today",
                        1,
                        "canceled-today",
                        0,
                        "memory-bytes",
                        memoryBytes);
    }

    @Test
    void scriptsAndFunctionsPublishWithoutKeyspaceEvents() {
        redis.listen();
        String call = "redis.call('QUEUE.PUBLISH', 'https://example.com', 'job')";
        redis.run("FUNCTION LOAD \"#!lua name=jobs\\nredis.register_function('f', function() return " + call
                        + " end)\"")
                .is("jobs");

        assertThat(redis.run("EVAL \"return {" + call + ", " + call + "}\" 0").items())
                .doesNotHaveDuplicates();
        assertThat(redis.run("FCALL f 0").text()).startsWith("msg_");
        assertThat(redis.run("EVAL_RO \"return " + call + "\" 0").reply())
                .asString()
                .contains("read-only scripts");
        assertThat(queue.claim()).hasSize(3);
        assertThat(redis.notifications("KEA")).isEmpty();
        redis.run("DBSIZE").is(0);
    }

    @Test
    void scriptsDoNotKnowTheCommandsBelowLevelThree() {
        assertThat(RedisCli.atLevel(FeatureLevels.LEVEL_2)
                        .run("EVAL \"return redis.call('QUEUE.PUBLISH', 'https://example.com', 'job')\" 0")
                        .reply())
                .asString()
                .contains("Unknown Redis command");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            +@all ~*                                | true  | true
            +@all %RW~*                             | true  | true
            +@all ~app:*                            | false | false
            +@write +@read ~app:*                   | false | false
            +@all                                   | false | false
            +@all %W~*                              | false | false
            +@all %R~* ~app:*                       | false | true
            +@read ~*                               | false | true
            +@all -@dangerous ~*                    | true  | false
            +@all ~* -queue.publish                 | false | true
            +@all ~app:* (+get ~*)                  | false | false
            +@all ~app:* (+queue.publish ~*)        | true  | false
            """)
    void userNeedsAccessToAllKeys(String rules, boolean mayPublish, boolean mayRead) {
        AclUser user = AclUser.NEW.with(AclUser.joined(CommandLine.split(rules)));
        Permissions permissions =
                AllCommands.TABLE.permissionsOf(user.rights(Bytes.of("app")).encoded());
        Predicate<Args> allows = line ->
                permissions.denial(AllCommands.TABLE.require(line).spec(), line).isEmpty();

        assertThat(allows.test(Args.of("QUEUE.PUBLISH", "group", "job"))).isEqualTo(mayPublish);
        assertThat(allows.test(Args.of("QUEUE.INFO"))).isEqualTo(mayRead);
    }
}
