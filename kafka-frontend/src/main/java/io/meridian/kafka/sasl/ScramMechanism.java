// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.sasl;

import io.meridian.engine.Bytes;
import io.meridian.metadata.scram.Scram;
import io.meridian.router.acl.SaslLogins;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** SCRAM (RFC 5802, section 7) without channel binding. */
final class ScramMechanism implements SaslMechanism {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int NONCE_BYTES = 24;

    // Extensions are ignored. The quantifiers are possessive, so matching takes linear time.
    private static final Pattern CLIENT_FIRST = Pattern.compile(
            "(?<header>[ny],(?:a=(?<identity>[^,]++))?,)(?<bare>n=(?<name>[^,]++),r=(?<nonce>[!-~&&[^,]]++)(?:,.*)?)");
    private static final Pattern CLIENT_FINAL = Pattern.compile("c=(?<header>[^,]++),r=(?<nonce>[^,]++)(?:,.*)?");
    private static final String PROOF_ATTRIBUTE = ",p=";

    private final Scram scram;
    private final SaslLogins logins;
    // Also identifies the login when a message is evaluated again.
    private final String serverNonce = newNonce();
    private @Nullable FirstRound first;

    /**
     * @param header the GS2 header in base64, as the client must repeat it
     * @param messages the start of the AuthMessage
     */
    private record FirstRound(
            String name, Bytes salt, String header, String clientNonce, String serverNonce, String messages) {
        /** Before version 2.6.1, librdkafka puts its own nonce before the combined one. */
        boolean isRepeatedBy(String nonce) {
            return nonce.equals(clientNonce + serverNonce) || nonce.equals(clientNonce + clientNonce + serverNonce);
        }
    }

    ScramMechanism(Scram scram, SaslLogins logins) {
        this.scram = scram;
        this.logins = logins;
    }

    @Override
    public Step evaluate(Bytes message) {
        String text = new String(message.toArray(), StandardCharsets.UTF_8);
        return first == null ? challenge(text) : verify(first, text);
    }

    private Step challenge(String message) {
        Matcher parts = CLIENT_FIRST.matcher(message);
        if (!parts.matches()) {
            return new Step.Malformed("the first SCRAM message is malformed, or asks for channel binding");
        }
        String identity = parts.group("identity");
        if (identity != null && !identity.equals(parts.group("name"))) {
            return new Step.Malformed("the authorization identity must be empty, or equal to the name");
        }
        String name = parts.group("name").replace("=2C", ",").replace("=3D", "=");
        Bytes salt = logins.saltOf(name, serverNonce);
        String challenge =
                "r=" + parts.group("nonce") + serverNonce + ",s=" + base64(salt.toArray()) + ",i=" + Scram.ITERATIONS;
        first = new FirstRound(
                name,
                salt,
                base64(utf8(parts.group("header"))),
                parts.group("nonce"),
                serverNonce,
                parts.group("bare") + "," + challenge);
        return new Step.Challenge(Bytes.of(utf8(challenge)));
    }

    private Step verify(FirstRound round, String message) {
        int end = message.lastIndexOf(PROOF_ATTRIBUTE);
        String signed = message.substring(0, Math.max(0, end));
        Matcher parts = CLIENT_FINAL.matcher(signed);
        if (!parts.matches()
                || !parts.group("header").equals(round.header)
                || !round.isRepeatedBy(parts.group("nonce"))) {
            return new Step.Malformed("the final SCRAM message is malformed, or does not belong to the first");
        }
        byte[] proof;
        try {
            proof = Base64.getDecoder().decode(message.substring(end + PROOF_ATTRIBUTE.length()));
        } catch (IllegalArgumentException _) {
            return new Step.Malformed("the SCRAM proof is not in base64");
        }
        byte[] authMessage = utf8(round.messages + "," + signed);
        // Only one password can have made the proof, so every match has the same signature.
        List<byte[]> signatures = new ArrayList<>();
        return logins.open(
                        round.name,
                        round.serverNonce,
                        keys -> keys.verify(scram, round.salt, authMessage, proof)
                                .map(signatures::add)
                                .isPresent())
                .<Step>map(access -> new Step.Proven(access, Bytes.of("v=" + base64(signatures.getFirst()))))
                .orElseGet(() -> new Step.Denied(round.name));
    }

    private static String newNonce() {
        byte[] random = new byte[NONCE_BYTES];
        RANDOM.nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    @Override
    public String denial() {
        return "wrong name or password. The name is database/user, and the password is that user's token."
                + " SCRAM needs a created database's name with its id, such as shop-65537."
                + " A password that was set only as a digest (token-sha256, or #digest in ACL SETUSER), or by ACL SETUSER"
                + " before version 0.3.0, works only with PLAIN"
                + (scram == Scram.SHA_256 ? "; one of more than 64 bytes needs SCRAM-SHA-512" : "");
    }
}
