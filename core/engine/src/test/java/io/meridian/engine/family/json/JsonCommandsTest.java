// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.collection.ScanOptions;
import io.meridian.engine.testing.Answer;
import io.meridian.engine.testing.RedisCli;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The expected replies follow RedisJSON's reference pages and its own tests. */
class JsonCommandsTest {
    private static final Optional<Object> NIL = Optional.empty();
    private static final String NO_KEY = "ERR could not perform this operation on a key that doesn't exist";
    private static final String OTHER_TYPE = "Existing key has wrong Redis type";

    private final RedisCli redis = new RedisCli();

    private void document(String json) {
        redis.run("JSON.SET d $ '" + json + "'").is(Reply.OK);
    }

    private void assertDocument(String json) {
        redis.run("JSON.GET d").is(json);
    }

    @Test
    void documentIsCreatedAtTheRoot() {
        redis.run("JSON.SET d .a 1").fails("ERR new objects must be created at the root");
        redis.run("JSON.SET d $ 1 XX").isNil();
        redis.run("JSON.SET d . '{ \"a\" : [1, 2.0] }' NX").is(Reply.OK);
        redis.run("JSON.SET d $ 1 NX").isNil();
        assertDocument("{\"a\":[1,2.0]}");
        redis.run("JSON.GET none $").isNil();
        redis.run("TYPE d").is(new Reply.Status("ReJSON-RL"));
        redis.run("OBJECT ENCODING d").is("raw");
    }

    @Test
    void invalidSetIsRejectedAndChangesNothing() {
        document("{\"a\":[1]}");
        redis.run("JSON.SET d $ '{\"a\":'").fails("EOF while parsing a value at line 1 column 5");
        redis.run("JSON.SET d $.a 1 NX XX").fails("ERR syntax error");
        redis.run("JSON.SET d $.a 1 FORMAT BSON").fails("ERR wrong format");
        redis.run("JSON.SET d $.a 1 FPHA FP8").fails("ERR invalid FPHA type");
        redis.run("JSON.SET d $..x 1").fails("ERR wrong static path");
        redis.run("JSON.SET d $.a[5] 1").fails("ERR array index out of range");
        redis.run("JSON.SET d $.x.y 1").isNil();
        redis.run("JSON.SET d $.a.y 1").isNil();
        redis.run("JSON.SET d $ \"\\x80\"").fails("Couldn't parse as UTF-8 string");
        redis.run("SET s x");
        redis.run("JSON.SET s $ 1").fails(OTHER_TYPE);
        redis.run("GET d").failsWithWrongType();
        assertDocument("{\"a\":[1]}");
    }

    @Test
    void setReplacesMatchesAndAddsTheLastMemberOfAStaticPath() {
        document("{\"a\":1,\"b\":{\"a\":2}}");
        redis.run("JSON.SET d $..a '[3]'").is(Reply.OK);
        assertDocument("{\"a\":[3],\"b\":{\"a\":[3]}}");
        redis.run("JSON.SET d $.b.c 4").is(Reply.OK);
        redis.run("JSON.SET d $.b.c 5 NX").isNil();
        redis.run("JSON.SET d $.b.e 5 XX").isNil();
        redis.run("JSON.SET d $.b.c 6 XX").is(Reply.OK);
        redis.run("JSON.SET d '.[\"x.y\"]' null").is(Reply.OK);
        redis.run("JSON.SET d .a[0] true").is(Reply.OK);
        assertDocument("{\"a\":[true],\"b\":{\"a\":[3],\"c\":6},\"x.y\":null}");
        redis.run("JSON.SET d $..* 0").is(Reply.OK);
        assertDocument("{\"a\":0,\"b\":0,\"x.y\":0}");
    }

    @Test
    void setKeepsTheKeyExpiry() {
        document("1");
        redis.run("EXPIRE d 100");
        redis.run("JSON.SET d $ 2");
        redis.run("TTL d").is(100);
    }

