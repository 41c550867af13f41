// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.JsonWriter;
import io.meridian.engine.queue.model.SigningKeys;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Computes the signatures of requests. Not thread-safe: it reuses its digests, which are costly to set up. */
final class Signer {
    private static final String HMAC = "HmacSHA256";
    private static final long VALID_SECONDS = 300;
    private static final Base64.Encoder JWT_BASE64 = Base64.getUrlEncoder().withoutPadding();
    private static final String JWT_HEADER =
            JWT_BASE64.encodeToString("{\"alg\":\"HS256\",\"typ\":\"JWT\"}".getBytes(US_ASCII));

    private final MessageDigest sha256;
    private final Mac mac;
    private String macKey = "";

    Signer() {
        try {
            sha256 = MessageDigest.getInstance("SHA-256");
            mac = Mac.getInstance(HMAC);
        } catch (GeneralSecurityException impossible) {
            throw new AssertionError("every JDK has SHA-256", impossible);
        }
    }

    /** The value of Upstash-Signature. */
    String jwt(String key, String url, String tokenId, long nowSeconds, Bytes body) {
        sha256.update(body.array(), body.offset(), body.length());
        Bytes claims = new JsonWriter()
                .open('{')
                .field("iss", "Upstash")
                .field("sub", url)
                .field("iat", nowSeconds)
                .field("exp", nowSeconds + VALID_SECONDS)
                // So that a receiver whose clock is behind accepts the token.
                .field("nbf", 0)
                .field("jti", tokenId)
                .field("body", Base64.getUrlEncoder().encodeToString(sha256.digest()))
                .close('}')
                .toBytes();
        String signed = JWT_HEADER + "." + JWT_BASE64.encodeToString(claims.toArray());
        return signed + "." + JWT_BASE64.encodeToString(macFor(key).doFinal(signed.getBytes(US_ASCII)));
    }

    /**
     * The value of Standard Webhooks' webhook-signature. Its receivers know only one secret, so both keys sign: the
     * next key is then valid before and after a rotation.
     */
    String webhookSignatures(SigningKeys keys, String messageId, long nowSeconds, Bytes body) {
        byte[] prefix = (messageId + "." + nowSeconds + ".").getBytes(US_ASCII);
        return webhookSignature(keys.current(), prefix, body) + " " + webhookSignature(keys.next(), prefix, body);
    }

    private String webhookSignature(String key, byte[] prefix, Bytes body) {
        Mac keyed = macFor(key);
        keyed.update(prefix);
        keyed.update(body.array(), body.offset(), body.length());
        return "v1," + Base64.getEncoder().encodeToString(keyed.doFinal());
    }

    private Mac macFor(String key) {
        if (key.isEmpty() || !key.equals(macKey)) {
            try {
                mac.init(new SecretKeySpec(key.getBytes(UTF_8), HMAC));
            } catch (GeneralSecurityException impossible) {
                throw new AssertionError("HMAC takes a key of any length", impossible);
            }
            macKey = key;
        }
        return mac;
    }
}
