// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Reply;
import io.meridian.engine.SipHash;
import io.meridian.engine.command.Command;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.family.json.path.Selection;
import io.meridian.engine.family.json.path.TextPattern;
import io.meridian.engine.keyspace.GroupKeys;
import io.meridian.engine.keyspace.NumberedKeyspace;
import io.meridian.engine.testing.Allocated;
import io.meridian.engine.testing.RedisCli;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The time and memory that a short command may use. A command that exceeds a limit changes nothing. */
class JsonLimitsTest {
    private static final String TOO_MANY_STEPS = "ERR the command goes more than 10,000,000 steps through documents";
    private static final String TOO_MUCH = "ERR the new values take more than 64 MiB together: change fewer at a time";
    private static final long LONG_NANOS = 5_000_000_000L;

    /** Matches the same value 90,000 times. */
    private static final String OFTEN = array(300, "0") + array(300, "0");

    private final RedisCli redis = new RedisCli();

    private Reply run(String... arguments) {
        return redis.reply(Arrays.stream(arguments).map(Bytes::of).toList());
    }

    private void assertRejected(String why, String... arguments) {
        assertThat(run(arguments)).isEqualTo(new Reply.Failure(why));
    }

    private void document(String json) {
        assertThat(run("JSON.SET", "d", "$", json)).isEqualTo(Reply.OK);
    }

    private static String array(int size, String each) {
        return "[" + String.join(",", Collections.nCopies(size, each)) + "]";
    }

    private static String object(int size) {
        return IntStream.range(0, size).mapToObj(i -> "\"m" + i + "\":" + i).collect(Collectors.joining(",", "{", "}"));
    }

    @Test
    @Tag("long")
    void longNameIsChargedOnEveryLookup() {
        String name = "n".repeat(500_000);
        String often = "$" + array(20, "0") + array(20, "0");
        document("[[{\"a\":\"" + "x".repeat(5_000) + "\",\"" + name + "\":1}]]");

        assertRejected(TOO_MANY_STEPS, "JSON.DEL", "d", often + ".other" + name);
        assertRejected(TOO_MANY_STEPS, "JSON.DEL", "d", often + "[?($[0][0]==$[0][0])].x");
        assertRejected(TOO_MANY_STEPS, "JSON.MERGE", "d", often, "{\"other" + name + "\":null}");
    }

    @Test
    void longPatternIsChargedOnEveryUse() {
        document("[[[\"x\"]]]");

        assertRejected(TOO_MANY_STEPS, "JSON.DEL", "d", "$" + OFTEN + "[?(@=~\"" + "[" + "p".repeat(60_000) + "]\")]");
    }