    @Test
    void fphaRoundsFloatArrays() {
        redis.run("JSON.SET d $ '[[1,2,3,4e3],[5,6.0,7,8],[1,2],{\"a\":0.1234567891}]' FPHA FP16")
                .is(Reply.OK);
        assertDocument("[[1.0,2.0,3.0,4000.0],[5.0,6.0,7.0,8.0],[1,2],{\"a\":0.1234567891}]");
        redis.run("JSON.SET d $ '[0.3,1e100]' FPHA FP32").fails("value out of range for F32");
        redis.run("JSON.SET d $ '[0.3]' FPHA").fails("ERR wrong number of arguments for 'json.set' command");
    }

    @Test
    void getReturnsOneValueForALegacyPathAndAnArrayForJsonPath() {
        document("{\"a\":1,\"b\":{\"a\":\"x\"}}");
        redis.run("JSON.GET d $..a").is("[1,\"x\"]");
        redis.run("JSON.GET d ..a").is("1");
        redis.run("JSON.GET d $.none").is("[]");
        redis.run("JSON.GET d .none").fails("ERR Path does not exist");
        redis.run("JSON.GET d $.a $.b.a").is("{\"$.a\":[1],\"$.b.a\":[\"x\"]}");
        redis.run("JSON.GET d .a b.a .a").is("{\".a\":1,\"b.a\":\"x\"}");
        redis.run("JSON.GET d .a $.none").is("{\".a\":[1],\"$.none\":[]}");
        redis.run("JSON.GET d .a .none").fails("ERR Path does not exist");
        redis.run("JSON.GET d $.a[").fails("Error occurred on position 4, expected '*', '?', a string or a number");
        redis.run("JSON.GET d FORMAT EXPAND $").fails("ERR FORMAT argument is not supported on RESP2");
    }

    @Test
    void getAppliesFormattingOptions() {
        document("{\"a\":[1,{}],\"b\":[]}");
        redis.run("JSON.GET d INDENT \"\\t\" NEWLINE \"\\n\" SPACE \" \" NOESCAPE")
                .is("{\n\t\"a\": [\n\t\t1,\n\t\t{}\n\t],\n\t\"b\": []\n}");
        redis.run("JSON.GET d indent - $.a").is("[-[--1,--{}-]]");
        redis.run("JSON.GET d INDENT").fails("ERR wrong number of arguments for 'json.get' command");
    }

    @Test
    void mgetRepliesForEachKeySeparately() {
        document("{\"a\":1,\"b\":{\"a\":3}}");
        redis.run("JSON.SET e $ '{\"b\":2}'");
        redis.run("SET s x");
        redis.run("JSON.MGET d e s none $..a").isArray("[1,3]", "[]", NIL, NIL);
        redis.run("JSON.MGET d e s none .a").isArray("1", NIL, NIL, NIL);
    }

    @Test
    void msetValidatesAllBeforeSettingAny() {
        redis.run("JSON.MSET d $ '{\"a\":1}' e $ 2").is(Reply.OK);
        redis.run("JSON.MSET d $.a 2 none $.a 1").fails("ERR new objects must be created at the root");
        redis.run("JSON.MSET d $.a 2 e $ x").fails("expected value at line 1 column 1");
        redis.run("JSON.MSET d $.a").fails("ERR wrong number of arguments for 'json.mset' command");
        assertDocument("{\"a\":1}");
        redis.run("JSON.MSET d $ '{\"x\":{}}' d $.a[0] 5 d $.u 70").fails("ERR array index out of range");
        document("{\"a\":[1]}");
        redis.run("JSON.MSET d $ '{\"x\":{}}' d $.a[0] 5 d $.u 70").is(Reply.OK);
        assertDocument("{\"x\":{},\"u\":70}");
    }

