// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.response;

import io.meridian.engine.Args;
import io.meridian.engine.Reply;
import io.meridian.graphql.schema.OutputType;
import io.meridian.rest.events.EventFeed;
import io.meridian.rest.events.EventStream;
import io.meridian.rest.events.PushEncoder;
import java.util.Optional;

/** Sends each published message as a result of a subscription. */
public record SubscriptionFeed(Args command, RootField.Replied field, boolean isBase64Operation) implements EventFeed {
    @Override
    public void start(Reply confirmation, EventStream to) {
        to.sendComment();
    }

    @Override
    public Optional<PushEncoder> pushEncoder() {
        return Optional.of(new MessageEncoder(field, isBase64Operation));
    }

    @Override
    public byte[] error(String reason) {
        return ErrorWriter.body(Envelope.LAST_EVENT, reason);
    }

    /** Leaves out the command, so that subscribers of different channel lists can share an event. */
    private record MessageEncoder(RootField.Replied field, boolean isBase64) implements PushEncoder {
        @Override
        public byte[] encode(Reply message) {
            // A confirmation ends with a count, and a message with its payload.
            if (!(message instanceof Reply.Push push && push.items().getLast() instanceof Reply.Bulk)) {
                return new byte[0];
            }
            return Envelope.EVENT.wrap(json -> {
                json.writeObjectFieldStart("data");
                json.writeFieldName(field.key());
                // The first item is the kind of push.
                new ValueWriter(json, isBase64)
                        .object((OutputType.Struct) field.type(), field.selected(), push.items(), 1);
                json.writeEndObject();
            });
        }
    }
}
