// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Messages, dead letters and the log, through the real SDK. */
class InspectIT {
    @RegisterExtension
    final QueueFixture queue = new QueueFixture();

    @Test
    void onlyAFilterThatIsUnderstoodCancelsAMessage() {
        QueueClient client = queue.client();
        String id = client.post("/v2/publish/" + queue.receiver().url("/later"), "a", "Upstash-Delay", "1h")
                .ok()
                .get("messageId")
                .asText();
        client.delete("/v2/messages?lable=a").fails(400, "unknown parameter 'lable'");
        assertThat(client.get("/v2/messages/" + id).ok().get("body").asText()).isEqualTo("a");

        assertThat(client.delete("/v2/messages?path=/later")
                        .ok()
                        .get("cancelled")
                        .asInt())
                .isOne();
        assertThat(client.get("/v2/events").ok().findValuesAsText("state"))
                .containsExactly("CANCELED", "CANCEL_REQUESTED", "CREATED");
    }

    @Test
    @Tag("long")
    void sdkReadsCancelsAndRetries() {
        queue.runChecks("qstash-inspect.mjs", 13);
    }
}
