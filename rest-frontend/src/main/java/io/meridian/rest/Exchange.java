// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.netty.channel.ChannelPromise;

/** The processing of one request, from its start to its response. Confined to the event loop. */
interface Exchange {
    void start();

    /** Offers the session the command that it has not accepted before. */
    default void resume() {}

    /** Whether commands remain unsubmitted because the session is blocked, paused or throttled. */
    default boolean hasDeferredCommands() {
        return false;
    }

    /** Rejects the commands that have not started, so that the request finishes and releases its body budget. */
    default void abort() {}

    /** See {@link io.meridian.router.common.Connection#hasRunningHandler}. */
    default boolean hasRunningHandler() {
        return false;
    }

    /** Returns the promise with which the response is written, so that the exchange can learn its outcome. */
    default ChannelPromise observe(ChannelPromise sent) {
        return sent;
    }

    /** Called when the client has disconnected. */
    default void onClosed() {}
}
