// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class RequestsTest {
    private static final String URL = "http://127.0.0.1:3000/plain-1";
    private static final byte[] BODY = Requests.bodyOf("plain-1").getBytes(StandardCharsets.UTF_8);

    private static String sign(String key, String url, byte[] body) throws GeneralSecurityException {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String hash = base64.encodeToString(MessageDigest.getInstance("SHA-256").digest(body));
        String claims = "{\"sub\":\"" + url + "\",\"body\":\"" + hash + "\"}";
        String signed = "e30." + base64.encodeToString(claims.getBytes(StandardCharsets.UTF_8));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
        return signed + "." + base64.encodeToString(mac.doFinal(signed.getBytes(StandardCharsets.UTF_8)));
    }

    private static String defectOf(byte[] body, String signature) {
        return Requests.defectOf("plain-1", URL, body, signature, "key");
    }

    @Test
    void theSignatureMustCoverThePublishedBodyAndTheUrl() throws GeneralSecurityException {
        byte[] other = {1};

        assertThat(defectOf(BODY, sign("key", URL, BODY))).isEmpty();
        assertThat(defectOf(other, sign("key", URL, other))).contains("not the published one");
        assertThat(defectOf(BODY, "")).contains("not made with the current key");
        assertThat(defectOf(BODY, sign("old", URL, BODY))).contains("not made with the current key");
        assertThat(defectOf(BODY, sign("key", URL + "0", BODY))).contains("another URL or body");
        assertThat(defectOf(BODY, sign("key", URL, other))).contains("another URL or body");
    }

    @Test
    void defectsAndReusedIdsAreViolations() {
        Arrival first = new Arrival("plain-1", "a", 0, 0, 0, 0, 200, "");
        Arrival reused = new Arrival("plain-2", "a", 0, 0, 0, 0, 200, "");
        Arrival defective = new Arrival("plain-3", "b", 0, 0, 0, 0, 200, "unsigned");

        assertThat(Requests.check(List.of(first, first)).isBroken()).isFalse();
        assertThat(Histories.violationOf(Requests.check(List.of(first, reused, defective))))
                .contains("two messages have one id", "unsigned");
    }
}
