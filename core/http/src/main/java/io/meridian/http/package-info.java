// SPDX-License-Identifier: Apache-2.0
/**
 * HTTP routing: a module declares {@link io.meridian.http.Routes}, and either the REST port or an {@link
 * io.meridian.http.HttpListener} serves them.
 *
 * <pre>
 * Routes routes = Routes.of(
 *         Route.anonymous(Route.GET, "/version", request -> Response.text(OK, "1\n").now()),
 *         Route.authenticated(Route.POST, "/things/{name}", 64 * 1024, head -> {
 *             Account account = accounts.require(head); // Throws an HttpException with status 401.
 *             return request -> things.create(account, request.pathParameter("name"), request.body());
 *         }));
 * </pre>
 *
 * <p>Imports no other module. Start reading at {@link io.meridian.http.Route}.
 */
@NullMarked
package io.meridian.http;

import org.jspecify.annotations.NullMarked;
