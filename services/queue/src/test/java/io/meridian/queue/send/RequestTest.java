// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import static io.meridian.queue.send.ScriptedReceiver.OK;
import static io.meridian.queue.send.ScriptedReceiver.always;
import static io.meridian.queue.send.SenderFixture.KEYS;
import static io.meridian.queue.send.SenderFixture.delivery;
import static io.meridian.queue.send.SenderFixture.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import io.meridian.engine.Bytes;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Attempt.Outcome;
import io.meridian.engine.queue.model.Header;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Origin;
import io.meridian.engine.queue.model.Target;
import io.meridian.queue.send.ScriptedReceiver.Request;
import java.net.http.HttpHeaders;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What a receiver gets. Independent libraries verify the signatures. */
@Timeout(120)
final class RequestTest {
    @RegisterExtension
    final SenderFixture fixture = new SenderFixture();

    private ScriptedReceiver receiver;

    @BeforeEach
    void startReceiver() throws Exception {
        receiver = fixture.receiver(always(OK));
    }

    @Test
    void theServersHeadersWinAndThoseOfTransportAreDropped() throws Exception {
        List<Header> forwarded = Stream.of(
                        "Host: other",
                        "content-length: 1",
                        "Transfer-Encoding: chunked",
                        "Connection: upgrade",
                        "Accept-Encoding: gzip",
                        "upstash-message-id: old",
                        "Upstash-Signature: old",
                        "User-Agent: old",
                        "X-Run: old",
                        "X-Twice: 1",
                        "X-Twice: é")
                .map(line -> new Header(line.split(": ", 2)[0], line.split(": ", 2)[1]))
                .toList();
        Target target = new Target(receiver.url() + "/a//é?x=%2F#part", "PUT", forwarded, 0, 3, "");
        MessageSpec spec = message("").withTarget(target).withOrigin(new Origin("192.0.2.1", "group", "", "scd_1", 0));
        Delivery plain = delivery(spec, 2, false);
        fixture.send(new Delivery(
                plain.claim(),
                plain.message(),
                2,
                forwarded,
                List.of(new Header("x-run", "own")),
                5,
                spec::body,
                false));

        Request request = receiver.requests.take();
        assertThat(request.lines)
                .containsExactly(
                        "PUT /a//%C3%A9?x=%2F HTTP/1.1",
                        "Host: 127.0.0.1:" + receiver.port(),
                        "Content-Length: 5",
                        "User-Agent: Upstash-QStash",
                        "Upstash-Message-Id: " + plain.message().id(),
                        "Upstash-Retried: 2",
                        "Upstash-Signature: "
                                + request.values("Upstash-Signature").getFirst(),
                        "Upstash-Caller-Ip: 192.0.2.1",
                        "Upstash-Topic-Name: group",
                        "Upstash-Schedule-Id: scd_1",
                        "x-run: own",
                        "X-Twice: 1",
                        "X-Twice: é");
        assertThat(request.body).asString(UTF_8).isEqualTo("Hello");
    }

    @Test
    void aLineBreakNeverReachesTheWire() {
        Target valid = Target.of(receiver.url());
        for (Target target : List.of(
                valid.withHeaders(List.of(new Header("X", "secret\r\nInjected: 1"))),
                valid.withHeaders(List.of(new Header("X: 1\r\nInjected", "secret"))),
                valid.withUrl(receiver.url() + "/secret HTTP/1.1\r\nInjected: 1"),
                new Target(receiver.url(), "GET / HTTP/1.1\r\n", List.of(), 0, 3, ""))) {
            Attempt attempt = fixture.send(message("").withTarget(target));
            assertThat(attempt.outcome()).isEqualTo(Outcome.FATAL);
            assertThat(attempt.response().error()).isNotEmpty().doesNotContain("secret");
        }
        assertThat(receiver.connections()).isZero();
    }

    @Test
    void theSignatureCoversTheUrlAsWrittenAndABodyOfAnySize() throws Exception {
        String url = receiver.url() + "?q=\"é\\";
        for (int size : new int[] {0, 1, 65_535, 65_536, 65_537, 3 << 20}) {
            byte[] padded = new byte[size + 2];
            for (int i = 0; i < padded.length; i++) {
                padded[i] = (byte) (i % 251);
            }
            Bytes body = Bytes.of(padded, 1, size);
            fixture.send(message(url).withBody(body));

            Request request = receiver.requests.take();
            assertThat(Bytes.of(request.body).equals(body)).isTrue();
            SignedJWT jwt = SignedJWT.parse(request.values("Upstash-Signature").getFirst());
            assertThat(jwt.verify(new MACVerifier(KEYS.current()))).isTrue();
            assertThat(jwt.verify(new MACVerifier(KEYS.next()))).isFalse();
            JWTClaimsSet claims = jwt.getJWTClaimsSet();
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(request.body);
            assertThat(claims.getClaims())
                    .containsEntry("iss", "Upstash")
                    .containsEntry("sub", url)
                    .containsEntry("body", Base64.getUrlEncoder().encodeToString(hash))
                    .containsKeys("nbf", "jti");
            assertThat(Duration.between(
                            claims.getIssueTime().toInstant(),
                            claims.getExpirationTime().toInstant()))
                    .hasMinutes(5);
        }
        assertThat(receiver.connections()).isEqualTo(1);
    }

    @Test
    void aStandardWebhooksReceiverCanUseEitherKey() throws Exception {
        fixture.signsStandardWebhooks = true;
        fixture.send(receiver.url());
        Request request = receiver.requests.take();
        HttpHeaders headers = HttpHeaders.of(
                Stream.of("webhook-id", "webhook-timestamp", "webhook-signature")
                        .collect(Collectors.toMap(name -> name, request::values)),
                (_, _) -> true);
        for (String key : List.of(KEYS.current(), KEYS.next())) {
            Webhook webhook = new Webhook("whsec_" + Base64.getEncoder().encodeToString(key.getBytes(UTF_8)));
            webhook.verify("Hello", headers);
            assertThatThrownBy(() -> webhook.verify("Hallo", headers)).isInstanceOf(WebhookVerificationException.class);
        }
    }
}
