// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.queue.dispatch.DispatchStats;
import io.meridian.testkit.Await;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The dispatcher of a single node. */
class DispatchIT {
    @RegisterExtension
    final QueueFixture queue = new QueueFixture();

    @Test
    void deliversAtOnceAfterADelayAndAfterAFailure() {
        Receiver receiver = queue.receiver();
        receiver.respond(request -> request.body().equals("retried")
                        && request.header("Upstash-Retried").equals("0")
                ? 500
                : 200);
        String publish = "/v2/publish/" + receiver.url("/hook");
        String large = "x".repeat(300_000);

        queue.client().post(publish, "at once").ok();
        queue.client().post(publish, "delayed", "Upstash-Delay", "100ms").ok();
        queue.client().post(publish, "retried", "Upstash-Retry-Delay", "50").ok();
        queue.client().post(publish, large).ok();

        List<Receiver.Request> requests = receiver.await(5);
        assertThat(requests)
                .extracting(Receiver.Request::body)
                .containsExactlyInAnyOrder("at once", "delayed", "retried", "retried", large);
        assertThat(requests)
                .allMatch(request -> !request.header("Upstash-Signature").isEmpty());
        DispatchStats stats =
                queue.cluster().node(QueueFixture.NODE).queue().deliveries().stats();
        Await.until("all requests have ended", () -> stats.inFlight() == 0);
    }
}
