// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.meridian.router.acl.SigningKey;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;

/** Signs one REST request as a client would (RFC 9421). A test may change any part before it takes the headers. */
public final class RequestSigner {
    private final SigningKey key;
    private final Map<String, String> components = new LinkedHashMap<>();
    private final Map<String, String> parameters = new LinkedHashMap<>();
    private final List<String> headers = new ArrayList<>();

    public RequestSigner(SigningKey key, String method, String authority, String target, String body) {
        this.key = key;
        int question = target.indexOf('?');
        components.put("@method", method);
        components.put("@authority", authority);
        components.put("@path", question < 0 ? target : target.substring(0, question));
        components.put("@query", question < 0 ? "?" : target.substring(question));
        parameters.put("created", Long.toString(System.currentTimeMillis() / 1_000));
        parameters.put("nonce", '"' + UUID.randomUUID().toString() + '"');
        parameters.put("keyid", '"' + key.id() + '"');
        if (!body.isEmpty()) {
            header("content-digest", digest("sha-256", body));
        }
    }

    /** The value of a Content-Digest header. */
    public static String digest(String algorithm, String body) {
        try {
            return algorithm + "="
                    + sequence(MessageDigest.getInstance(algorithm).digest(body.getBytes(ISO_8859_1)));
        } catch (NoSuchAlgorithmException unknown) {
            throw new AssertionError(unknown);
        }
    }

    private static String sequence(byte[] bytes) {
        return ":" + Base64.getEncoder().encodeToString(bytes) + ":";
    }

    /** Sends and covers a header. */
    public RequestSigner header(String name, String value) {
        headers.add(name + ": " + value);
        components.put(name, value);
        return this;
    }

    /** Sets a parameter to a serialized value. */
    public RequestSigner parameter(String name, Object value) {
        parameters.put(name, value.toString());
        return this;
    }

    /** Leaves a component or a parameter out of the signature. */
    public RequestSigner without(String name) {
        components.remove(name);
        parameters.remove(name);
        return this;
    }

    /** The headers to send, each as "name: value". */
    public String[] headers() {
        StringBuilder input = new StringBuilder(
                components.keySet().stream().map(name -> '"' + name + '"').collect(Collectors.joining(" ", "(", ")")));
        parameters.forEach(
                (name, value) -> input.append(';').append(name).append('=').append(value));
        StringBuilder base = new StringBuilder();
        components.forEach((name, value) -> base.append("\"" + name + "\": " + value + "\n"));
        base.append("\"@signature-params\": ").append(input);
        List<String> all = new ArrayList<>(headers);
        all.add("signature-input: sig=" + input);
        all.add("signature: sig=" + sequence(key.sign(base.toString().getBytes(ISO_8859_1))));
        return all.toArray(String[]::new);
    }
}
