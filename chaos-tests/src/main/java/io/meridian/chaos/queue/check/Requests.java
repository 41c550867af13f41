// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.chaos.check.Verdict;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The bodies that clients publish, and the check of a request's body and signature. */
public final class Requests {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int REPEATS_MAX = 200;

    private Requests() {}

    /** A text of up to about 4 KiB that only this label has. */
    public static String bodyOf(String label) {
        return (label + " ✓\n").repeat(1 + Math.floorMod(label.hashCode() * 31, REPEATS_MAX));
    }

    /**
     * What is wrong with a request; empty if nothing.
     *
     * @param signature the header {@code Upstash-Signature}: a JWT with HS256
     */
    public static String defectOf(String label, String url, byte[] body, String signature, String key) {
        if (!Arrays.equals(body, bodyOf(label).getBytes(StandardCharsets.UTF_8))) {
            return "the body is not the published one";
        }
        String[] parts = signature.split("\\.", -1);
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
            if (parts.length != 3
                    || !Arrays.equals(
                            decode(parts[2]),
                            mac.doFinal((parts[0] + "." + parts[1]).getBytes(StandardCharsets.UTF_8)))) {
                return "the signature is not made with the current key";
            }
            JsonNode claims = JSON.readTree(decode(parts[1]));
            boolean isCovered = claims.path("sub").asText().equals(url)
                    && Arrays.equals(
                            decode(claims.path("body").asText()),
                            MessageDigest.getInstance("SHA-256").digest(body));
            return isCovered ? "" : "the signature is for another URL or body";
        } catch (IOException | IllegalArgumentException e) {
            return "the signature is malformed: " + e.getMessage();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static byte[] decode(String base64) {
        return Base64.getUrlDecoder().decode(base64);
    }

    /** Each request was intact, and no id stood for two messages, not even across the restore. */
    static Verdict check(List<Arrival> arrivals) {
        Map<String, Arrival> byId = new HashMap<>();
        List<String> violations = new ArrayList<>();
        for (Arrival arrival : arrivals) {
            Arrival first = byId.computeIfAbsent(arrival.messageId(), _ -> arrival);
            if (!arrival.defect().isEmpty()) {
                violations.add(arrival.toString());
            } else if (!first.label().equals(arrival.label()) || first.tickMillis() != arrival.tickMillis()) {
                violations.add("two messages have one id: " + first + "\n  " + arrival);
            }
        }
        return Verdict.of(violations, arrivals.size() + " requests had the right body and signature");
    }
}