    @Test
    void patternWithManyRepeatedEmptyGroupsIsInvalid() {
        String repeated = "(?:a" + "()".repeat(1_000) + "){100}";

        assertThat(TextPattern.of(Bytes.of(repeated)).matches(Bytes.of("a".repeat(100))))
                .isFalse();
        assertThat(TextPattern.of(Bytes.of("(?:a()){1000}")).matches(Bytes.of("a".repeat(1_000))))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"JSON.OBJKEYS", "JSON.RESP"})
    void replyOfLongNamesIsLimited(String command) {
        document("[{\"" + "n".repeat(100_000) + "\":1}]");

        assertRejected(
                "ERR the reply would take more than 64 MiB: ask for less at a time",
                command,
                "d",
                "$" + array(700, "0"));
    }

    @Test
    void deletingMemberByMemberReleasesAccountedMemory() {
        GroupKeys keys = new GroupKeys(1);

        apply(keys, "JSON.SET", "d", "$", object(2_000));
        apply(keys, "JSON.DEL", "d", "$.*");

        assertThat(keys.size()).isZero();
        assertThat(keys.memoryBytes()).isZero();
    }

    private static void apply(GroupKeys keys, String... arguments) {
        Args args = Args.of(Arrays.stream(arguments).map(Bytes::of).toList());
        Command.Write write = (Command.Write) AllCommands.TABLE.require(args);
        Command.Mutation mutation = (Command.Mutation) write.parser().parse(args);
        assertThat(mutation.on(NumberedKeyspace.forMutation(keys, 0, 0, 1, 7), new EntryContext(1, 1, 7)))
                .isNotInstanceOf(Reply.Failure.class);
    }

    @Test
    void msetSetsNothingUnlessAllValuesFit() {
        String text = "\"" + "x".repeat(700_000) + "\"";
        run("JSON.MSET", "a", "$", array(60, "0"), "b", "$", array(60, "0"));

        assertRejected(TOO_MUCH, "JSON.MSET", "a", "$[*]", text, "b", "$[*]", text);
        assertThat(run("JSON.GET", "a", "$[0]")).isEqualTo(Reply.Bulk.of("[0]"));
        assertThat(run("JSON.MSET", "a", "$[:40]", text, "b", "$[:40]", text)).isEqualTo(Reply.OK);
        assertThat(run("JSON.STRLEN", "b", "$[39]")).isEqualTo(new Reply.Array(List.of(new Reply.Int(700_000))));
    }

    @Test
    void msetRequiresAStaticPathForARepeatedKey() {
        assertRejected(
                "ERR a key that comes again must have a path that leads to one value at most",
                "JSON.MSET",
                "d",
                "$",
                array(60, "0"),
                "d",
                "$[*]",
                "1");
        assertThat(run("EXISTS", "d")).isEqualTo(Reply.ZERO);
    }

    @Test
    void theDeepestNumberOfADocumentCanChange() {
        document("[".repeat(Json.DEPTH_MAX) + "1" + "]".repeat(Json.DEPTH_MAX));

        assertThat(run("JSON.NUMINCRBY", "d", "[0]".repeat(Json.DEPTH_MAX), "1"))
                .isInstanceOf(Reply.ByProtocol.class);
        assertRejected("ERR recursion limit exceeded", "JSON.ARRAPPEND", "d", "[0]".repeat(Json.DEPTH_MAX - 1), "[]");
    }

    @Test
    void onlyValuesThatGrowAreChargedForTheAddition() {
        document("[[]," + array(100, "0").substring(1));

        assertThat(run("JSON.ARRAPPEND", "d", "$[*]", "\"" + "x".repeat(1_000_000) + "\""))
                .isInstanceOf(Reply.Array.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"JSON.MERGE {\"n\":1}", "JSON.STRAPPEND \"x\""})
    void oneValueIsNotCopiedManyTimesOver(String command) {
        String[] arguments = command.split(" ", 2);
        document("[[" + (arguments[0].equals("JSON.MERGE") ? object(300) : "\"" + "x".repeat(100_000) + "\"") + "]]");

        assertRejected(TOO_MANY_STEPS, arguments[0], "d", "$" + OFTEN, arguments[1]);
    }

    @Test
    void repeatedBulkInsertsAreFast() {
        document("[" + array(300_000, "7") + "]");
        String[] arguments = ("JSON.ARRINSERT d $" + array(300, "0") + " 0" + " 1".repeat(17)).split(" ");
        long begun = System.nanoTime();

        run(arguments);

        assertThat(System.nanoTime() - begun).isLessThan(LONG_NANOS);
        assertThat(run("JSON.ARRLEN", "d", "[0]")).isEqualTo(new Reply.Int(300_000 + 300 * 17));
        assertThat(run("JSON.GET", "d", "$[0][5099,5100]")).isEqualTo(Reply.Bulk.of("[1,7]"));
    }

    @Test
    void manySmallValuesAtManyLocationsAreRejected() {
        document(array(1_000, "[]"));
        String[] arguments = ("JSON.ARRAPPEND d $[*]" + " 1".repeat(1_000)).split(" ");

        assertRejected(TOO_MUCH, arguments);
    }

    @Test
    void patternIsChargedForItsRanges() {
        document("[\"" + "x".repeat(3_000) + "\"]");

        assertRejected(TOO_MANY_STEPS, "JSON.DEL", "d", "$[?(@=~\"[" + "b".repeat(500) + "x]{1000}y\")]");
    }

    @Test
    @Tag("long")
    void laterElementsCostMoreSteps() {
        document(array(10, array(5_000, "null")));

        assertRejected(TOO_MANY_STEPS, "JSON.GET", "d", "$[*]" + array(20_000, "680") + ".x");
        assertThat(run("JSON.GET", "d", "$[*]" + array(20_000, "1") + ".x")).isEqualTo(Reply.Bulk.of("[]"));
    }

    @Test
    void manyDeepMatchesAreRejected() {
        document("[".repeat(120) + array(200_000, "7") + "]".repeat(120));

        assertRejected(TOO_MANY_STEPS, "JSON.NUMINCRBY", "d", "$..[*]", "1");
    }

    @Test
    void aPathHasALimit() {
        document("{}");

        assertRejected("ERR the path takes more than 1 MiB", "JSON.DEL", "d", "$" + array(300_000, "\"b\""));
    }

    @Test
    @Tag("long")
    void escapedTextCountsAtItsSerializedSize() {
        document("[\"\"]");
        for (int i = 0; i < 12; i++) {
            run("JSON.STRAPPEND", "d", "$[0]", "\"" + "\\u0001".repeat(1 << 20) + "\"");
        }

        assertRejected("ERR the reply would take more than 64 MiB: ask for less at a time", "JSON.ARRPOP", "d");
        assertThat(run("JSON.ARRLEN", "d")).isEqualTo(Reply.ONE);
    }

    @Test
    void rejectedMultiChangeLeavesALargeDocumentUnchanged() {
        document("{\"a\":" + array(3_000, "1") + ",\"z\":" + Long.MAX_VALUE + ",\"o\":" + object(1_000) + "}");
        Reply before = run("JSON.GET", "d");

        assertRejected("ERR numeric overflow", "JSON.NUMINCRBY", "d", "$..*", "1");
        assertThat(run("JSON.GET", "d")).isEqualTo(before);

        run("JSON.NUMINCRBY", "d", "$.o[\"m1\",\"m2\"]", "5");
        run("JSON.ARRAPPEND", "d", "$.a", "2");
        assertThat(run("JSON.GET", "d", "$.o[\"m0\",\"m1\",\"m2\"]")).isEqualTo(Reply.Bulk.of("[0,6,7]"));
        assertThat(run("JSON.GET", "d", "$.a[0,2999,3000]")).isEqualTo(Reply.Bulk.of("[1,1,2]"));
    }

    /** Only the changes are undone: the document's references are not copied, and its name index is not rebuilt. */
    @Test
    void rollbackCostsOnlyWhatWasChanged() {
        document("{\"z\":" + Long.MAX_VALUE + ",\"a\":[1,2]," + object(100_000).substring(1));
        run("JSON.NUMINCRBY", "d", "$.m1", "1");

        assertThat(Allocated.during(() -> {
                    assertRejected("ERR numeric overflow", "JSON.NUMINCRBY", "d", "$[\"z\",\"m1\",\"m2\"]", "1");
                    run("JSON.NUMINCRBY", "d", "$[\"m2\",\"m3\"]", "1");
                }))
                .isLessThan(200_000);
        assertThat(run("JSON.GET", "d", "$[\"m1\",\"m2\",\"m3\"]")).isEqualTo(Reply.Bulk.of("[2,3,4]"));
    }

    @Test
    @Tag("long")
    void rejectedPopsRestoreTheirElements() {
        String[] longTexts = new String[3];
        Arrays.setAll(longTexts, i -> "\"" + (char) ('a' + i) + "x".repeat(34_000_000) + "\"");
        String all = "[[1," + longTexts[0] + "],[2," + longTexts[1] + "],[3," + longTexts[2] + "]]";
        document(all);
        String popped = "ERR the reply would take more than 64 MiB: ask for less at a time";

        assertRejected(popped, "JSON.ARRPOP", "d", "$[*]");

        assertThat(run("JSON.ARRLEN", "d", "$[*]")).isEqualTo(new Reply.Array(List.of(two(), two(), two())));
        for (int i = 0; i < 3; i++) {
            assertThat(run("JSON.GET", "d", "[" + i + "][1]")).isEqualTo(Reply.Bulk.of(longTexts[i]));
        }
    }

    private static Reply two() {
        return new Reply.Int(2);
    }

    @Test
    void deepPatchIsWrittenOncePerMatch() {
        String patch = "{\"a\":".repeat(120) + "1" + "}".repeat(120);
        document(array(2_000, "{}"));
        assertThat(Allocated.during(() -> run("JSON.MERGE", "d", "$[*]", patch)))
                .isLessThan(60_000_000);

        assertThat(Allocated.during(() -> run("JSON.MERGE", "d", "$[*]", patch.replace("1", "2"))))
                .isLessThan(120_000_000);
        assertThat(run("JSON.GET", "d", "[1999]")).isEqualTo(Reply.Bulk.of(patch.replace("1", "2")));
    }

    @Test
    void mergingManyMembersIntoManyMatchesIsRejected() {
        document(array(100_000, "{}"));

        assertRejected(TOO_MANY_STEPS, "JSON.MERGE", "d", "$[*]", "{\"a\":".repeat(120) + "1" + "}".repeat(120));
    }

    /** 6,000 strings that outgrow their chunks; changed separately, each would shift all 2,000 chunks. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "JSON.SET d $[::33] \"yyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyy\"",
                "JSON.STRAPPEND d $[::33] \"yyyyyyyyyyy\""
            })
    void scatteredChangesInALongArrayTakeOnePass(String line) {
        document(array(200_000, "\"" + "x".repeat(36) + "\""));

        assertThat(Allocated.during(() -> run(line.split(" ")))).isLessThan(60_000_000);
        assertThat(run("JSON.ARRLEN", "d")).isEqualTo(new Reply.Int(200_000));
    }

    @Test
    void changingALongArrayIsChargedByItsLength() {
        JsonValue document = JsonValue.of(1, "[" + array(400_000, "\"" + "x".repeat(36) + "\"") + ",[1]]");
        List<Selection.Match> matches = JsonShape.selectionIn(document).matches(JsonShape.path("$[*]"));

        assertThat(matches.getFirst().copySteps()).isGreaterThan(100);
        assertThat(matches.getLast().copySteps()).isZero();
    }

    @Test
    void elementsFarApartAreFoundInALongArray() {
        document("[" + IntStream.range(0, 5_000).mapToObj(Integer::toString).collect(Collectors.joining(",")) + "]");

        assertThat(run("JSON.GET", "d", "$[3:4900:1400]")).isEqualTo(Reply.Bulk.of("[3,1403,2803,4203]"));
        assertThat(run("JSON.GET", "d", "$[4999::" + Long.MAX_VALUE + "]")).isEqualTo(Reply.Bulk.of("[4999]"));
        assertThat(run("JSON.GET", "d", "[::17]")).isEqualTo(Reply.Bulk.of("0"));
    }

    @Test
    void anIndexBeyondAnyArrayIsOutOfBounds() {
        document("[[1],[2]]");

        assertRejected("ERR index out of bounds", "JSON.ARRINSERT", "d", "$[*]", "2147483647", "1");
        assertRejected("ERR index out of bounds", "JSON.ARRINSERT", "d", "$[*]", "9223372036854775807", "1");
        assertRejected("ERR index out of bounds", "JSON.ARRINSERT", "d", "$[*]", "-2", "1");
        assertThat(run("JSON.GET", "d")).isEqualTo(Reply.Bulk.of("[[1],[2]]"));
    }

    @Test
    @Tag("long")
    void craftedNamesDoNotCollide() {
        int slots = 1 << 18;
        SipHash guessed = SipHash.seeded(0);
        String object = IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "n" + i)
                .filter(name -> ((guessed.hash(Bytes.of(name)) >>> 32) & (slots - 1)) < slots / 64)
                .limit(190_000)
                .collect(Collectors.joining("\":0,\"", "{\"", "\":0}"));
        document("[1]");
        long begun = System.nanoTime();

        assertThat(run("JSON.ARRINDEX", "d", "$", object)).isEqualTo(new Reply.Array(List.of(new Reply.Int(-1))));

        assertThat(System.nanoTime() - begun).isLessThan(LONG_NANOS);
    }
}
