// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import static io.meridian.queue.send.ScriptedReceiver.OK;
import static io.meridian.queue.send.ScriptedReceiver.always;
import static io.meridian.queue.send.SenderFixture.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Attempt.Outcome;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.MessageSpec;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Which redirects the sender follows, and what it sends there. Every target is a receiver of the test. */
@Timeout(120)
final class RedirectTest {
    @RegisterExtension
    final SenderFixture fixture = new SenderFixture();

    private static String redirect(int status, String location) {
        return "HTTP/1.1 " + status + " Moved\r\nLocation: " + location + "\r\nContent-Length: 0\r\n\r\n";
    }

    private Attempt sendFollowing(String url) {
        MessageSpec spec = message(url);
        return fixture.send(spec.withTarget(spec.target()
                .withFollowsRedirects(Optional.of(true))
                .withHeaders(List.of(
                        new Header("Content-Type", "text/plain"),
                        new Header("Authorization", "Bearer secret"),
                        new Header("X-Api-Key", "secret")))));
    }

    @Test
    void aRedirectThatIsNotFollowedFailsAndNamesItsTarget() throws Exception {
        ScriptedReceiver other = fixture.receiver(always(OK));
        for (Attempt attempt : List.of(
                fixture.send(
                        fixture.receiver(always(redirect(307, other.url()))).url()),
                sendFollowing(
                        fixture.receiver(always(redirect(302, other.url()))).url()))) {
            assertThat(attempt.outcome()).isEqualTo(Outcome.RETRYABLE);
            assertThat(attempt.response().status()).isIn(302, 307);
            assertThat(attempt.response().error()).contains(other.url());
        }
        assertThat(other.connections()).isZero();
    }

    @Test
    void forwardedHeadersStayWithTheirOrigin() throws Exception {
        ScriptedReceiver other = fixture.receiver(always(OK));
        ScriptedReceiver first = fixture.receiver(
                peer -> peer.read().write(peer.number == 1 ? redirect(308, "../b?c") : redirect(307, other.url())));

        assertThat(sendFollowing(first.url() + "/x/y/a").outcome()).isEqualTo(Outcome.DELIVERED);

        first.requests.take();
        ScriptedReceiver.Request same = first.requests.take();
        assertThat(same.lines).contains("POST /x/b?c HTTP/1.1", "Authorization: Bearer secret", "X-Api-Key: secret");
        ScriptedReceiver.Request foreign = other.requests.take();
        assertThat(foreign.lines).contains("Content-Type: text/plain").noneMatch(line -> line.contains("secret"));
        assertThat(new String(foreign.body, UTF_8)).isEqualTo("Hello");
    }

    @Test
    void eachHopMustBeAnAllowedDestination() throws Exception {
        ScriptedReceiver forbidden = fixture.receiver(always(OK));
        ScriptedReceiver allowed = fixture.receiver(always(redirect(307, forbidden.url())));
        fixture.rules = List.of("127.0.0.1:" + allowed.port(), "no-public");

        Attempt attempt = sendFollowing(allowed.url());

        assertThat(attempt.outcome()).isEqualTo(Outcome.FATAL);
        assertThat(attempt.response().error()).contains("redirect to " + forbidden.url());
        assertThat(forbidden.connections()).isZero();
    }

    @Test
    void aDatabaseMayFollowRedirectsForAllItsMessages() throws Exception {
        fixture.followsRedirects = true;
        String url = fixture.receiver(
                        always(redirect(308, fixture.receiver(always(OK)).url())))
                .url();
        assertThat(fixture.send(url).outcome()).isEqualTo(Outcome.DELIVERED);
    }

    @Test
    void aForwardedHeaderIsNoOption() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(always(redirect(307, "/other")));
        MessageSpec spec = message(receiver.url());
        List<Header> headers = List.of(new Header("Upstash-Follow-Redirects", "true"));

        Attempt attempt = fixture.send(spec.withTarget(spec.target().withHeaders(headers)));

        assertThat(attempt.response().status()).isEqualTo(307);
        assertThat(receiver.requests)
                .singleElement()
                .satisfies(request -> assertThat(request.lines).contains("Upstash-Follow-Redirects: true"));
    }

    @Test
    void aLoopEnds() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(always(redirect(307, "/again")));
        assertThat(sendFollowing(receiver.url()).response().error()).contains("more than 5");
        assertThat(receiver.requests).hasSize(6);
    }
}
