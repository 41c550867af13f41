// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.events;

import io.meridian.engine.Reply;

/** A feed's own format for push messages. Streams with equal encoders share the event of a message. */
public interface PushEncoder {
    /** Encodes a complete event. An empty result skips the message. */
    byte[] encode(Reply message);
}
