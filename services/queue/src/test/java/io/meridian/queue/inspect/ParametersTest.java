// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.CommandException;
import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.inspect.Cursor;
import io.meridian.engine.queue.inspect.Filter;
import io.meridian.engine.queue.inspect.Filter.Field;
import io.meridian.engine.queue.inspect.Listing;
import io.meridian.http.Peer;
import io.meridian.http.Request;
import io.meridian.queue.paging.Cursors;
import io.meridian.queue.paging.Parameters;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ParametersTest {
    private static final InetSocketAddress NOWHERE = InetSocketAddress.createUnresolved("test", 0);

    private static Parameters parse(String query, String body) {
        Request request = new Request(
                HttpMethod.DELETE,
                "/v2/dlq",
                query,
                new DefaultHttpHeaders(),
                Map.of(),
                new Peer(NOWHERE, NOWHERE, false));
        return Parameters.of(
                request.withBody(body.getBytes(StandardCharsets.UTF_8)),
                Filters.with("dlqIds", "responseStatus", "state", "count", "cursor", "order"));
    }

    private static void assertRefused(String query, String body) {
        assertThatThrownBy(() -> {
                    Parameters parameters = parse(query, body);
                    var _ = Filters.parseWithOutcome(parameters);
                    var _ = parameters.ids("dlqIds");
                    var _ = parameters.count(1);
                    var _ = parameters.cursor(Cursor.class);
                    var _ = parameters.isEarliestFirst(false);
                })
                .as("%s %s", query, body)
                .isInstanceOf(CommandException.class)
                .hasMessageStartingWith("INVALID ");
    }

    @Test
    void queryThatIsNotUnderstoodIsRefused() {
        String queries = """
                lable=a Label=a label label= label=%20 label=a, label=,a =a dlqIds= dlqIds=, dlqIds[]=1-1 url= %zz=1
                label=%z fromDate=yesterday fromDate=NaN fromDate=-1 fromDate=1.5 fromDate=1700000000 fromDate=2&toDate=1
                toDate=1&toDate=2 toDate=99999999999999999999 count=0 count=x responseStatus=5xx state=DONE order=random
                cursor= cursor=abc cursor=c cursor=c!! cursor=c____ #&label=a
                """;
        queries.lines().flatMap(line -> Arrays.stream(line.split(" ", -1))).forEach(query -> assertRefused(query, ""));
        assertRefused("dlqIds=1-1&".repeat(1_100) + "unknown=1", "");
        assertRefused("label=" + IntStream.range(0, 101).mapToObj(i -> "l" + i).collect(Collectors.joining(",")), "");
    }

    @Test
    void bodyThatIsNotUnderstoodIsRefused() {
        String bodies = """
                null [] ["1-1"] { {"dlqIds":["1-1"] {"dlqIds":["1-1" {"dlqIds": {"dlqids":["1-1"]} {"dlqIds":null}
                {"dlqIds":[null]} {"dlqIds":[""]} {"dlqIds":[["1-1"]]} {"filter":{"label":"a"}} {"label":[]} {"url":[]}
                {"label":"a","label":"b"} {}{"label":"a"} {}x dlqIds=1-1 {"fromDate":1.5} {"fromDate":[]}
                """;
        bodies.lines().flatMap(line -> Arrays.stream(line.split(" ", -1))).forEach(body -> assertRefused("", body));
        assertRefused("", " ");
        assertRefused("label=a", "{\"label\":\"b\"}");
    }

    @Test
    void emptyIdListDiffersFromNone() {
        assertThat(parse("", "{\"dlqIds\":[]}").ids("dlqIds")).contains(List.of());
        assertThat(parse("", "").ids("dlqIds")).isEmpty();
        assertThat(parse("dlqIds=a,b&dlqIds=a", "").ids("dlqIds")).contains(List.of("a", "b"));
    }

    @Test
    void valuesAreRepeatedOrSeparatedByCommasExceptInUrls() {
        Filter filter = Filters.parseWithOutcome(parse(
                "label=a,b&label=c&url=https://example.com/a,b;c&path=/a,b,/c&host=Example.COM&state=cancelled,IN_PROGRESS",
                "{\"toDate\":0,\"responseStatus\":[500,0]}"));

        assertThat(filter.valuesOf(Field.LABEL)).containsExactly("a", "b", "c");
        assertThat(filter.valuesOf(Field.URL)).containsExactly("https://example.com/a,b;c");
        assertThat(filter.valuesOf(Field.PATH)).containsExactly("/a,b", "/c");
        assertThat(filter.valuesOf(Field.HOST)).containsExactly("example.com");
        assertThat(filter.valuesOf(Field.STATE)).containsExactly("CANCELED", "ACTIVE", "RETRY", "ERROR");
        assertThat(filter.valuesOf(Field.RESPONSE_STATUS)).containsExactly("500", "0");
        assertThat(filter.covers(1)).isFalse();
    }

    @Test
    void cursorSurvivesItsText() {
        Cursor cursor =
                new Cursor(Listing.EVENTS, true, Key.of(5).bytes(), Key.of(-1).bytes(), 9);

        assertThat(parse("cursor=" + Cursors.encode(cursor), "").cursor(Cursor.class))
                .contains(cursor);
    }
}