    @Test
    void mergeFollowsRfc7396() {
        redis.run("JSON.MERGE d $ '{\"a\":{\"b\":1,\"c\":null}}'").is(Reply.OK);
        assertDocument("{\"a\":{\"b\":1,\"c\":null}}");
        redis.run("JSON.MERGE d $ '{\"a\":{\"c\":null,\"d\":{\"e\":null,\"f\":2}},\"g\":[null]}'")
                .is(Reply.OK);
        assertDocument("{\"a\":{\"b\":1,\"d\":{\"f\":2}},\"g\":[null]}");
        redis.run("JSON.MERGE d $.g '{\"h\":1}'").is(Reply.OK);
        redis.run("JSON.MERGE d $.new '{\"h\":1}'").is(Reply.OK);
        redis.run("JSON.MERGE d $.a '[1]'").is(Reply.OK);
        assertDocument("{\"a\":[1],\"g\":{\"h\":1},\"new\":{\"h\":1}}");
        redis.run("JSON.MERGE none $.a 1").fails("ERR new objects must be created at the root");

        document("{\"a\":{\"b\":{\"b\":1}}}");
        redis.run("JSON.MERGE d $..b '{\"f\":3}'").is(Reply.OK);
        assertDocument("{\"a\":{\"b\":{\"b\":{\"f\":3},\"f\":3}}}");
    }

    @Test
    void delMovesTheLastMemberIntoTheGap() {
        document("{\"a\":{\"a\":2},\"b\":[\"a\"],\"n\":{\"b\":[1]}}");
        redis.run("JSON.DEL d $..a").is(1);
        assertDocument("{\"n\":{\"b\":[1]},\"b\":[\"a\"]}");
        redis.run("JSON.FORGET d $.none").is(0);
        document(
                "{\"a\":[[1],[1,2,3,[4,5,[{\"a\":6},7,8]]],[10,{\"11\":11}],[\"12\",\"13\"]],\"b\":[[1,2],{\"a\":[3,4,5]}]}");
        redis.run("JSON.DEL d $..[0]").is(8);
        assertDocument("{\"a\":[[2,3,[5,[7,8]]],[{\"11\":11}],[\"13\"]],\"b\":[{\"a\":[4,5]}]}");
    }

    @Test
    void deletingTheRootOrLastChildDeletesTheKey() {
        document("{\"a\":1}");
        redis.run("JSON.DEL d .a").is(1);
        redis.run("EXISTS d").is(0);
        document("{}");
        redis.run("JSON.DEL d").is(1);
        redis.run("JSON.DEL d").is(0);
        redis.run("SET s x");
        redis.run("JSON.DEL s $.a").fails(OTHER_TYPE);
    }

    @Test
    void clearCountsOnlyNonEmptyValues() {
        document("{\"a\":[1],\"o\":{\"a\":1},\"n\":4.5,\"z\":0,\"s\":\"x\",\"t\":true,\"e\":[]}");
        redis.run("JSON.CLEAR d $.*").is(3);
        assertDocument("{\"a\":[],\"o\":{},\"n\":0,\"z\":0,\"s\":\"x\",\"t\":true,\"e\":[]}");
        redis.run("JSON.CLEAR d").is(1);
        assertDocument("{}");
        redis.run("JSON.CLEAR none").fails(NO_KEY);
    }

    @Test
    void integersStayIntegersUnlessCombinedWithAFloat() {
        document("{\"a\":\"b\",\"b\":[{\"a\":2},{\"a\":5.0},{\"a\":\"c\"}]}");
        number("JSON.NUMINCRBY d $..a 2", "[null,4,7.0,null]", NIL, 4, new Reply.Real(7), NIL);
        number("JSON.NUMINCRBY d $..a 2.5", "[null,6.5,9.5,null]", NIL, new Reply.Real(6.5), new Reply.Real(9.5), NIL);
        number("JSON.NUMMULTBY d .b[0].a 2", "13.0", new Reply.Real(13));
        number("JSON.NUMINCRBY d $.none 2", "[]");
        redis.run("JSON.NUMINCRBY d .a 1").fails("ERR Path does not exist or does not contains a number");
        redis.run("JSON.NUMINCRBY d $.a x").fails("ERR expected value at line 1 column 1");
        redis.run("JSON.NUMINCRBY d $.a '\"x\"'").fails("ERR bad input number");
        redis.run("JSON.NUMINCRBY none $ 1").fails(NO_KEY);
    }

