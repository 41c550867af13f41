// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.http.Peer;
import io.meridian.http.Request;
import io.meridian.queue.common.QueueToken;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RequestTokenTest {
    private static Request request(String query, String authorization) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        return new Request(
                HttpMethod.POST,
                "/v2/publish/x",
                query,
                new DefaultHttpHeaders().add("Authorization", authorization),
                Map.of(),
                new Peer(address, address, false));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void theQueryWinsAndKeepsItsPlusSigns() {
        assertThat(RequestToken.of(request("a=1&qstash_token=x+y%3D=", "Bearer other")))
                .isEqualTo("x+y==");
        assertThat(RequestToken.of(request("my_qstash_token=x", "bearer  t "))).isEqualTo("t");
        assertThat(RequestToken.of(request("qstash_token=%zz", "Bearer t"))).isEmpty();
        assertThat(RequestToken.of(request("", "Basic " + base64("user:t")))).isEmpty();
    }

    @Test
    void onlyTheCredentialIsRemoved() {
        Request ofThirdParty = RequestToken.without(
                request("a=%2F&qstash_token=secret&&b&qstash_token=x", "Bearer theirs"), Map.of(), true);
        assertThat(ofThirdParty.rawQuery()).isEqualTo("a=%2F&&b");
        assertThat(ofThirdParty.headers().get("Authorization")).isEqualTo("Bearer theirs");
        for (String query : List.of("", "qstash_token=secret")) {
            assertThat(RequestToken.without(request(query, "Bearer secret"), Map.of(), true)
                            .headers())
                    .isEmpty();
        }
        Request webhook = RequestToken.without(request("qstash_token=1", "Bearer 2"), Map.of(), false);
        assertThat(webhook.rawQuery()).isEqualTo("qstash_token=1");
        assertThat(webhook.headers().get("Authorization")).isEqualTo("Bearer 2");
    }

    @Test
    void aTokenHasQStashsFormOnlyWithBothFields() {
        QueueToken token = new QueueToken("shop", "p\"?>~é");
        assertThat(QueueToken.parse(token.text())).hasValue(token);
        assertThat(QueueToken.parse(base64("{\n \"Password\": \"p\", \"UserID\": \"u\"}\n")))
                .hasValue(new QueueToken("u", "p"));
        assertThat(token.toString()).doesNotContain("shop", token.password());
        for (String other : List.of(
                "",
                "ey",
                "eyes-only",
                "eyJh.eyJi.c",
                base64("{\"UserID\":\"u\"}"),
                base64("{\"UserID\":1,\"Password\":2}"),
                base64("{\"UserID"))) {
            assertThat(QueueToken.parse(other)).as(other).isEmpty();
        }
    }
}
