// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

/** Checks a request's credentials before the server buffers its body. */
@FunctionalInterface
public interface Authenticator {
    /**
     * Returns the handler for the authenticated caller. Runs once per request, on an event loop, and must not block.
     *
     * @param head the request without its body
     * @throws HttpException to reject the request
     */
    Handler authenticate(Request head);
}
