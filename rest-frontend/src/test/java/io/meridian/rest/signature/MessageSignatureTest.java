// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.signature;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.rest.message.RestException;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Random;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

/** Checks the signature base and the digest against the examples of RFC 9421, appendix B. */
class MessageSignatureTest {
    private static final String SHARED_SECRET =
            "uzvJfB4u3N0Jy4T7NZ75MDVcr8zSTInedJtkgcu46YW4XByzNJjxBdtjUkdJPBtbmHhIDi6pcl8jsasjlTMtDQ==";
    private static final String INPUT =
            "sig-b25=(\"date\" \"@authority\" \"content-type\");created=1618884473;keyid=\"test-shared-secret\"";

    private static HttpRequest request(String input) {
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/foo?param=Value&Pet=dog");
        request.headers()
                .add("Host", "example.com")
                .add("Date", "Tue, 20 Apr 2021 02:07:55 GMT")
                .add("Content-Type", "application/json")
                .add(
                        "Content-Digest",
                        "sha-512=:WZDPaVn/7XgHaAy8pmojAkGWoRx2UFChF41A2svX+TaPm+AbwAgBWnrIiYllu7BNNyealdVLvRwEmTHWXvJwew==:")
                .add("Signature-Input", input)
                .add("Signature", "sig-b25=:pxcQw6G3AjtMBQjwo8XzkZf/bws5LelbaMk5rGIGtE8=:");
        return request;
    }

    @Test
    void theHmacExampleVerifiesHoweverItsInputIsSpaced() throws Exception {
        for (String input : new String[] {INPUT, INPUT.replace("(", "(  ").replace(";", "; ")}) {
            HttpRequest request = request(input);
            request.headers().set("Host", "Example.COM:443");
            MessageSignature signature = MessageSignature.in(request.headers());
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(Base64.getDecoder().decode(SHARED_SECRET), "HmacSHA256"));
            assertThat(mac.doFinal(signature.base(request, true))).isEqualTo(signature.value());
        }
    }

    @Test
    void theExampleDigestMatchesOnlyItsBody() throws RestException {
        BodyDigest digest = BodyDigest.in(request(INPUT).headers());
        digest.add(ByteBuffer.wrap("{\"hello\": ".getBytes(ISO_8859_1)), false);
        digest.add(ByteBuffer.wrap("\"world\"}".getBytes(ISO_8859_1)), true);

        BodyDigest other = BodyDigest.in(request(INPUT).headers());
        assertThatThrownBy(() -> other.add(ByteBuffer.allocate(0), true)).hasMessageContaining("does not match");
    }

    @Test
    void damagedInputIsParsedOrRefusedWithoutAnotherException() {
        Random random = new Random(9421);
        String alphabet = "\"\\();=,:?*@%-. aZ09\u00e9";
        int refused = 0;
        for (int i = 0; i < 5_000; i++) {
            StringBuilder input = new StringBuilder(INPUT);
            input.setCharAt(random.nextInt(1, input.length()), alphabet.charAt(random.nextInt(alphabet.length())));
            input.setLength(random.nextBoolean() ? input.length() : random.nextInt(input.length()));
            HttpRequest request = request(input.toString());
            try {
                MessageSignature signature = MessageSignature.in(request.headers());
                var _ = signature.number("created");
                var _ = signature.text("keyid");
                assertThat(signature.base(request, false)).isNotEmpty();
            } catch (RestException invalid) {
                assertThat(invalid.status().code()).isEqualTo(401);
                refused++;
            }
        }
        assertThat(refused).isBetween(1_000, 4_999);
    }
}
