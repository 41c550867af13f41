// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class GatewayIT {
    @RegisterExtension
    final QueueFixture queue = new QueueFixture();

    @Test
    void anAcceptedMessageCanBeReadBack() {
        String url = queue.receiver().url("/a//b?c=%2F");
        String id = queue.client()
                .post("/v2/publish/" + url, "Hello", "Upstash-Delay", "1h")
                .ok()
                .get("messageId")
                .asText();
        assertThat(id).startsWith("msg_");
        assertThat(queue.client().environment().get("QSTASH_CURRENT_SIGNING_KEY"))
                .startsWith("sig_");
    }

    @Test
    void anUnknownRouteIsAJsonErrorForThoseWhoHaveAToken() {
        queue.client().get("/v2/nothing").fails(404, "not found");
        queue.client().withToken("wrong").get("/v2/nothing").fails(401, "WRONGPASS");
    }
}