    private void number(String line, String text, Object... values) {
        Reply resp3 = new Answer(line, new Reply.Array(List.of())).is(List.of()).reply();
        List<Reply> items = Arrays.stream(values)
                .map(value -> value instanceof Integer number
                        ? new Reply.Int(number)
                        : value instanceof Reply reply ? reply : Reply.NIL)
                .toList();
        redis.run(line).is(new Reply.ByProtocol(Reply.Bulk.of(text), items.isEmpty() ? resp3 : new Reply.Array(items)));
    }

    @Test
    void overflowInOneNumberChangesNone() {
        document("[1,9223372036854775807,1.7e308]");
        redis.run("JSON.NUMINCRBY d $[0,1] 1").fails("ERR numeric overflow");
        redis.run("JSON.NUMMULTBY d $[0,2] 2.5").fails("ERR result is not a number");
        assertDocument("[1,9223372036854775807,1.7e308]");
    }

    @Test
    void toggleAndStringRepliesDependOnThePathKind() {
        document("{\"a\":true,\"b\":{\"a\":\"x\"},\"c\":{\"a\":false}}");
        redis.run("JSON.TOGGLE d $..a").isArray(0, NIL, 1);
        redis.run("JSON.TOGGLE d .a").is("true");
        redis.run("JSON.TOGGLE d .b").fails("ERR Path does not exist or not a bool");
        redis.run("JSON.STRAPPEND d $..a '\"yz\"'").isArray(NIL, 3, NIL);
        redis.run("JSON.STRAPPEND d .b.a '\"\\u00e4\"'").is(5);
        redis.run("JSON.STRAPPEND d .b.a 5").fails("WRONGTYPE wrong type of path value - expected string");
        redis.run("JSON.STRAPPEND d .c '\"\"'").fails("ERR Path does not exist or not a string");
        redis.run("JSON.STRLEN d .b.a").is(5);
        redis.run("JSON.STRLEN d $..a").isArray(NIL, 5, NIL);
        redis.run("JSON.STRLEN d .c").fails("WRONGTYPE wrong type of path value - expected string");
        redis.run("JSON.STRLEN none .a").isNil();
        redis.run("JSON.STRLEN none $.a").fails(NO_KEY);
        redis.run("JSON.SET s $ '\"a\"'");
        redis.run("JSON.STRAPPEND s '\"b\"'").is(2);
    }

    @Test
    void arraysGrowAndShrink() {
        document("{\"a\":[1],\"b\":{\"a\":[2,3]},\"c\":{\"a\":4}}");
        redis.run("JSON.ARRAPPEND d $..a 5 '{\"x\":[]}'").isArray(3, 4, NIL);
        redis.run("JSON.ARRAPPEND d ..a 6").is(5);
        redis.run("JSON.ARRAPPEND d $.a").fails("ERR wrong number of arguments for 'json.arrappend' command");
        redis.run("JSON.ARRAPPEND d .c 6").fails("ERR Path does not exist or not an array");
        redis.run("JSON.ARRAPPEND none $ 6").fails(NO_KEY);
        redis.run("JSON.ARRLEN d $..a").isArray(4, 5, NIL);
        redis.run("JSON.ARRLEN d .a").is(4);
        redis.run("JSON.ARRLEN d .c").fails("ERR Path does not exist or not an array");
        redis.run("JSON.ARRLEN none .a").isNil();
        redis.run("JSON.ARRINSERT d $..a -1 7 8").isArray(6, 7, NIL);
        redis.run("JSON.ARRINSERT d $..a 7 9").fails("ERR index out of bounds");
        redis.run("JSON.ARRINSERT d .a x 9").fails("Couldn't parse as integer");
        assertDocument("{\"a\":[1,5,{\"x\":[]},7,8,6],\"b\":{\"a\":[2,3,5,{\"x\":[]},7,8,6]},\"c\":{\"a\":4}}");
        redis.run("JSON.ARRTRIM d $..a 1 -2").isArray(4, 5, NIL);
        redis.run("JSON.ARRTRIM d .a 2 1").is(0);
        redis.run("JSON.ARRTRIM d .a 0 9").is(0);
        redis.run("JSON.ARRTRIM d .b.a 9 99").is(0);
        assertDocument("{\"a\":[],\"b\":{\"a\":[]},\"c\":{\"a\":4}}");
    }

