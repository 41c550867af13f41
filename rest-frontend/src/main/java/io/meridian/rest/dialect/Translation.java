// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.dialect;

import io.meridian.engine.Args;
import io.meridian.rest.events.EventFeed;
import io.meridian.rest.message.RestResponse;
import java.util.List;

/** What a request in a {@link Dialect} asks for. */
public sealed interface Translation {
    /** A pipeline, which may be empty, or a transaction. */
    record Commands(List<Args> commands, boolean isTransaction, ReplyEncoder encoder) implements Translation {}

    /** A stream of server-sent events. */
    record Events(EventFeed feed) implements Translation {}

    /** An invalid request, of which nothing runs. */
    record Refused(RestResponse response) implements Translation {}
}
