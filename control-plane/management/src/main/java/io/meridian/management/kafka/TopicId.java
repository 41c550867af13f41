// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.kafka;

import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;

/** A topic's id in the API: its database's id, a dot, and its name. */
record TopicId(String database, String name) {
    static TopicId inPathOf(ApiCall call) {
        String text = call.path("id");
        int dot = text.indexOf('.');
        if (dot < 0) {
            throw ApiErrors.notFound("there is no such topic: a 'topic_id' is the 'database_id', a dot and the name");
        }
        return new TopicId(text.substring(0, dot), text.substring(dot + 1));
    }

    String text() {
        return database + "." + name;
    }
}
