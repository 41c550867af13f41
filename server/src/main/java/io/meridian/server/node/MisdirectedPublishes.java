// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import io.meridian.http.HttpException;
import io.meridian.http.Route;
import io.meridian.http.Routes;
import io.netty.handler.codec.http.HttpResponseStatus;

/** Points a client that publishes to the console port, whose paths also start with /v2/, to the REST port. */
final class MisdirectedPublishes {
    /** Anyone may send this much. A longer body gets status 413 instead of the hint. */
    private static final int BODY_BYTES_MAX = 4 * 1024;

    static final Routes ROUTES = Routes.of(
            routeAt("/v2/publish/{destination...}"), routeAt("/v2/enqueue/{destination...}"), routeAt("/v2/batch"));

    private MisdirectedPublishes() {}

    private static Route routeAt(String pattern) {
        return Route.anonymous(Route.ANY, pattern, BODY_BYTES_MAX, _ -> {
            throw new HttpException(
                    HttpResponseStatus.NOT_FOUND,
                    "not found: this is the console port; set QSTASH_URL to the REST port (listen.rest)");
        });
    }
}
