// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.inspect;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.QueueTables;
import io.meridian.engine.queue.model.JsonWriter;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.Target;
import java.util.Optional;

/** Describes the messages of a group's old copy of a queue, for an operator to publish again. */
public final class OldMessages {
    private OldMessages() {}

    /** The JSON object for a hidden key that holds a message, even a delivered one; empty for any other. */
    public static Optional<Bytes> jsonOf(Bytes key, Bytes value) {
        return QueueTables.MESSAGES.has(key)
                ? Optional.of(jsonOf(QueueTables.MESSAGES.codec().decode(value)))
                : Optional.empty();
    }

    private static Bytes jsonOf(Message message) {
        Target target = message.spec().target();
        return new JsonWriter()
                .open('{')
                .field("messageId", message.id())
                .field("createdAt", message.createdMillis())
                .field("notBefore", message.notBeforeMillis())
                .field("queueName", message.spec().queue())
                .field("url", target.url())
                .field("method", target.method())
                .field("header", target.headers())
                .name("bodyBase64")
                .base64(message.spec().body())
                .close('}')
                .toBytes();
    }
}
