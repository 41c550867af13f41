// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.metadata.AccessPolicy;
import io.meridian.metadata.AccessToken;
import io.meridian.rest.HttpPeer.Answer;
import io.meridian.rest.message.RestErrors;
import io.meridian.router.acl.SigningKey;
import io.meridian.router.testing.RequestSigner;
import io.meridian.router.testing.SingleNode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SignedRequestTest {
    private static final String INCR = "[\"INCR\",\"n\"]";

    private final RestFixture rest = RestFixture.start();
    private final SigningKey key = keyOf("default", SingleNode.TOKEN);

    @AfterEach
    void stop() {
        rest.close();
    }

    private SigningKey keyOf(String user, String password) {
        return rest.node()
                .router()
                .credentials()
                .signed()
                .signingKey(0, Bytes.of(user), Bytes.of(password))
                .orElseThrow();
    }

    private RequestSigner get(String target) {
        return new RequestSigner(key, "GET", "x", target, "");
    }

    private Answer send(String method, String target, String body, String... headers) {
        try (HttpPeer peer = rest.connect()) {
            return peer.askWithoutToken(method, target, body, headers);
        }
    }

    private Answer post(SigningKey with, String target, String body) {
        return send("POST", target, body, new RequestSigner(with, "POST", "x", target, body).headers());
    }

    private static String[] plus(String[] headers, String... more) {
        return Stream.concat(Stream.of(headers), Stream.of(more)).toArray(String[]::new);
    }

    private static void assertRefused(Answer answer, String text) {
        assertThat(answer.body()).contains(text);
        assertThat(answer.status()).isEqualTo(401);
    }

    private static void assertUnauthorized(Answer answer) {
        assertRefused(answer, RestErrors.UNAUTHORIZED.line());
    }

    /** Clients store their keys, so the derivation must never change. */
    @Test
    void aUserGetsItsKeyWithItsPassword() {
        try (HttpPeer peer = rest.connect()) {
            assertThat(peer.ask("GET", "/acl/signingkey/default/" + SingleNode.TOKEN, "")
                            .body())
                    .isEqualTo(
                            "{\"result\":[\"main/default\",\"91ec115386aac20fdd521216824704903c6dc407f4bd19b0776c58d3c9cf4721\"]}");
            String digest = AccessToken.of(SingleNode.TOKEN).sha256();
            assertThat(peer.ask("GET", "/acl/signingkey/default/" + digest, "").body())
                    .contains("Wrong password");
        }
    }

    @Test
    void everyFormOfRequestCanBeSigned() {
        assertThat(post(key, "/", INCR).body()).isEqualTo("{\"result\":1}");
        assertThat(post(key, "/pipeline", "[" + INCR + "," + INCR + "]").body())
                .isEqualTo("[{\"result\":2},{\"result\":3}]");
        assertThat(post(key, "/multi-exec", "[" + INCR + "]").body()).isEqualTo("[{\"result\":4}]");
        assertThat(post(key, "/set/a%20b?EX=100", "v").body()).isEqualTo("{\"result\":\"OK\"}");
        String[] encoded = get("/get/a%20b")
                .header("upstash-encoding", "base64")
                .header("upstash-sync-token", "")
                .parameter("alg", "\"hmac-sha256\"")
                .headers();
        assertThat(send("GET", "/get/a%20b", "", encoded).body()).isEqualTo("{\"result\":\"dg==\"}");
        for (int attempt = 0; attempt < 2; attempt++) {
            String[] headers = get("/incr/n").header("idempotency-key", "once").headers();
            assertThat(send("GET", "/incr/n", "", headers).body()).isEqualTo("{\"result\":5}");
        }
        try (Http2Peer peer = new Http2Peer(rest.server().address())) {
            int stream = peer.open(
                    "POST", "/", Http2Peer.END_HEADERS, new RequestSigner(key, "POST", "x", "/", INCR).headers());
            peer.data(stream, INCR.substring(0, 4), false);
            peer.data(stream, INCR.substring(4), true);
            assertThat(peer.answer(stream).body()).isEqualTo("{\"result\":6}");
        }
    }

    @Test
    void neitherAWriteNorAReadCanBeReplayed() {
        for (String target : List.of("/incr/n", "/get/n")) {
            String request = HttpPeer.request("GET", target, "", get(target).headers());
            try (HttpPeer peer = rest.connect()) {
                // Both heads are checked before the first signature is recorded.
                peer.send(request + request);
                assertThat(peer.read().body()).contains("result").contains("1");
                assertRefused(peer.read(), "used before");
            }
            long index = rest.node().replica().appliedIndex();
            try (HttpPeer peer = rest.connect()) {
                assertRefused(peer.send(request).read(), "used before");
            }
            assertThat(rest.node().replica().appliedIndex()).isEqualTo(index);
        }
        assertThat(rest.node().denials()).containsOnly("main default 127.0.0.1 signature replayed");
    }

    @Test
    void noSignedPartCanBeChanged() {
        String[] headers = new RequestSigner(key, "POST", "x", "/set/k?EX=100", "v")
                .header("meridian-consistency", "linearizable")
                .headers();
        String request = HttpPeer.request("POST", "/set/k?EX=100", "v", headers);
        for (String changed : List.of(
                request.replace("POST", "PUT"),
                request.replace("Host: x", "Host: y"),
                request.replace("/set/k", "/set/j"),
                request.replace("EX=100", "EX=1"),
                request.replace("linearizable", "eventual"),
                request.replace("main/default", "other/default"),
                request.replace("main/default", "nothing/default"),
                request.replace(RequestSigner.digest("sha-256", "v"), RequestSigner.digest("sha-256", "w")))) {
            try (HttpPeer peer = rest.connect()) {
                // The body is withheld: a wrong head is refused without it.
                assertUnauthorized(
                        peer.send(changed.substring(0, changed.length() - 1)).read());
            }
        }
        assertRefused(send("POST", "/set/k?EX=100", "w", headers), "does not match content-digest");
        assertRefused(send("POST", "/set/k?EX=100", "", headers), "does not match content-digest");
        assertThat(send("POST", "/set/k?EX=100", "v", headers).status())
                .as("the failed attempts have not used up the signature")
                .isEqualTo(200);
    }

    @Test
    void nothingSignificantCanBeAdded() {
        String[] headers = get("/ping").headers();
        for (String name : List.of(
                "idempotency-key",
                "last-event-id",
                "meridian-consistency",
                "upstash-encoding",
                "upstash-response-format",
                "upstash-sync-token")) {
            assertRefused(send("GET", "/ping", "", plus(headers, name + ": 1")), "must cover " + name);
        }
        assertRefused(send("GET", "/ping", "body", headers), "must cover content-digest");
        try (HttpPeer peer = rest.connect()) {
            peer.send(HttpPeer.request("GET", "/ping", "", plus(headers, "Transfer-Encoding: chunked")) + "1\r\nx\r\n");
            assertRefused(peer.read(), "must cover content-digest");
        }
        assertRefused(send("GET", "/ping", "", plus(headers, "signature-input: b=()")), "exactly one signature");
        String[] keyed = get("/ping").header("idempotency-key", "a").headers();
        assertRefused(send("GET", "/ping", "", plus(keyed, "idempotency-key: b")), "occurs twice");
    }

    @Test
    void anIncompleteOrOutdatedSignatureGetsAClearError() {
        for (String component : List.of("@method", "@authority", "@path", "@query")) {
            assertRefused(
                    send("GET", "/ping", "", get("/ping").without(component).headers()), "must cover " + component);
        }
        for (String parameter : List.of("created", "nonce", "keyid")) {
            assertRefused(
                    send("GET", "/ping", "", get("/ping").without(parameter).headers()), parameter + " is missing");
        }
        long now = System.currentTimeMillis() / 1_000;
        for (long created : List.of(now - 61, now + 50, -999_999_999_999_999L)) {
            assertRefused(
                    send(
                            "GET",
                            "/ping",
                            "",
                            get("/ping").parameter("created", created).headers()),
                    "within 60 seconds");
        }
        assertRefused(
                send(
                        "GET",
                        "/ping",
                        "",
                        get("/ping").parameter("expires", now - 1).headers()),
                "has expired");
        assertRefused(
                send(
                        "GET",
                        "/ping",
                        "",
                        get("/ping").parameter("alg", "\"ed25519\"").headers()),
                "alg must be");
        assertRefused(send("GET", "/ping", "", "signature: ("), "signature-input must have");
    }

    @Test
    void aRequestThatIsHeldBackExpires() {
        long expires = System.currentTimeMillis() / 1_000;
        String request = HttpPeer.request(
                "POST",
                "/",
                INCR,
                new RequestSigner(key, "POST", "x", "/", INCR)
                        .parameter("expires", expires)
                        .headers());
        try (HttpPeer peer = rest.connect()) {
            peer.send(request.substring(0, request.length() - 1));
            RestFixture.eventually("it has expired", () -> System.currentTimeMillis() / 1_000 > expires);
            assertRefused(peer.send("]").read(), "has expired");
        }
    }

    @Test
    void aKeyHasOnlyItsUsersRightsAndEndsWithItsPassword() {
        SigningKey reader = keyOf("reader", SingleNode.READER_TOKEN);
        assertThat(post(reader, "/", "[\"GET\",\"n\"]").body()).isEqualTo("{\"result\":null}");
        assertThat(post(reader, "/", INCR).body()).contains("NOPERM");
        assertUnauthorized(post(new SigningKey(key.id(), reader.secret()), "/", INCR));
        assertUnauthorized(
                post(new SigningKey(key.id(), AccessToken.of(SingleNode.TOKEN).sha256()), "/", INCR));
        assertThat(post(key, "/", "[\"MERIDIAN\",\"NONCE\",\"1\"]").body()).contains("unknown subcommand");

        assertThat(post(key, "/", "[\"ACL\",\"SETUSER\",\"bob\",\"on\",\">old\",\">new\",\"~*\",\"+incr\"]")
                        .status())
                .isEqualTo(200);
        SigningKey old = keyOf("bob", "old");
        assertThat(post(old, "/", INCR).body()).isEqualTo("{\"result\":1}");
        assertThat(post(key, "/", "[\"ACL\",\"SETUSER\",\"bob\",\"<old\"]").status())
                .isEqualTo(200);
        assertUnauthorized(post(old, "/", INCR));
        assertThat(post(keyOf("bob", "new"), "/", INCR).body()).isEqualTo("{\"result\":2}");
    }

    @Test
    void requiringSignaturesEndsOnlyTheUseOfTokens() {
        try (HttpPeer bearer = rest.connect();
                HttpPeer signer = rest.connect()) {
            bearer.send(HttpPeer.request("GET", "/subscribe/c", "", "Authorization: " + SingleNode.TOKEN));
            signer.send(HttpPeer.request(
                    "GET", "/subscribe/c", "", get("/subscribe/c").headers()));
            RestFixture.eventually(
                    "both have subscribed",
                    () -> post(key, "/publish/c", "one").body().contains("2"));

            rest.node().restrict(new AccessPolicy(List.of(), true));

            assertThat(bearer.readToEnd()).contains("subscribe,c");
            assertThat(post(key, "/publish/c", "two").status()).isEqualTo(200);
            assertRefused(send("GET", "/ping?_token=" + SingleNode.TOKEN, ""), RestErrors.NEEDS_SIGNATURE);
            assertRefused(
                    send("GET", "/ping", "", plus(get("/ping").headers(), "Authorization: " + SingleNode.TOKEN)),
                    RestErrors.NEEDS_SIGNATURE);

            rest.node().restrict(new AccessPolicy(List.of("192.0.2.7"), true));

            assertThat(signer.readToEnd()).contains("message,c,two");
            assertUnauthorized(post(key, "/", INCR));
        }
    }
}
