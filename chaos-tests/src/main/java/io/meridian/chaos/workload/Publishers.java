// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

import io.meridian.chaos.client.Answer;
import io.meridian.chaos.history.Call;
import java.util.List;

/** Increments a counter and then publishes its value, with two commands or with a script. */
final class Publishers implements Activity {
    static final String CHANNEL = "news";
    static final String COUNTER = "news:counter";

    private static final String INCREMENT_AND_PUBLISH = """
        local count = redis.call('INCR', KEYS[1])
        return redis.call('PUBLISH', ARGV[1], ARGV[2] .. ':' .. count)\
        """;

    @Override
    public void runOnce(RoamingSession session) {
        String message = session.uniqueValue();
        String counter = session.key(COUNTER);
        String channel = session.key(CHANNEL);
        if (session.random().nextBoolean()) {
            publish(session, message, List.of("EVAL", INCREMENT_AND_PUBLISH, "1", counter, channel, message));
        } else if (session.send("INCR", counter) instanceof Answer.Value count) {
            publish(session, message, List.of("PUBLISH", channel, message + ":" + count.reply()));
        } else {
            session.disconnect();
        }
    }

    private static void publish(RoamingSession session, String message, List<String> command) {
        session.pipeline(List.of(new RoamingSession.Step(new Call.Publish(message), session.key(CHANNEL), command)));
    }
}
