// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.meridian.engine.Reply;
import io.meridian.engine.budget.Use;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class QueryTest {
    @RegisterExtension
    private final SearchFixture search = new SearchFixture();

    private void create(String schema, String... documents) {
        search.run("SEARCH.CREATE i ON JSON PREFIX 1 '' SCHEMA " + schema).is(1);
        for (int i = 0; i < documents.length; i++) {
            search.set(String.valueOf((char) ('a' + i)), documents[i]);
        }
    }

    @Test
    void smartMatchingRanksPhrasesThenWordsThenTypos() {
        create(
                "t TEXT",
                "{'t':'wirelass headphonz'}",
                "{'t':'wireless mouse'}",
                "{'t':'headphones that are in fact not wireless'}",
                "{'t':'wireless blue headphones'}",
                "{'t':'Wireless, headphones!'}",
                "{'t':'cable'}");
        assertThat(search.ids("{'t':'wireless headphones'}")).containsExactly("e", "d", "c", "b", "a");
        assertThat(search.ids("{'t':'\\'wireless headphones\\' cable'}")).containsExactly("e");
        assertThat(search.ids("{'t':'wirelass'}")).startsWith("a").hasSize(5);
        assertThat(search.ids("{'t':{'$fuzzy':'wireles headphons'}}")).containsExactly("c", "d", "e");
        assertThat(search.ids("{'t':'haedph'}")).containsExactly("a", "c", "d", "e");
        assertThat(search.ids("{'t':'?!'}")).isEmpty();
    }

    @Test
    void textFollowsItsOptionsAndLanguage() {
        create("t HYBRID plain TEXT NOSTEM FROM t whole TEXT NOTOKENIZE FROM t", "{'t':'Running-Shoes'}");
        assertThat(search.ids("{'t':{'$eq':'runs'},'plain':{'$regex':'^R[T-V]n+ing$'}}"))
                .containsExactly("a");
        assertThat(search.ids("{'$or':{'plain':{'$eq':'runs'},'whole':{'$eq':'running'}}}"))
                .isEmpty();
        assertThat(search.ids("{'whole':'\\'running-shoes\\''}")).containsExactly("a");
        assertThat(search.query("{'$ann':{'field':'t','query':'x'}}", "")).contains("'embeddings.search-model'");

        search.run("SEARCH.DROP i").is(1);
        search.run("SEARCH.CREATE i ON JSON PREFIX 1 a LANGUAGE german SCHEMA t TEXT")
                .is(1);
        search.set("a", "{'t':'Häuser'}");
        assertThat(search.ids("{'t':{'$eq':'Haus'}}")).containsExactly("a");
    }

    @Test
    void boostsMultiplyAndMayBeNegative() {
        create("n I64", "{'n':1}", "{'n':2}", "{'n':3}");
        assertThat(search.query(
                        "{'n':{'$gt':0},'$should':[{'n':{'$eq':1,'$boost':-3}},{'n':3,'$boost':2}],'$boost':2}",
                        "NOCONTENT"))
                .isEqualTo("[[c 6] [b 2] [a -4]]");
        assertThat(search.query("{'$boost':{'query':{'n':2},'value':7}}", "NOCONTENT"))
                .isEqualTo("[[b 7]]");
        assertThat(search.query("{'$mustNot':{'n':2}}", "NOCONTENT")).isEqualTo("[[a 0] [c 0]]");
    }

    @Test
    void integersAreExactToTheirLastBit() {
        create(
                "u U64 FAST s I64",
                "{'u':18446744073709551615,'s':-9223372036854775808}",
                "{'u':18446744073709551614,'s':9223372036854775807}",
                "{'u':-1,'s':0.5}");
        assertThat(search.ids("{'u':{'$gt':18446744073709551614}}")).containsExactly("a");
        assertThat(search.ids("{'u':{'$gte':-5,'$lt':1e30}}", "ORDERBY u ASC")).containsExactly("b", "a");
        assertThat(search.ids("{'s':{'$lt':-9223372036854775808}}")).isEmpty();
        assertThat(search.ids("{'s':{'$gt':9223372036854775806}}")).containsExactly("b");
        assertThat(search.ids("{'s':{'$in':[0.5,1e30]}}")).isEmpty();
    }

    @Test
    void sortingMakesTheValueTheScore() {
        create(
                "d DATE FAST",
                "{'d':'1970-01-01T01:00:01+01:00'}",
                "{'d':'soon'}",
                "{'d':['1970-01-01T00:00:00.5Z','1970-01-01T00:00:02Z']}");
        assertThat(search.query("{}", "ORDERBY d NOCONTENT")).isEqualTo("[[c 2000] [a 1000] [b 0]]");
        assertThat(search.query("{}", "NOCONTENT OFFSET 1 ORDERBY d ASC")).isEqualTo("[[a 1000] [b 0]]");
    }

    @Test
    void scoreFunctionsCombineFields() {
        create("x F64 FAST y U64 FAST", "{'x':100,'y':3}", "{'x':-1}");
        assertThat(search.query("{}", "SCOREFUNC FIELDVALUE y NOCONTENT")).isEqualTo("[[a 3] [b 0]]");
        assertThat(
                        search.query(
                                "{}",
                                "NOCONTENT SCOREFUNC COMBINEMODE SUM SCOREMODE SUM FIELDVALUE x MODIFIER LOG FACTOR 2 MISSING 1000 FIELDVALUE y MODIFIER SQUARE"))
                .isEqualTo("[[a 14] [b 7]]");
        assertThat(search.query(
                        "{'x':100,'$boost':9}", "NOCONTENT SCOREFUNC SCOREMODE REPLACE FIELDVALUE x FIELDVALUE y"))
                .isEqualTo("[[a 300]]");
    }

    @Test
    void fusionSumsReciprocalRanksWithinItsWindow() {
        create("n I64", "{'n':1}", "{'n':2}", "{'n':3}");
        String fused =
                "{'$rrf':{'rankConstant':2,'window':2,'retrievers':[{},{'$standard':{'query':{'n':{'$gt':1}},'weight':6}}]}}";
        assertThat(search.query(fused, "LIMIT 2 NOCONTENT")).isEqualTo("[[b 2.25] [c 1.5]]");
        assertThat(search.ids(fused, "LIMIT 2 OFFSET 1")).containsExactly("c");
        assertThat(search.query(fused, "")).isEqualTo("ERR LIMIT must not exceed the $rrf window");
        search.run("SEARCH.COUNT i", fused, "").is(3);
    }

    @Test
    void jsonIsReturnedWholeOrInPartsWithHighlights() {
        create("name TEXT FROM by.name n I64 FAST", "{'by':[{'name':'Ann runs'},{'name':'Bob'}],'n':4,'o':{'s':'x'}}");
        assertThat(search.query("{'n':4}", ""))
                .isEqualTo("[[a 1 [[$ {'by':[{'name':'Ann runs'},{'name':'Bob'}],'n':4,'o':{'s':'x'}}]]]]");
        assertThat(search.query(
                        "{'name':'running'}", "ORDERBY n HIGHLIGHT FIELDS 1 name SELECT 5 by.name name o o.s n"))
                .isEqualTo("[[a 4 [[by.name ['Ann <em>runs</em>','Bob']] [o {'s':'x'}] [o.s x] [n 4]]]]");
    }

    @Test
    void hashesHaveStringsAndArrays() {
        search.run("SEARCH.CREATE i ON HASH PREFIX 2 a b SCHEMA t TEXT n F64 FAST ok BOOL")
                .is(1);
        search.run("HSET a t '[\"red fox\",\"red\"]' n .5 ok true").is(3);
        search.run("HSET b t '[red' n red ok 1").is(3);
        assertThat(search.query("{'t':'red'}", "ORDERBY n HIGHLIGHT FIELDS 1 t TAGS < >"))
                .isEqualTo("[[a 0.5 [[t ['<red> fox','<red>']] [n .5] [ok true]]] [b 0 [[t [<red>] [n red] [ok 1]]]]");
        assertThat(search.query("{'ok':true}", "SELECT 2 n none")).isEqualTo("[[a 1 [[n .5]]]]");
    }

    @Test
    void stringsThatAreNoObjectsOrTooLargeAreSkippedAndCounted() {
        search.run("SEARCH.CREATE i ON STRING PREFIX 1 '' SCHEMA t TEXT").is(1);
        search.run("MSET a {} b [] c text").is(Reply.OK);
        assertThat(search.query("{}", "")).isEqualTo("[[a 1 [[$ {}]]]]");
        search.run("SET d", "{'t':[" + "'x',".repeat(65_536) + "'x']}", "").is(Reply.OK);
        assertThat(SearchFixture.textOf(search.run("SEARCH.DESCRIBE i").reply()))
                .contains("skippedDocuments 3");
    }

    @Test
    void badQueriesSayWhatIsWrongAndWhere() {
        create("t TEXT n I64 d DATE k KEYWORD", "{'t':'x'}");
        """
        {'t':} | ERR invalid JSON in the filter: expected value at line 1 column 6
        [] | ERR expected an object at filter
        {'x':1} | ERR Field 'x' not found in schema
        {'n':{'$ne':1}} | ERR Unknown field operator: $ne
        {'$or':[{},{'n':'1'}]} | ERR incompatible type: expected a value of the type I64 at filter.$or.1.n
        {'d':{'$gt':'today'}} | ERR incompatible type: expected an RFC 3339 date at filter.d.$gt
        {'t':{'$gt':'a'}} | ERR Only KEYWORD, numeric and DATE fields support ranges at filter.t
        {'t':{'$fuzzy':{'value':'a','distance':3}}} | ERR 'distance' must be an integer from 0 to 2 at filter.t.$fuzzy
        {'t':{'$regex':'(a{99}){99}'}} | ERR the regex repeats too much at filter.t.$regex
        {'t':{'$regex':'.*a.{40}'}} | ERR the regex is too complex at filter.t.$regex
        {'$must':[]} | ERR expected a non-empty array or object at filter.$must
        {'$boost':2} | ERR $boost needs another key at filter
        """.lines()
                .map(line -> line.split(" \\| ", -1))
                .forEach(row -> assertThat(search.query(row[0], "")).isEqualTo(row[1]));
        assertThat(search.query("{}", "LIMIT 1001")).isEqualTo("ERR limit should be a positive number less than 1000");
        assertThat(search.query("{}", "ORDERBY n")).isEqualTo("ERR Field 'n' is not a fast field");
        assertThat(search.query("{}", "NOCONTENT SELECT 1 t")).startsWith("ERR NOCONTENT cannot");
        assertThat(search.query("{}", "HIGHLIGHT NOCONTENT LIMIT 1")).isEqualTo("ERR syntax error");
    }

    @Test
    void anAutomatonIsRefusedBeforeItsTableIsAllocated() {
        create("t TEXT n I64", "{'t':'x','n':1}");
        assertThat(search.ids("{'t':{'$regex':'.*x.?'}}")).containsExactly("a");
        String letters = IntStream.range(0, 120)
                .mapToObj(i -> Character.toString(0x4e00 + 67 * i))
                .collect(Collectors.joining());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThat(search.query("{'t':{'$regex':'.*[" + letters + "].{9}'}}", ""))
                .startsWith("OOM");
        assertThat(search.query("{'n':{'$in':[" + "1,".repeat(500_000) + "1]}}", ""))
                .startsWith("OOM");

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(200L << 20);
        assertThat(search.indexes().budget.used(Use.QUERIES)).isZero();
    }

    @Test
    void largeFiltersAreAnsweredOrRefused() {
        create("t TEXT n I64 k KEYWORD", "{'n':1,'t':'x','k':'" + "k".repeat(40_000) + "'}");
        for (String level : List.of("{'$mustNot':", "{'n':1,'$should':", "{'$boost':2,'n':1,'$must':")) {
            assertThat(search.ids(level.repeat(38) + "{'n':1}" + "}".repeat(38)))
                    .containsExactly("a");
            assertThat(search.query(level.repeat(41) + "{'n':1}" + "}".repeat(41), ""))
                    .contains("levels of nesting");
        }
        assertThat(search.query("[".repeat(100_000), "")).startsWith("ERR invalid JSON");
        assertThat(search.query("{'$or':[" + "{'n':1},".repeat(2_000) + "{}]}", ""))
                .contains("conditions");
        assertThat(search.query("{'t':'" + "word ".repeat(129) + "'}", "")).contains("at most 128 words");
        assertThat(search.ids("{'t':'"
                        + IntStream.range(0, 127).mapToObj(i -> "w" + i + " ").collect(Collectors.joining()) + "x'}"))
                .containsExactly("a");
        assertThat(search.ids("{'t':{'$regex':'" + "(".repeat(127) + "x" + ")".repeat(127) + "'}}"))
                .containsExactly("a");
        assertThat(search.ids("{'k':'" + "k".repeat(40_000) + "'}")).containsExactly("a");
        assertThat(search.ids("{'k':{'$gt':'" + "k".repeat(256) + "'}}")).containsExactly("a");
    }
}
