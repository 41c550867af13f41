// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

/** Thrown when a server process has exited unexpectedly; the message includes the tail of its log. */
public final class ServerExitedException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    ServerExitedException(String message) {
        super(message);
    }
}
