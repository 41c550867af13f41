// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.rest;

import io.netty.buffer.ByteBuf;

/** The processing of one request, until its response is written. Confined to the client's event loop. */
interface Exchange {
    void start();

    /** Whether the next part of a body that is too large to buffer can be passed on now. */
    default boolean acceptsBody() {
        return false;
    }

    /** Takes the next part of such a body. The caller releases the buffer. */
    default void onBody(ByteBuf bytes, boolean isLast) {}

    /** Continues the response, because the client has read what was pending. */
    default void onClientWritable() {}

    /** Gives up, because the client has disconnected or its request has turned out to be malformed. */
    void cancel();
}
