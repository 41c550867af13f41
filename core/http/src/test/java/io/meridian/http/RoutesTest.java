// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RoutesTest {
    private static final Response OK = Response.empty(HttpResponseStatus.OK);

    private static Route get(String pattern) {
        return Route.anonymous(Route.GET, pattern, _ -> OK.now());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        /              | /                 | {}
        /              | /a                | none
        /a             | /a                | {}
        /a             | /a/               | none
        /a             | /ab               | none
        /a             | ''                | none
        /a/{x}         | /a/b%2Fc          | {x=b%2Fc}
        /a/{x}         | /a/               | none
        /a/{x}         | /a/b/             | none
        /a/{x}         | /a/b/c            | none
        /a/{x}/b/{y}   | /a/1/b/2          | {x=1, y=2}
        /a/{x}/b/{y}   | /a/1/c/2          | none
        /a/{x}/b/{y}   | /a/1/b            | none
        /a/{x}/        | /a/1/             | {x=1}
        /a/{x}/        | /a/1              | none
        /a/{url...}    | /a/http://host/x/ | {url=http://host/x/}
        /a/{url...}    | /a/               | {url=}
        /a/{url...}    | /a                | none
        /{x}/{rest...} | /é/b              | {rest=b, x=é}
        /{x}           | a                 | none
        """)
    void patternMatchesWholeSegments(String pattern, String path, String parameters) {
        Routes.Match match = Routes.of(get(pattern)).find(HttpMethod.GET, path);

        assertThat(match == null ? "none" : new TreeMap<>(match.rawParameters()).toString())
                .isEqualTo(parameters);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "{x}", "/a{x}", "/{x}a", "/{}", "/{x", "/{x}/{x}", "/{x...}/a"})
    void malformedPatternIsRejected(String pattern) {
        assertThatIllegalArgumentException().isThrownBy(() -> get(pattern)).withMessageContaining("'" + pattern + "'");
    }

    @Test
    void firstRouteWithMatchingMethodAndPathWins() {
        Route exact = get("/a/b");
        Route wildcard = get("/{x}/b");
        Route any = Route.anonymous(Route.ANY, "/a/{x}", _ -> OK.now());
        Routes routes = Routes.of(exact, wildcard).and(Routes.of(any));

        assertThat(routes.require(HttpMethod.HEAD, "/a/b").route()).isSameAs(exact);
        assertThat(routes.require(HttpMethod.GET, "/c/b").route()).isSameAs(wildcard);
        assertThat(routes.require(HttpMethod.DELETE, "/a/b").route()).isSameAs(any);
    }

    @ParameterizedTest
    @CsvSource({"'x-a', 'b\r\nx-c: d'", "'x a', b", "'', b", "Content-Length, 0", "x-a, é", "x-a, ' b'"})
    void headerThatWouldCorruptTheResponseIsRejected(String name, String value) {
        assertThatIllegalArgumentException().isThrownBy(() -> OK.withHeader(name, value));
    }
}
