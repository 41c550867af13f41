// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.metadata.AccessPolicy;
import io.meridian.metadata.AddressList;
import io.meridian.rest.HttpPeer.Answer;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.router.listener.Proxies;
import io.meridian.router.testing.SingleNode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The allow-list, trusted proxies and the wildcard domain over REST. */
class AllowListTest {
    private static final AccessPolicy OFFICE = new AccessPolicy(List.of("192.0.2.0/24"), false);
    private static final String INSIDE = "x-forwarded-for: 192.0.2.7";
    private static final String OUTSIDE = "x-forwarded-for: 192.0.2.7, 198.51.100.1";

    private static RestFixture behind(Proxies.Mode mode, String trusted) {
        RestFixture rest = RestFixture.with(
                new ClientOrigins(new Proxies(mode, AddressList.parse(trusted)), Optional.of("db.example")));
        rest.node().restrict(OFFICE);
        return rest;
    }

    private static Answer send(RestFixture rest, String request) {
        try (HttpPeer peer = rest.connect()) {
            return peer.send(request).read();
        }
    }

    private static String ping(String token, String... headers) {
        return HttpPeer.request("GET", "/ping?_token=" + token, "", headers);
    }

    @Test
    void anOutsiderCannotTellAValidTokenFromAWrongOne() {
        try (RestFixture rest = behind(Proxies.Mode.X_FORWARDED_FOR, "10.0.0.1")) {
            String derived = rest.node()
                    .router()
                    .credentials()
                    .restToken(0, Bytes.of("default"), Bytes.of(SingleNode.TOKEN))
                    .orElseThrow();
            Answer wrong = send(rest, ping("wrong"));
            assertThat(wrong.status()).isEqualTo(401);
            assertThat(send(rest, ping(SingleNode.TOKEN, INSIDE))).isEqualTo(wrong);
            assertThat(send(rest, ping(derived))).isEqualTo(wrong);
            assertThat(send(rest, ping(SingleNode.OTHER_TOKEN)).status()).isEqualTo(200);
            assertThat(rest.node().denials()).contains("main default 127.0.0.1 address not allowed");
        }
    }

    @Test
    void eachRequestOnAProxysConnectionHasItsOwnClient() {
        try (RestFixture rest = behind(Proxies.Mode.X_FORWARDED_FOR, "127.0.0.0/8, ::1");
                HttpPeer http1 = rest.connect();
                Http2Peer http2 = new Http2Peer(rest.server().address())) {
            http1.send(ping(SingleNode.TOKEN, INSIDE)
                    + ping(SingleNode.OTHER_TOKEN, OUTSIDE)
                    + ping(SingleNode.TOKEN, INSIDE)
                    + ping(SingleNode.TOKEN, OUTSIDE));
            for (int status : List.of(200, 200, 200, 401)) {
                assertThat(http1.read().status()).isEqualTo(status);
            }
            assertThat(http2.ask("GET", "/ping", "", INSIDE).status()).isEqualTo(200);
            assertThat(http2.ask("GET", "/ping", "", INSIDE, OUTSIDE).status()).isEqualTo(401);
            assertThat(http2.ask("GET", "/ping", "").status()).isEqualTo(401);
            assertThat(http2.ask("GET", "/ping", "", "x-forwarded-for: unknown").status())
                    .isEqualTo(400);
            assertThat(rest.node().denials()).contains("main default 198.51.100.1 address not allowed");
        }
    }

    @Test
    void aProxyHeaderPrecedesHttpAndForwardedForIsThenIgnored() {
        try (RestFixture rest = behind(Proxies.Mode.PROXY_PROTOCOL, "127.0.0.0/8, ::1")) {
            String from = "PROXY TCP4 %s 127.0.0.1 4242 80\r\n";
            assertThat(send(rest, from.formatted("192.0.2.7") + ping(SingleNode.TOKEN, OUTSIDE))
                            .status())
                    .isEqualTo(200);
            assertThat(send(rest, from.formatted("198.51.100.1") + ping(SingleNode.TOKEN, INSIDE))
                            .status())
                    .isEqualTo(401);
            assertThat(send(rest, "PROXY UNKNOWN\r\n" + HttpPeer.request("GET", "/livez", ""))
                            .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void aChangedListEndsStreamsCachedLoginsAndRequestsInProgress() {
        try (RestFixture rest = RestFixture.start();
                HttpPeer stream = rest.connect();
                HttpPeer cached = rest.connect();
                HttpPeer slow = rest.connect()) {
            stream.send(HttpPeer.request("GET", "/subscribe/c", "", "Authorization: " + SingleNode.TOKEN));
            String upload = HttpPeer.request("POST", "/set/k", "v", "Authorization: " + SingleNode.TOKEN);
            slow.send(upload.substring(0, upload.length() - 1));
            RestFixture.eventually(
                    "it has subscribed",
                    () -> cached.ask("GET", "/publish/c/m", "").body().contains("1"));

            rest.node().restrict(OFFICE);

            assertThat(stream.readToEnd()).contains("subscribe,c");
            assertThat(cached.isClosed()).isTrue();
            assertThat(slow.send("v").read().status()).isEqualTo(401);
        }
    }

    @Test
    void theEndpointOfAnotherDatabaseIsRefused() {
        try (RestFixture rest = behind(Proxies.Mode.NONE, "10.0.0.1")) {
            String request = ping(SingleNode.OTHER_TOKEN);
            for (String host : List.of("other.db.example", "OTHER.db.example:8080", "db.example", "main.example")) {
                assertThat(send(rest, request.replace("Host: x", "Host: " + host))
                                .status())
                        .isEqualTo(200);
            }
            for (String host : List.of("main.db.example", "Main.DB.example.:443", "nothing.db.example")) {
                assertThat(send(rest, request.replace("Host: x", "Host: " + host))
                                .status())
                        .isEqualTo(401);
            }
            assertThat(rest.node().denials()).containsOnly("other default 127.0.0.1 endpoint of another database");
        }
    }
}
