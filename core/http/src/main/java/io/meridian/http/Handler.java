// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

import java.util.concurrent.CompletionStage;

/** Produces the response to a request. */
@FunctionalInterface
public interface Handler {
    /**
     * Handles a complete request. Runs on an event loop, so it must not block; the stage may complete on any thread,
     * and must complete eventually, because the server sets no deadline for it.
     *
     * <p>Throwing an {@link HttpException}, or failing the stage with one, sends that error to the client. Any other
     * exception is logged and reported as status 500.
     */
    CompletionStage<Response> handle(Request request);

    /** The handler of a request whose credential is checked only after its body has arrived. */
    @FunctionalInterface
    interface Unverified extends Handler {}
}
