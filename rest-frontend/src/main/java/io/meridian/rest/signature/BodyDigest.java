// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.signature;

import static io.meridian.rest.signature.SignatureVerifier.invalid;

import io.meridian.rest.message.RestException;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.greenbytes.http.sfv.ListElement;
import org.jspecify.annotations.Nullable;

/** Checks the body of one signed request against its Content-Digest (RFC 9530), while it arrives. */
public final class BodyDigest {
    static final String HEADER = "content-digest";

    /** For a signature that covers no digest, and so allows no body. */
    static final BodyDigest NO_BODY = new BodyDigest(null, new byte[0]);

    private static final List<String> ALGORITHMS = List.of("sha-256", "sha-512");

    private final @Nullable MessageDigest actual;
    private final byte[] expected;

    private BodyDigest(@Nullable MessageDigest actual, byte[] expected) {
        this.actual = actual;
        this.expected = expected;
    }

    static BodyDigest in(HttpHeaders headers) throws RestException {
        Map<String, ListElement<?>> digests = MessageSignature.dictionary(headers, HEADER);
        for (String algorithm : ALGORITHMS) {
            Optional<byte[]> expected = MessageSignature.bytesOf(digests.get(algorithm));
            if (expected.isPresent()) {
                try {
                    return new BodyDigest(MessageDigest.getInstance(algorithm), expected.get());
                } catch (NoSuchAlgorithmException impossible) {
                    throw new IllegalStateException("every JDK provides " + algorithm, impossible);
                }
            }
        }
        throw invalid("content-digest must contain sha-256 or sha-512");
    }

    /** Adds the next part of the body. Throws if it is the last one, and the body is not the signed one. */
    public void add(ByteBuffer part, boolean isLast) throws RestException {
        if (actual == null) {
            if (part.hasRemaining()) {
                throw SignatureVerifier.uncovered(HEADER);
            }
            return;
        }
        actual.update(part);
        if (isLast && !MessageDigest.isEqual(actual.digest(), expected)) {
            throw invalid("the body does not match content-digest");
        }
    }
}