    @Test
    void arrpopRemovesTheLastOrTheIndexedElement() {
        document("[1,2,3,4,5,6,7,8,9]");
        redis.run("JSON.ARRPOP d").is("9");
        redis.run("JSON.ARRPOP d $").isArray("8");
        redis.run("JSON.ARRPOP d . -2").is("6");
        redis.run("JSON.ARRPOP d . 0").is("1");
        redis.run("JSON.ARRPOP d . 99").is("7");
        redis.run("JSON.ARRPOP d . -99").is("2");
        redis.run("JSON.ARRPOP d . x").is("5");
        assertDocument("[3,4]");
        document("{\"a\":[\"foo\"],\"b\":{\"a\":[null,[]]},\"c\":{\"a\":31}}");
        redis.run("JSON.ARRPOP d $..a 1").isArray("\"foo\"", "[]", NIL);
        redis.run("JSON.ARRPOP d $..a").isArray(NIL, "null", NIL);
        redis.run("JSON.ARRPOP d .c").fails("ERR Path does not exist or not an array");
    }

    @Test
    void arrindexDistinguishesIntegersFromFloats() {
        document("{\"a\":[0,1,3.0,3,2,1,0,3,{\"x\":[1],\"y\":null},[4]],\"b\":5}");
        redis.run("JSON.ARRINDEX d $..a 3").isArray(3);
        redis.run("JSON.ARRINDEX d .a 3.0").is(2);
        redis.run("JSON.ARRINDEX d .a 0 1").is(6);
        redis.run("JSON.ARRINDEX d .a 0 1 6").is(-1);
        redis.run("JSON.ARRINDEX d .a 0 1 -3").is(6);
        redis.run("JSON.ARRINDEX d .a '{\"y\":null,\"x\":[1]}'").is(8);
        redis.run("JSON.ARRINDEX d .a [4] -1").is(9);
        redis.run("JSON.ARRINDEX d $.* 1").isArray(1, NIL);
        redis.run("JSON.ARRINDEX d .b 1").fails("WRONGTYPE wrong type of path value - expected array");
        redis.run("JSON.ARRINDEX none .b 1").fails("ERR Path does not exist");
    }

    @Test
    void objkeysListsMemberNames() {
        document("{\"n\":{\"a\":{\"foo\":10,\"bar\":20}},\"a\":[\"foo\"],\"m\":{\"a\":{}}}");
        redis.run("JSON.OBJKEYS d $..a").isArray(NIL, List.of("foo", "bar"), List.of());
        redis.run("JSON.OBJKEYS d").isArray("n", "a", "m");
        redis.run("JSON.OBJKEYS d .a").fails("ERR Path does not exist or not an object");
        redis.run("JSON.OBJKEYS d .none").isNil();
        redis.run("JSON.OBJKEYS none $").fails(NO_KEY);
        redis.run("JSON.OBJLEN d $..a").isArray(NIL, 2, 0);
        redis.run("JSON.OBJLEN d").is(3);
        redis.run("JSON.OBJLEN d .a").fails("WRONGTYPE wrong type of path value - expected object");
        redis.run("JSON.OBJLEN none").isNil();
        redis.run("JSON.OBJLEN none $").fails("ERR Path does not exist or not an object");
    }

    @Test
    void typeHasAnExtraArrayInResp3() {
        document("[null,true,1,1.5,\"s\",[],{},18446744073709551615]");
        List<String> types = List.of("null", "boolean", "integer", "number", "string", "array", "object", "integer");
        Reply all = new Reply.Array(types.stream().<Reply>map(Reply.Bulk::of).toList());

        redis.run("JSON.TYPE d $[*]").is(new Reply.ByProtocol(all, new Reply.Array(List.of(all))));
        redis.run("JSON.TYPE d .[3]")
                .is(new Reply.ByProtocol(Reply.Bulk.of("number"), new Reply.Array(List.of(Reply.Bulk.of("number")))));
        redis.run("JSON.TYPE none").is(new Reply.ByProtocol(Reply.NIL, new Reply.Array(List.of(Reply.NIL))));
    }

