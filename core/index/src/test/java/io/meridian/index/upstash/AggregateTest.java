// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.upstash;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class AggregateTest {
    @RegisterExtension
    private final SearchFixture search = new SearchFixture();

    @BeforeEach
    void create() {
        search.run(
                        "SEARCH.CREATE i ON JSON PREFIX 1 '' SCHEMA n F64 FAST k KEYWORD d DATE FAST f FACET b BOOL FAST slow I64")
                .is(1);
        search.set("a", "{'n':10,'k':['x','y','x'],'d':'2024-01-01T10:00:00Z','f':'/shop/books/old','b':true}");
        search.set("b", "{'n':30,'k':'y','d':'2024-01-03T00:00:00Z','f':'/shop/books/new/','b':false}");
        search.set("c", "{'n':80,'k':'z','f':'/shop/toys','b':true}");
        search.set("d", "{'f':'/shopping/bags'}");
    }

    private String of(String operator) {
        String reply = search.aggregate("{}", "{'r':{" + operator + "}}");
        return reply.startsWith("{r ") ? reply.substring(3, reply.length() - 1) : reply;
    }

    @Test
    void metricsSummarizeValues() {
        assertThat(of("'$avg':{'field':'n'}")).isEqualTo("{value 40}");
        assertThat(of("'$min':{'field':'n','missing':-1}")).isEqualTo("{value -1}");
        assertThat(of("'$max':{'field':'d'}")).isEqualTo("{value 1704240000000}");
        assertThat(of("'$count':{'field':'k'}")).isEqualTo("{value 5}");
        assertThat(of("'$cardinality':{'field':'k','missing':'none'}")).isEqualTo("{value 4}");
        assertThat(of("'$percentiles':{'field':'n','percents':[0,50,75,100]}"))
                .isEqualTo("{values {0.0 10 50.0 30 75.0 55 100.0 80}}");
        assertThat(of("'$percentiles':{'field':'n','percents':[25],'keyed':false}"))
                .isEqualTo("{values [{key 25 value 20}]}");
        assertThat(search.aggregate("{'k':'y'}", "{'r':{'$extendedStats':{'field':'n','sigma':1}}}"))
                .startsWith(
                        "{r {count 2 min 10 max 30 sum 40 avg 20 sumOfSquares 1000 variance 100 variancePopulation 100"
                                + " varianceSampling 200 stdDeviation 10 stdDeviationPopulation 10 stdDeviationSampling 14.14")
                .contains("stdDeviationBounds {upper 30 lower 10 upperSampling 34.14");
    }

    @Test
    void whatIsNotDefinedWithoutValuesIsNull() {
        assertThat(
                        search.aggregate(
                                "{'k':'none'}",
                                "{'s':{'$stats':{'field':'n'}},'t':{'$sum':{'field':'n','nullIfNoMatch':true}},"
                                        + "'h':{'$histogram':{'field':'n','interval':1}},'p':{'$percentiles':{'field':'n','percents':[50]}}}"))
                .isEqualTo(
                        "{s {count 0 min nil max nil sum 0 avg nil} t {value nil} h {buckets []} p {values {50.0 nil}}}");
    }

    @Test
    void termsAreOrderedAndCut() {
        assertThat(of("'$terms':{'field':'k','size':2}"))
                .isEqualTo(
                        "{buckets [{key y docCount 2} {key x docCount 1}] sumOtherDocCount 1 docCountErrorUpperBound 0}");
        assertThat(
                        of(
                                "'$terms':{'field':'k','missing':'m','exclude':'x.*','order':{'s.avg':'desc'}},'$aggs':{'s':{'$stats':{'field':'n'}}}"))
                .containsSubsequence("key z", "avg 80", "key y", "avg 20", "key m", "avg nil")
                .doesNotContain("key x");
        assertThat(of("'$terms':{'field':'n','include':[10,80],'order':{'key':'desc'}}"))
                .startsWith("{buckets [{key 80 docCount 1} {key 10 docCount 1}]");
        assertThat(of("'$terms':{'field':'b','minDocCount':2}"))
                .startsWith("{buckets [{key 1 keyAsString true docCount 2}]");
    }

    @Test
    void rangesAndHistogramsHaveEmptyBuckets() {
        assertThat(of("'$range':{'field':'n','ranges':[{'to':30},{'from':40,'to':60.5},{'key':'high','from':30}]}"))
                .isEqualTo(
                        "{buckets [{key *-30 docCount 1 to 30} {key 40-60.5 docCount 0 from 40 to 60.5} {key high docCount 2 from 30}]}");
        assertThat(
                        of(
                                "'$histogram':{'field':'n','interval':25,'offset':5,'keyed':true,'hardBounds':{'min':-20,'max':50},'extendedBounds':{'min':-1,'max':0}}"))
                .isEqualTo("{buckets {-20 {key -20 docCount 0} 5 {key 5 docCount 1} 30 {key 30 docCount 1}}}");
        assertThat(of("'$dateHistogram':{'field':'d','fixedInterval':'1d'}"))
                .isEqualTo("{buckets [{key 1704067200000 keyAsString 2024-01-01T00:00:00Z docCount 1}"
                        + " {key 1704153600000 keyAsString 2024-01-02T00:00:00Z docCount 0}"
                        + " {key 1704240000000 keyAsString 2024-01-03T00:00:00Z docCount 1}]}");
    }

    @Test
    void facetsFormATree() {
        assertThat(of("'$facet':{'field':'f','path':'/shop','depth':2,'size':1}"))
                .isEqualTo("{path /shop sumOtherDocCount 1 children [{path /shop/books docCount 2 sumOtherDocCount 1"
                        + " children [{path /shop/books/new docCount 1 sumOtherDocCount 0}]}]}");
        assertThat(of("'$facet':{'field':'f','path':'/','order':{'path':'desc'}}"))
                .containsSubsequence("{path / ", "/shopping docCount 1", "/shop docCount 3");
    }

    @Test
    void badAndHugeAggregationsAreRefused() {
        assertThat(of("'$avg':{'field':'slow'}"))
                .isEqualTo("ERR the operator needs the field 'slow' to be FAST at aggregations.r.$avg");
        assertThat(of("'$avg':{'field':'k'}")).contains("cannot be used with field");
        assertThat(of("'$terms':{'field':'k'},'$aggs':{'f':{'$facet':{'field':'f','path':'/'}}}"))
                .contains("as a sub-aggregation");
        assertThat(of("'$terms':{'field':'k','order':{'none':'asc'}}")).contains("'order' needs");
        assertThat(of("'$histogram':{'field':'n','interval':1e-9}")).isEqualTo(Errors.TOO_MANY_ITEMS.line());
        assertThat(of("'$histogram':{'field':'n','interval':1e-300}")).contains("too small");
        String ranges = "'$range':{'field':'n','ranges':[" + "{},".repeat(999) + "{}]}";
        assertThat(of(ranges + ",'$aggs':{'r':{" + ranges + "}}")).contains("needs more than");
    }
}
