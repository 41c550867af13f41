// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class QueryLanguageTest extends SearchFixture {
    @BeforeEach
    void load() {
        given(
                "FT.CREATE i SCHEMA t TEXT u TEXT NOSTEM INDEXEMPTY g TAG INDEXMISSING INDEXEMPTY"
                        + " c TAG CASESENSITIVE SEPARATOR ; n NUMERIC p GEO hidden TAG NOINDEX",
                "HSET a t 'The quick brown fox' u running g 'Red, dark blue' c 'X;y,z' n 1 p 13.4,52.5",
                "HSET b t 'brown dogs are running' u quick g a-b n 2.5 p 2.35,48.85",
                "HSET c t 'a fox runs' u '' g '' n -0",
                "HSET d t 'Größe naïve' n inf");
    }

    @Test
    void wordsAreFoldedAndStemmedUnlessTheFieldOrTheQueryForbidsIt() {
        assertThat(keys("RUN")).isEqualTo("b c");
        assertThat(keys("running")).isEqualTo("a b c");
        assertThat(keys("running", "VERBATIM")).isEqualTo("a b");
        assertThat(keys("\"runs\"")).isEqualTo("c");
        assertThat(keys("größe NAÏVE")).isEqualTo("d");
        assertThat(keys("quick", "INFIELDS 1 u")).isEqualTo("b");
        assertThat(keys("@t|u:quick")).isEqualTo("a b");
        assertThat(keys("@t:$w", "PARAMS 2 w Dog")).isEqualTo("b");
    }

    @Test
    void stopWordsAreLeftOutOfQueriesAndPhrases() {
        assertThat(keys("the fox")).isEqualTo("a c");
        assertThat(keys("the")).isEmpty();
        assertThat(keys("the fox", "NOSTOPWORDS")).isEmpty();
        assertThat(keys("\"dogs are running\"")).isEqualTo("b");
        assertThat(keys("'brown quick'")).isEmpty();
    }

    @Test
    void theDialectsBindDifferently() {
        assertThat(keys("-brown fox")).isEqualTo("c");
        assertThat(keys("-brown fox", "DIALECT 1")).isEqualTo("b c d");
        assertThat(keys("@t:brown quick")).isEqualTo("a b");
        assertThat(keys("@t:brown quick", "DIALECT 1")).isEqualTo("a");
        assertThat(keys("quick brown | \"runs\" fox")).isEqualTo("a b c");
        assertThat(keys("quick brown | \"runs\" fox", "DIALECT 1")).isEqualTo("a c");
        assertThat(keys("@t:'fox quick'", "DIALECT 1")).isEqualTo("a");
        assertThat(keys("@nope:x", "DIALECT 1")).isEmpty();
        assertThat(keys("fox @nope:x")).isEqualTo("-Unknown field at offset 5 near nope:x");
    }

    @Test
    void patternsMatchWordsAndNotStems() {
        assertThat(keys("@t:run*")).isEqualTo("b c");
        assertThat(keys("*ing")).isEqualTo("a b");
        assertThat(keys("*ow*")).isEqualTo("a b");
        assertThat(keys("w'gr??e'")).isEqualTo("d");
        assertThat(keys("w'ru?'")).isEmpty();
        assertThat(keys("%fix%")).isEqualTo("a c");
        assertThat(keys("%%%brxyz%%%")).isEqualTo("a b");
        assertThat(keys("%%brxyz%%")).isEmpty();
    }

    @Test
    void aPrefixFindsAllItsWordsHoweverMany() {
        for (int i = 0; i < 300; i++) {
            given("HSET many:" + i + " t word" + i + "x g tag" + i);
        }

        for (String query : List.of("word*", "*rd*", "@g:{tag*}", "@g:{w't?g*'}")) {
            assertThat(search(query, "LIMIT 0 0 DIALECT 2")).as(query).isEqualTo("[300]");
        }
    }

    @Test
    void slopAndOrderRestrictIntersections() {
        assertThat(keys("@t:(quick fox)", "SLOP 0")).isEmpty();
        assertThat(keys("fox quick", "SLOP 1")).isEqualTo("a");
        assertThat(keys("fox quick", "SLOP 1 INORDER")).isEmpty();
        assertThat(keys("quick (fox|dog) @n:[1 3]", "INORDER")).isEqualTo("a");
        assertThat(keys("(dog run)=>{$slop: 0; $inorder: true}")).isEqualTo("b");
    }

    @Test
    void tagsAreSplitTrimmedAndFolded() {
        assertThat(keys("@g:{ RED | a\\-b }")).isEqualTo("a b");
        assertThat(keys("@g:{dark blue} @g:{\"red\"} @g:{*blue}")).isEqualTo("a");
        assertThat(keys("@g:{$t}", "PARAMS 2 t a-b")).isEqualTo("b");
        assertThat(keys("@g:({red}|{a\\-b})")).isEqualTo("a b");
        assertThat(keys("@c:{x}")).isEmpty();
        assertThat(keys("@c:{X} @c:{y\\,z}")).isEqualTo("a");
        assertThat(keys("@hidden:{x}")).startsWith("-Expected an indexed TAG field");
    }

    @Test
    void emptyAndMissingValuesNeedTheirOptions() {
        assertThat(keys("@g:{\"\"} @u:\"\"")).isEqualTo("c");
        assertThat(keys("ismissing(@g)")).isEqualTo("d");
        assertThat(keys("@c:{\"\"}")).contains("INDEXEMPTY");
        assertThat(keys("ismissing(@n)")).contains("INDEXMISSING");
    }

    @Test
    void numbersHaveRangesAndOperators() {
        assertThat(keys("@n:[0 1]")).isEqualTo("a c");
        assertThat(keys("@n:[(0 (inf]")).isEqualTo("a b");
        assertThat(keys("@n:[(inf +inf]")).isEmpty();
        assertThat(keys("@n:[2.5] | @n==0")).isEqualTo("b c");
        assertThat(keys("@n>1 @n<=$x", "PARAMS 2 x 3")).isEqualTo("b");
        assertThat(keys("@n!=1")).isEqualTo("b c d");
        assertThat(keys("@n:[-$x ($x]", "PARAMS 2 x 1")).isEqualTo("c");
        assertThat(keys("*", "FILTER n (1 3")).isEqualTo("b");
        assertThat(keys("*", "INKEYS 2 a nope")).isEqualTo("a");
    }

    @Test
    void circlesUseTheDistancesOfTheGeoCommands() {
        given("GEOADD places 13.4 52.5 a 2.35 48.85 b");
        double km = Double.parseDouble(shown("GEODIST places a b km"));

        assertThat(keys("@p:[13.4 52.5 " + (km - 0.01) + " km]")).isEqualTo("a");
        assertThat(keys("*", "GEOFILTER p 13.4 52.5 " + (km + 0.01) + " km")).isEqualTo("a b");
        assertThat(keys("@p:[200 0 1 km]")).isEqualTo("-Invalid GeoFilter lat/lon");
    }

    @Test
    void optionalAndWeightedPartsOnlyChangeTheOrder() {
        assertThat(search("brown ~dogs", "NOCONTENT")).isEqualTo("[2 b a]");
        assertThat(search("dogs | (fox)=>{$weight: 9}", "NOCONTENT DIALECT 2")).isEqualTo("[3 c a b]");
    }

    @Test
    void errorsHaveTheirPosition() {
        assertThat(keys("fox (brown")).isEqualTo("-Syntax error at offset 10 near ");
        assertThat(keys("fox ] x")).isEqualTo("-Syntax error at offset 4 near ] x");
        assertThat(keys("$x")).isEqualTo("-No such parameter `x`");
    }

    @Test
    void nestingTermsAndPatternsAreBounded() {
        assertThat(keys("(@n:[0 9] -(@g:{x} | ".repeat(32) + "fox" + "))".repeat(32)))
                .doesNotStartWith("-");
        String deep = "(dogs | fox ".repeat(40) + "@t:runs" + ")".repeat(40);
        assertThat(keys(deep)).isEqualTo("b c");
        assertThat(keys("-" + deep)).isEqualTo("a d");
        assertThat(keys("(".repeat(99) + "fox" + ")".repeat(99))).isEqualTo("a c");
        assertThat(keys("(".repeat(100) + "fox" + ")".repeat(100))).contains("nested at most 100");
        assertThat(keys("-".repeat(100_000))).contains("nested at most 100");
        assertThat(keys(IntStream.range(0, 499).mapToObj(i -> "x" + i + "|").collect(Collectors.joining()) + "fox"))
                .isEqualTo("a c");
        assertThat(keys("fox ".repeat(501))).contains("at most 1000 terms");
        assertThat(keys("中".repeat(256) + "* | %%" + "中文".repeat(128) + "%% | @g:{" + "😀".repeat(128) + "*}"))
                .isEmpty();
        assertThat(keys("x".repeat(257) + "*")).contains("at most 256 characters");
    }

    @Test
    void aValueLongerThanALuceneTermIsFound() {
        String word = "x".repeat(40_000);
        given("HSET long t " + word + " g " + word);

        assertThat(keys(word + " @g:{" + word + "} xx* *xx*")).isEqualTo("long");
        assertThat(keys(word + "x")).isEmpty();
    }
}