    @Test
    void respPrefixesContainersWithABracket() {
        document("{\"a\":[1,-19.5,false,null],\"b\":{}}");
        Reply array = new Reply.Array(
                List.of(new Reply.Status("["), Reply.ONE, new Reply.Real(-19.5), new Reply.Status("false"), Reply.NIL));
        Reply object = new Reply.Array(List.of(
                new Reply.Status("{"),
                Reply.Bulk.of("a"),
                array,
                Reply.Bulk.of("b"),
                new Reply.Array(List.of(new Reply.Status("{")))));

        redis.run("JSON.RESP d").is(object);
        redis.run("JSON.RESP d $.a").isArray(array);
        redis.run("JSON.RESP d .none").fails("ERR Path does not exist");
        redis.run("JSON.RESP none $").isNil();
    }

    @Test
    void debugReportsMemory() {
        document("{\"a\":[1,2],\"b\":\"xyz\"}");
        assertThat(redis.run("JSON.DEBUG MEMORY d").number()).isBetween(20L, 60L);
        redis.run("JSON.DEBUG MEMORY d $.none").isArray();
        redis.run("JSON.DEBUG MEMORY none").is(0);
        assertThat(redis.run("MEMORY USAGE d").number()).isGreaterThan(80);
    }

    @Test
    void copiedDocumentIsIndependent() {
        String large = IntStream.range(0, 3_000).mapToObj(Integer::toString).collect(Collectors.joining(",", "[", "]"));
        document("{\"a\":" + large + "}");
        redis.run("COPY d e").is(1);
        redis.run("JSON.SET d $.a[1] 5");
        redis.run("JSON.ARRPOP d $.a 0");
        redis.run("JSON.GET e $.a").is("[" + large + "]");
        redis.run("JSON.ARRLEN d $.a").isArray(2_999);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "JSON.SET d $..v '[[]]'",
                "JSON.ARRAPPEND d $..v '[]'",
                "JSON.MERGE d $..v '{\"a\":{}}'",
                "JSON.SET d $..v.x {}"
            })
    void nestingDepthIsLimited(String line) {
        String leaf = line.startsWith("JSON.SET d $..v.x") ? "{}" : "[]";
        document("[".repeat(125) + "{\"v\":" + leaf + "}" + "]".repeat(125));
        boolean isStatic = !line.contains("..v.x");
        redis.run(line).fails(isStatic ? "ERR recursion limit exceeded" : "ERR wrong static path");
        redis.run("JSON.GET d $..v").is("[" + leaf + "]");
    }

    @Test
    void shortCommandCannotInflateADocument() {
        String text = "x".repeat(1 << 20);
        document("[" + "[".repeat(100) + "\"" + text + "\"" + "]".repeat(100) + "]");
        redis.run("JSON.GET d $..*").fails("ERR the reply would take more than 64 MiB: ask for less at a time");
        document(IntStream.range(0, 3_000).mapToObj(i -> "0").collect(Collectors.joining(",", "[", "]")));
        redis.run("JSON.SET d $[*] '\"" + text + "\"'")
                .fails("ERR the new values take more than 64 MiB together: change fewer at a time");
        redis.run("JSON.ARRLEN d").is(3_000);
    }

    @Test
    void scanAcceptsTheUpstashTypeName() {
        RedisCli released = RedisCli.atLevel(FeatureLevels.BASE);
        redis.run("FLUSHALL").is(Reply.OK);
        redis.run("JSON.SET d $ 1").is(Reply.OK);
        released.run("JSON.SET d $ 1").is(Reply.OK);

        redis.run("SCAN 0 WITHTYPE").is(scanned("d", "json"));
        redis.run("SCAN 0 TYPE json").is(scanned("d"));
        redis.run("SCAN 0 TYPE ReJSON-RL").is(scanned("d"));
        released.run("SCAN 0 WITHTYPE").is(scanned("d", "ReJSON-RL"));
        released.run("SCAN 0 TYPE json").is(scanned());
    }

    private static Reply scanned(String... items) {
        return ScanOptions.reply(
                0, Arrays.stream(items).<Reply>map(Reply.Bulk::of).toList());
    }
}
