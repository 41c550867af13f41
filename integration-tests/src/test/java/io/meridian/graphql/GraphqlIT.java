// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql;

import static io.meridian.graphql.GraphqlClient.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Rest;
import io.meridian.cluster.RunningCluster;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The GraphQL language, errors and limits, on one node. */
final class GraphqlIT {
    @RegisterExtension
    static final RunningCluster CLUSTER = new RunningCluster(ClusterPlan.oneRegion(1)
            .with("limits: {reply-bytes: 64KiB, request-bytes: 1MiB, http-body-bytes: 2MiB}\n")
            .with(ManagementClient.SETTINGS));

    private final LocalCluster cluster = CLUSTER.get();
    private final GraphqlClient graphql = GraphqlClient.of(cluster, "us-1", LocalCluster.token("us"));
    private final Client resp = cluster.client("us-1");

    @BeforeEach
    void seed() {
        resp.pipeline(List.of("FLUSHALL", "SET city Porto", "HSET user name Ada"));
    }

    @AfterEach
    void close() {
        resp.close();
    }

    private static String repeat(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(" "));
    }

    @Test
    void fieldsAreAnsweredInOrder() {
        graphql.run("{ b: redisHGetAll(key: `user`) { value field __typename } __typename a: redisGet(key: `city`) }")
                .hasData("{`b`: [{`value`: `Ada`, `field`: `name`, `__typename`: `FieldValue`}],"
                        + " `__typename`: `Query`, `a`: `Porto`}");
        graphql.run("mutation { a: redisIncr(key: `n`) b: redis(command: [`GET`, `n`]) c: redisIncr(key: `n`) }")
                .hasData("{`a`: 1, `b`: `1`, `c`: 2}");
    }

    @Test
    void documentsThatDifferOnlyInStringsKeepTheirOwn() {
        String document = "{ a: redisEcho(message: %s) # a `comment\n b: redisEcho(message: %s) }";
        graphql.run(document.formatted("`1`", "`0`")).hasData("{`a`: `1`, `b`: `0`}");
        graphql.run(document.formatted("`#\\`\\n`", "``")).hasData("{`a`: `#\\`\\n`, `b`: ``}");
        graphql.run(document.formatted("`\\u00e9`", "`😀`")).hasData("{`a`: `é`, `b`: `😀`}");
        graphql.run(document.formatted("```\n  x\n```", "`1`")).hasData("{`a`: `x`, `b`: `1`}");
    }

    @Test
    void fragmentsAndDuplicatesAreMergedAndRunOnce() {
        String document = """
                mutation ($more: Boolean!) {
                  redisIncr(key: `n`) ...Again ... on Mutation @include(if: $more) { other: redisIncr(key: `n`) }
                  never: redisDel(keys: `n`) @skip(if: true)
                }
                fragment Again on Mutation { redisIncr(key: `n`) }""";
        graphql.run(document, "{`more`: false}").hasData("{`redisIncr`: 1}");
        graphql.run(document, "{`more`: true}").hasData("{`redisIncr`: 2, `other`: 3}");
        graphql.run("{ h: redisHGetAll(key: `user`) { field } h: redisHGetAll(key: `user`) { ... { value } } }")
                .hasData("{`h`: [{`field`: `name`, `value`: `Ada`}]}");
        graphql.run("mutation @transaction { redisIncr(key: `n`) @skip(if: true) }")
                .hasData("{}");
        graphql.run("{ redisGet(key: `a`) redisGet(key: `b`) }")
                .isRefused(400, "GRAPHQL_VALIDATION_FAILED", "different arguments");
    }

    @Test
    void variablesAreCoercedAndHaveDefaults() {
        String document = "query ($key: String = `city`, $keys: [String!]!) {"
                + " a: redisGet(key: $key) b: redisMGet(keys: $keys) c: redisMGet(keys: [$key, `none`]) }";
        graphql.run(document, "{`keys`: `city`}").hasData("{`a`: `Porto`, `b`: [`Porto`], `c`: [`Porto`, null]}");
        graphql.run(document, "{}").isRefused(400, "BAD_USER_INPUT", "variable $keys");
        graphql.run(document, "{`keys`: [1]}").isRefused(400, "BAD_USER_INPUT", "variable $keys: expected a string");
        graphql.run(document, "{`keys`: `k`, `key`: null}").isRefused(400, "BAD_USER_INPUT", "argument key");
        graphql.run("query ($i: Int!) { redisLIndex(key: `l`, index: $i) }", "{`i`: 2147483648}")
                .isRefused(400, "BAD_USER_INPUT", "32-bit");
    }

    @Test
    void aScoreMayBeDeclaredAsFloat() {
        graphql.run("mutation ($s: Float!) { redisZAdd(key: `z`, member: `Float`, score: $s) }", "{`s`: 1.5}")
                .hasData("{`redisZAdd`: 1}");
        graphql.run("{ redisZScore(key: `z`, member: `Float`) }").hasData("{`redisZScore`: 1.5}");
    }

    @Test
    void aWriteInAQueryIsExplained() {
        graphql.run("{ redisSet(key: `a`, value: `b`) }")
                .isRefused(400, "GRAPHQL_VALIDATION_FAILED", "send it in a mutation");
    }

    @Test
    void operationNameSelectsTheOperation() {
        String query = "`query`: `query A { redisPing } query B { redisDBSize }`";
        graphql.post("{" + query + ", `operationName`: `B`, `extensions`: {`a`: []}}")
                .hasData("{`redisDBSize`: 2}");
        graphql.post("{" + query + "}").isRefused(400, "BAD_REQUEST", "operationName");
        graphql.post("{" + query + ", `operationName`: `C`}").isRefused(400, "BAD_REQUEST", "no operation named C");
    }

    @Test
    void malformedRequestsAreExplained() {
        for (String body : List.of("", "[]", "{", "{}", "{`query`: 1}", "{`query`: `{a}`, `variables`: [", "{} 1")) {
            graphql.post(body).isRefused(400, "BAD_REQUEST", "");
        }
        graphql.run("{ redisGet(key: `a) }").isRefused(400, "GRAPHQL_PARSE_FAILED", "syntax");
        graphql.run("type A { a: Int }").isRefused(400, "GRAPHQL_VALIDATION_FAILED", "");
        GraphqlClient.Result unknown = graphql.run("{ redisGet(key: `a long key`) nothing }");
        unknown.isRefused(400, "GRAPHQL_VALIDATION_FAILED", "nothing");
        assertThat(unknown.json().at("/errors/0/locations/0/column").asInt()).isEqualTo(31);
        ManagementClient http = new ManagementClient(cluster.restUrl("us-1"), Map.of());
        assertThat(http.post("/graphql", "{}").status()).isEqualTo(401);
        assertThat(http.delete("/graphql?_token=" + LocalCluster.token("us")).status())
                .isEqualTo(405);
        // This is what fetch() sends by default.
        assertThat(graphql.with("Content-Type", "text/plain")
                        .run("{ redisPing }")
                        .json()
                        .at("/data/redisPing")
                        .asText())
                .isEqualTo("PONG");
    }

    private ManagementClient.Answer get(String... parameters) {
        StringBuilder target = new StringBuilder("/graphql?_token=" + LocalCluster.token("us"));
        for (int i = 0; i < parameters.length; i += 2) {
            target.append('&')
                    .append(parameters[i])
                    .append('=')
                    .append(URLEncoder.encode(quoted(parameters[i + 1]), StandardCharsets.UTF_8));
        }
        return new ManagementClient(cluster.restUrl("us-1"), Map.of()).get(target.toString());
    }

    @Test
    void aGetRunsQueriesButNeverAMutation() {
        String both = "query A($m: String!) { m: redisEcho(message: $m) } mutation B { redisDel(keys: `city`) }";
        assertThat(get("query", both, "operationName", "A", "variables", "{`m`: `é + &;`}")
                        .body())
                .isEqualTo(quoted("{`data`:{`m`:`é + &;`}}"));
        // The document is cached now, and the others take the path for introspection and the short form.
        assertThat(get("query", both, "operationName", "B").status()).isEqualTo(405);
        assertThat(get(
                                "query",
                                "query A { __schema { description } } mutation B { redisFlushAll }",
                                "operationName",
                                "B")
                        .status())
                .isEqualTo(405);
        assertThat(get("query", "mutation { redisFlushAll }").status()).isEqualTo(405);
        assertThat(get("query", "{ redis(command: [`DEL`, `city`]) }").status()).isEqualTo(400);
        assertThat(resp.run("GET city")).isEqualTo("Porto");

        assertThat(get().status()).isEqualTo(400);
        assertThat(get("query", "{ redisPing }", "variables", "{").status()).isEqualTo(400);
        assertThat(get("query", "{ redisPing }", "query", "{ redisDBSize }").status())
                .isEqualTo(400);
    }

    @Test
    void theAcceptedTypeDecidesTheStatusOfAnInvalidDocument() {
        String modern = "application/graphql-response+json";
        graphql.with("Accept", "application/json").run("{").isRefused(200, "GRAPHQL_PARSE_FAILED", "");
        graphql.with("Accept", modern + ";q=0.5, application/json").run("{").isRefused(200, "GRAPHQL_PARSE_FAILED", "");
        graphql.with("Accept", "application/json, " + modern).run("{").isRefused(400, "GRAPHQL_PARSE_FAILED", "");
        graphql.with("Accept", "application/json").post("{").isRefused(400, "BAD_REQUEST", "");
    }

    @Test
    void oversizedJsonIsRefusedWithItsLimit() {
        for (String value : List.of("[".repeat(20) + "]".repeat(20), "1".repeat(2_000))) {
            GraphqlClient.Result result = graphql.post("{`query`: `{ redisPing }`, `variables`: {`v`: " + value + "}}");
            result.isRefused(400, "LIMIT_EXCEEDED", "16 levels");
            assertThat(result.response().body()).doesNotContain("StreamRead");
        }
    }

    @Test
    void oneInvalidArgumentKeepsAllFieldsFromRunning() {
        for (String invalid : List.of(
                "redisMSet(keyValuePairs: [`a`, `1`, `b`])",
                "redisDel(keys: [])",
                "redisSetEX(key: `a`, value: `v`, seconds: 0)",
                "redisIncrBy(key: `a`, increment: `9223372036854775808`)",
                "redisZAdd(key: `z`, score: `nan`, member: `m`)",
                "redis(command: [])",
                "redis(command: [`NOSUCH`])",
                "redis(command: [`GET`])",
                "redis(command: [`MULTI`])")) {
            GraphqlClient.Result result = graphql.run("mutation { redisIncr(key: `n`) bad: " + invalid + " }");
            assertThat(result.response().status()).as(invalid).isEqualTo(400);
            assertThat(result.response().body()).containsAnyOf("bad", "Int64", "Score");
        }
        assertThat(resp.run("EXISTS n")).isEqualTo("0");
    }

    @Test
    void aQueryCannotWrite() {
        for (String command : List.of("`DEL`, `city`", "`EVAL`, `return 1`, `0`", "`SLOWLOG`, `RESET`")) {
            graphql.run("{ redis(command: [" + command + "]) }").isRefused(400, "BAD_USER_INPUT", "in a mutation");
        }
        graphql.run("{ redisDel(keys: `city`) }").isRefused(400, "GRAPHQL_VALIDATION_FAILED", "redisDel");
        graphql.run("{ redis(command: [`get`, `city`]) }").hasData("{`redis`: `Porto`}");
    }

    @Test
    void numbersAndBytesStayExact() {
        String add = "mutation ($by: Int64!) { n: redisIncrBy(key: `n`, increment: $by) }";
        graphql.run(add, "{`by`: 9007199254740991}").hasData("{`n`: 9007199254740991}");
        graphql.run(add, "{`by`: 1}").hasData("{`n`: `9007199254740992`}");
        graphql.run(add, "{`by`: -9223372036854775807}").hasData("{`n`: `-9214364837600034815`}");
        graphql.run(add, "{`by`: 1.5}").isRefused(400, "BAD_USER_INPUT", "64-bit");
        graphql.run("mutation @base64 { redisSet(key: `AP8=`, value: `/wA=`) }").hasData("{`redisSet`: `OK`}");
        assertThat(resp.run("GETRANGE \"\\x00\\xff\" 1 1")).isEqualTo("\0");
        graphql.run("query @base64 { v: redisGet(key: `AP8=`) t: redisType(key: `AP8=`) }")
                .hasData("{`v`: `/wA=`, `t`: `string`}");
        graphql.run("query @base64 { redisGet(key: `?`) }").isRefused(400, "BAD_USER_INPUT", "base64");
        graphql.post("{`query`: `query ($m: String!) { m: redisEcho(message: $m) }`, `variables`: {`m`: `\\ud800`}}")
                .hasData("{`m`: `\\ufffd`}");
    }

    @Test
    void aFailedFieldIsNullAndSaysWhetherItWasApplied() {
        resp.run("SETRANGE large 70000 x");
        JsonNode result = graphql.run("""
                        mutation {
                          wrong: redisIncr(key: `user`)
                          fine: redisIncr(key: `n`)
                          lost: redisGetDel(key: `large`)
                          fake: redisEval(script: `return redis.error_reply('UNKNOWN applied, but')`)
                        }""").json();
        assertThat(result.get("data")).hasToString(quoted("{`wrong`:null,`fine`:1,`lost`:null,`fake`:null}"));
        assertThat(result.get("errors"))
                .map(error -> error.get("path") + " " + error.get("extensions"))
                .containsExactly(
                        quoted("[`wrong`] {`code`:`WRONGTYPE`}"),
                        quoted("[`lost`] {`code`:`UNKNOWN`,`outcome`:`APPLIED`}"),
                        quoted("[`fake`] {`code`:`ERR`}"));
    }

    @Test
    void rightsAreThoseOfTheCommandsAndATransactionFailsAsAWhole() {
        resp.run("ACL SETUSER narrow on >narrow-password ~mine:* +@all");
        GraphqlClient narrow = GraphqlClient.of(cluster, "us-1", resp.run("ACL RESTTOKEN narrow narrow-password"));
        String fields = "{ mine: redisIncr(key: `mine:n`) other: redisIncr(key: `n`) }";
        narrow.run("mutation @transaction " + fields).isRefused(400, "NOPERM", "");
        JsonNode result = narrow.run("mutation " + fields).json();
        assertThat(result.get("data")).hasToString(quoted("{`mine`:1,`other`:null}"));
        assertThat(result.at("/errors/0/extensions/code").asText()).isEqualTo("NOPERM");
        graphql.run("mutation @transaction " + fields).hasData("{`mine`: 2, `other`: 1}");
    }

    @Test
    void theHeadersOfPipelinesApply() {
        GraphqlClient retrying = graphql.with("Idempotency-Key", "order-1");
        String mutation = "mutation { a: redisIncr(key: `n`) b: redisIncr(key: `n`) }";
        retrying.run(mutation).hasData("{`a`: 1, `b`: 2}");
        retrying.run(mutation).hasData("{`a`: 1, `b`: 2}");
        retrying.run("mutation { redisIncr(key: `other`) }").isRefused(422, "ERR", "");

        Rest.Response read = graphql.with("Meridian-Consistency", "linearizable")
                .run("{ redisGet(key: `n`) }")
                .response();
        assertThat(read.headers()).containsEntry("meridian-consistency", "linearizable");
        assertThat(read.syncToken()).isNotEmpty();
        graphql.with("Meridian-Consistency", "strong").run("{ redisPing }").isRefused(400, "ERR", "Consistency");
    }

    @Test
    void limitsAreCheckedBeforeAnythingRuns() {
        IntFunction<String> aliases = count -> repeat(count, i -> "a" + i + ": redisIncr(key: `n`)");
        String doubling = repeat(15, i -> "fragment F%d on Mutation { ...F%d ...F%d }".formatted(i, i + 1, i + 1))
                + " fragment F15 on Mutation { redisIncr(key: `n`) }";
        String large = "{`v`: `" + "x".repeat(100_000) + "`}";
        Map<String, String> tooMany = Map.of(
                "mutation { " + aliases.apply(1001) + " }",
                "aliases",
                "mutation { ...F0 } " + doubling,
                "fields and fragments",
                "mutation { redisIncr(key: `n`) } " + doubling,
                "fields and fragments",
                "mutation { " + "a".repeat(256) + ": redisIncr(key: `n`) }",
                "characters in an alias",
                "mutation " + "{ ... ".repeat(21) + "{ redisIncr(key: `n`) " + "}".repeat(22),
                "nested fragments",
                "{ a ".repeat(21) + "}".repeat(21),
                "nested fields",
                "{ a ".repeat(5_000),
                "deep",
                "mutation { redisSAdd(key: `n`, members: [" + "`m` ".repeat(20_000) + "]) }",
                "tokens",
                "mutation { redisIncr(key: `n`) }" + " ".repeat(1 << 20),
                "characters",
                "{ redisHGetAll(key: `user`) { a: value b: value c: value } }",
                "selections of 'value'");
        tooMany.forEach((document, what) -> graphql.run(document, large).isRefused(400, "LIMIT_EXCEEDED", what));
        graphql.run("mutation ($v: String!) { redisSAdd(key: `n`, members: [" + "$v ".repeat(10) + "]) }", large)
                .isRefused(400, "LIMIT_EXCEEDED", "each use of a variable");
        String digits = "1".repeat(40_000);
        for (String string : List.of("`a`", "`\\u0041\\``", "```a`\\```#```", "```a\\```")) {
            graphql.run("{ redisLIndex(key: %s, index: %s) }".formatted(string, digits))
                    .isRefused(400, "LIMIT_EXCEEDED", "characters in numbers");
        }
        for (String number : List.of("1".repeat(50), "1e" + "1".repeat(48))) {
            graphql.run("{ redisMGet(keys: [%s]) }".formatted((number + " ").repeat(800)))
                    .isRefused(400, "LIMIT_EXCEEDED", "characters in numbers");
        }
        graphql.run("{ a: redisGet(key: ```%1$s```) b: redisGet(key: `%1$s`) } # %1$s".formatted(digits))
                .hasData("{`a`: null, `b`: null}");
        graphql.run("{ ...A } fragment A on Query { ...A }").isRefused(400, "GRAPHQL_VALIDATION_FAILED", "itself");
        assertThat(resp.run("EXISTS n")).isEqualTo("0");
        assertThat(graphql.run("mutation { " + aliases.apply(1000) + " }")
                        .data()
                        .get("a999")
                        .asInt())
                .isEqualTo(1000);
    }

    @Test
    void repeatedKeysCountTowardsTheReplyBudget() {
        resp.run("HSET many " + repeat(2_000, i -> i + " v"));
        String hash = "redisHGetAll(key: `many`) { %s: value }".formatted("k".repeat(255));
        JsonNode result =
                graphql.run("{ " + repeat(5, i -> "h" + i + ": " + hash) + " }").json();
        assertThat(result.at("/data/h3")).hasSize(2_000);
        assertThat(result.at("/errors/0/path/0").asText()).isEqualTo("h4");
        assertThat(result.at("/errors/0/message").asText()).contains("total size");
    }

    @Test
    void introspectionMixesWithFieldsAndIsBounded() {
        graphql.run("query ($t: String!) { t: __type(name: $t) { kind } redisGet(key: `city`) }", "{`t`: `Int64`}")
                .hasData("{`t`: {`kind`: `SCALAR`}, `redisGet`: `Porto`}");
        String cycle = "{ __schema { types { " + "fields { type { ".repeat(8) + "name" + " } }".repeat(8) + " } } }";
        String wide = "{ __schema { types { fields { " + repeat(400, i -> "n" + i + ": name") + " } } } }";
        graphql.run(cycle).isRefused(400, "LIMIT_EXCEEDED", "introspection");
        graphql.run(wide.replace("n0: name", repeat(200, i -> "m" + i + ": name")))
                .isRefused(400, "LIMIT_EXCEEDED", "introspection");
        graphql.run(wide).isRefused(400, "LIMIT_EXCEEDED", "introspection");
    }

    @Test
    @Tag("long")
    void theConsolePortServesItForEachDatabase() {
        ManagementClient alice = ManagementClient.of(cluster, "us-1", "alice");
        JsonNode database = alice.create("Graph");
        String path = ManagementClient.pathOf(database) + "/rest/graphql";
        String document = "mutation { old: redisGetSet(key: `city`, value: `Lisbon`) }";
        assertThat(alice.post(path, GraphqlClient.body(document, "null"))
                        .ok()
                        .at("/data/old")
                        .isNull())
                .isTrue();
        GraphqlClient.of(cluster, "us-1", database.get("rest_token").asText())
                .run(document)
                .hasData("{`old`: `Lisbon`}");
        graphql.run(document).hasData("{`old`: `Porto`}");
    }
}
