// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.path;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.family.json.JsonShape;
import io.meridian.engine.family.json.document.JsonText;
import io.meridian.engine.family.json.document.JsonValue;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonPathTest {
    private static final String HARBOUR = """
        {"ships":[
          {"name":"Ada","length":31,"crew":["Ole","Pia"],"out":false},
          {"name":"Bea","length":12.5,"crew":[],"out":true,"flag":null},
          {"name":"Cleo","length":31.0,"crew":["Uwe"],"captain":{"name":"Uwe"}}],
         "name":"North","depth":{"low":4,"high":7,"in":{"low":2}},"it's":1,"a.b":2,"limit":20}\
        """;

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "$.name ; [`North`]",
                "$. name ; [`North`]",
                "$['name'] ; [`North`]",
                "$.[\"name\",'limit'] ; [`North`,20]",
                "$.none ; []",
                "$.name.none ; []",
                "$.ships[0].name ; [`Ada`]",
                "$.ships[-1].name ; [`Cleo`]",
                "$.ships[-9].name ; [`Ada`]",
                "$.ships[3] ; []",
                "$.ships[99999999999999999999] ; []",
                "$.ships[2,0].name ; [`Cleo`,`Ada`]",
                "$.ships[0:2].name ; [`Ada`,`Bea`]",
                "$.ships[1:].name ; [`Bea`,`Cleo`]",
                "$.ships[:-1].name ; [`Ada`,`Bea`]",
                "$.ships[::2].name ; [`Ada`,`Cleo`]",
                "$.ships[0:3:2].name ; [`Ada`,`Cleo`]",
                "$.ships[:].length ; [31,12.5,31.0]",
                "$.ships[2:1] ; []",
                "$.depth.* ; [4,7,{`low`:2}]",
                "$.depth[*] ; [4,7,{`low`:2}]",
                "$..low ; [4,2]",
                "$..name ; [`North`,`Ada`,`Bea`,`Cleo`,`Uwe`]",
                "$..crew[0] ; [`Ole`,`Uwe`]",
                "$..[0].name ; [`Ada`]",
                "$.ships..name ; [`Ada`,`Bea`,`Cleo`,`Uwe`]",
                "$[\"it's\"] ; [1]",
                "$['it\\'s'] ; [1]",
                "$['a.b'] ; [2]",
                "$.ships[?(@.length==31)].name ; [`Ada`,`Cleo`]",
                "$.ships[?@.length>12.5].name ; [`Ada`,`Cleo`]",
                "$.ships[?(@.length >= 12.5 && @.out == true)].name ; [`Bea`]",
                "$.ships[?(@.length<20||@.name=='Ada')].name ; [`Ada`,`Bea`]",
                "$.ships[?(@.out!=true)].name ; [`Ada`,`Cleo`]",
                "$.ships[?(@.length<$.limit)].name ; [`Bea`]",
                "$.ships[?(@.flag==null)].name ; [`Bea`]",
                "$.ships[?(@.flag)].name ; [`Bea`]",
                "$.ships[?(!@.out)].name ; [`Cleo`]",
                "$.ships[?(@.captain.name==@.crew[0])].name ; [`Cleo`]",
                "$.ships[?(@.name=~'^[AB].*a$')].name ; [`Ada`,`Bea`]",
                "$.ships[?(@.name>'B')].name ; [`Bea`,`Cleo`]",
                "$.ships[?(@.crew==$.ships[1].crew)].name ; [`Bea`]",
                "$.ships[?(@.out==true||@.length==31&&@.out==false)].name ; [`Ada`,`Bea`]",
                "$.ships[?((@.out==true||@.length==31)&&@.out==false)].name ; [`Ada`]",
                "$.depth[?(@>4)] ; [7]",
                "$.limit[?(@>4)] ; [20]",
                "$.ships[?(@.crew[*]=='Uwe')].name ; [`Cleo`]",
                "name ; [`North`]",
                ".name ; [`North`]",
                "[\"name\"] ; [`North`]",
                "ships[1].length ; [12.5]",
                ". ; ALL",
                "$ ; ALL",
            })
    void matchesValues(String path, String expected) {
        JsonValue document = JsonValue.of(1, HARBOUR);

        JsonText text = new JsonText(JsonText.Layout.COMPACT);
        text.array(JsonShape.selectionIn(document).values(JsonShape.path(path)));

        assertThat(text.take().toString())
                .isEqualTo(
                        expected.equals("ALL") ? "[" + JsonText.of(document.root()) + "]" : expected.replace('`', '"'));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "$.",
                "$..",
                "$[",
                "$[]",
                "$[a]",
                "$['a]",
                "$['a'",
                "$[1",
                "$[01]",
                "$[1:2:0]",
                "$[1,]",
                "$.a b",
                "$.a..",
                "$.a]",
                "$[?]",
                "$[?(@.a==)]",
                "$[?(@.a]",
                "$[?(@.a==1",
                "$.-\n",
                "$[?(1=2)]",
                "$..[",
                "$.\u00e4"
            })
    void rejectsInvalidPaths(String path) {
        assertThatThrownBy(() -> JsonShape.path(path)).hasMessageStartingWith("Error occurred on position ");
    }

    @Test
    void pathWithoutALeadingDollarIsLegacy() {
        assertThat(JsonShape.path("$").isLegacy()).isFalse();
        assertThat(JsonShape.path("$[0]").isLegacy()).isFalse();
        assertThat(JsonShape.path("$x").isLegacy()).isTrue();
        assertThat(JsonShape.path(".").isRoot()).isTrue();
        assertThat(JsonShape.path("..a").isLegacy()).isTrue();
        assertThat(JsonShape.path("..a").isStatic()).isFalse();
        assertThat(JsonShape.path("a['b'][1]").isStatic()).isTrue();
        assertThat(JsonShape.path("a['b','c']").isStatic()).isFalse();
    }

    @Test
    @Tag("long")
    void pathologicalPathsAreRejected() {
        String deep = "[".repeat(100) + "1" + "]".repeat(100);
        String wide = IntStream.range(0, 3_000).mapToObj(Integer::toString).collect(Collectors.joining(",", "[", "]"));

        assertRejected(deep, "$" + "..*".repeat(12), "ask for less at a time");
        assertRejected(wide, "$[?(@==$..*)]" + "[?(@==$..*)]".repeat(3), null);
        assertRejected(wide, "$[?($[?($[?(@==1)]==1)]==1)]", "10,000,000 steps");
        String nested = "@";
        for (int i = 0; i < 9; i++) {
            nested = "$..[?(" + nested + "==0)]";
        }
        assertRejected(deep, nested, "steps");
        assertThatThrownBy(() -> JsonShape.path("$" + ".a".repeat(300))).hasMessageContaining("256 steps");
        assertThatThrownBy(() -> JsonShape.path("$" + "[?(@".repeat(50))).hasMessageContaining("inside of each other");
    }

    private static void assertRejected(String document, String path, @Nullable String why) {
        Selection selection = JsonShape.selectionIn(JsonValue.of(1, document));
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long begun = threads.getCurrentThreadCpuTime();
        try {
            selection.values(JsonShape.path(path));
            assertThat(why).isNull();
        } catch (CommandException rejected) {
            assertThat(rejected).hasMessageContaining(why == null ? "" : why);
        }
        assertThat(threads.getCurrentThreadCpuTime() - begun).as(path).isLessThan(5_000_000_000L);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "a.c ; xabcx ; true",
                "^a.c$ ; xabc ; false",
                "^(?:ab)+$ ; ababab ; true",
                "^(ab|cd){2}$ ; abcd ; true",
                "^(ab|cd){2}$ ; ab ; false",
                "^a{2,3}$ ; aaaa ; false",
                "^a{2,}$ ; aaaa ; true",
                "^[^a-c]+$ ; xyz ; true",
                "^[^a-c]+$ ; xbz ; false",
                "^[]a-]+$ ; a]- ; true",
                "(?i)HELLO ; say hello ; true",
                "(?i:H)ello ; hEllo ; false",
                "^\\d+\\.\\d*$ ; 12.5 ; true",
                "^[\\w.]+@[\\w.]+$ ; a_b.c@d.e ; true",
                "\\bcat\\b ; a cat! ; true",
                "\\bcat\\b ; concat ; false",
                "^\\x41\\u0042$ ; AB ; true",
                "^.$ ; ä ; true",
                "^(?P<name>x)$ ; x ; true",
                "a** ; a ; true",
                "(a|b*)+ ; c ; true",
                "^(a*)*$ ; aaab ; false",
                "[a ; a ; false",
                "a( ; a ; false",
                "*a ; a ; false",
                "(a{1000}){1000} ; a ; false",
                "((){1000}){1000} ; a ; true",
            })
    void patternsMatchAnywhere(String pattern, String text, boolean isFound) {
        assertThat(TextPattern.of(Bytes.of(pattern)).matches(Bytes.of(text))).isEqualTo(isFound);
    }

    /** The same limit as Rust's regex crate. */
    @Test
    void patternNestingIsLimited() {
        assertThat(TextPattern.of(Bytes.of("a" + "*".repeat(250))).matches(Bytes.of("a")))
                .isTrue();
        assertThat(TextPattern.of(Bytes.of("a" + "*".repeat(251))).matches(Bytes.of("a")))
                .isFalse();
        assertThat(TextPattern.of(Bytes.of("(".repeat(249) + "ab" + ")".repeat(249)))
                        .matches(Bytes.of("ab")))
                .isTrue();
        assertThat(TextPattern.of(Bytes.of("(".repeat(250) + "ab" + ")".repeat(250)))
                        .matches(Bytes.of("ab")))
                .isFalse();
    }

    @Test
    void overlongPatternIsInvalid() {
        assertThat(TextPattern.of(Bytes.of("[" + "a".repeat(60_000) + "]")).matches(Bytes.of("a")))
                .isTrue();
        assertThat(TextPattern.of(Bytes.of("[" + "a".repeat(70_000) + "]")).matches(Bytes.of("a")))
                .isFalse();
    }

    @Test
    void longPatternCostsStepsOnEmptyText() {
        assertThat(TextPattern.of(Bytes.of("(a?){1000}b")).steps(Bytes.EMPTY)).isGreaterThan(200);
    }

    @Test
    void patternsDoNotBacktrack() {
        TextPattern pattern = TextPattern.of(Bytes.of("^(a+)+(a|a)*(a?){50}b$"));

        assertThat(pattern.matches(Bytes.of("a".repeat(20_000)))).isFalse();
    }
}
