// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.origin;

/** No origin can be used, so nothing was sent. The message may be shown to a client, and names no address. */
public final class NoOriginException extends Exception {
    private static final long serialVersionUID = 1;

    NoOriginException(String message) {
        // During an outage each request fails, and its stack would say nothing.
        super(message, null, false, false);
    }
}
