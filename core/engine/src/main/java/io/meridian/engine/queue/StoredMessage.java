// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue;

import io.meridian.engine.ordered.Key;
import io.meridian.engine.queue.model.Message;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Progress;

/** A message with its progress. */
public record StoredMessage(Message message, Progress progress) {
    public MessageSpec spec() {
        return message.spec();
    }

    Key key() {
        return Key.of(message.number());
    }

    StoredMessage with(Progress other) {
        return new StoredMessage(message, other);
    }
}
