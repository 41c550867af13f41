// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.message;

import io.netty.handler.codec.http.HttpMethod;
import java.util.Set;

/** The paths that are not command names, and the methods that can carry a command. */
public final class RestPaths {
    public static final String PIPELINE = "/pipeline";
    public static final String TRANSACTION = "/multi-exec";
    public static final String GRAPHQL = "/graphql";
    public static final String LIVE = "/livez";
    public static final String READY = "/readyz";
    public static final String DESCRIPTION = "/openapi.json";

    public static final Set<HttpMethod> COMMAND_METHODS =
            Set.of(HttpMethod.GET, HttpMethod.POST, HttpMethod.PUT, HttpMethod.HEAD);

    private RestPaths() {}
}
