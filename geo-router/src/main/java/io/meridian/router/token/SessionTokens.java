// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.token;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.ToLongFunction;

/**
 * Encodes session tokens as base64url without padding. A short keyed checksum detects a token that is truncated,
 * mistyped or from another cluster, which is then ignored. The checksum is not a signature.
 *
 * <pre>
 * token  = base64url(version:u8 count:varint (group:bytes incarnation:i64 index:varint)* epochs? checksum:i32)
 * epochs = epoch:varint*
 * </pre>
 *
 * <p>The epochs, one per group, are left out if all are 0. They come last, where releases before 0.4.0 ignore them.
 */
public final class SessionTokens {
    private static final int VERSION = 1;
    private static final int CHECKSUM_BYTES = 4;
    /** The maximum number of groups in a token. */
    private static final int GROUPS_MAX = 64;

    private static final int TEXT_MAX = 4096;

    private final ToLongFunction<Bytes> checksum;

    /**
     * @param checksum keyed identically on all nodes of a cluster, and differently in other clusters. The key need
     *     not be secret: a forged token delays only the forger's own reads, because its indexes are never passed to
     *     other sessions
     */
    public SessionTokens(ToLongFunction<Bytes> checksum) {
        this.checksum = checksum;
    }

    public String write(SessionToken token) {
        ByteWriter out = new ByteWriter(64);
        out.u8(VERSION);
        out.varint(token.seen().size());
        for (SessionToken.Seen seen : token.seen()) {
            out.bytes(Bytes.of(seen.group()));
            out.i64(seen.incarnation());
            out.varint(seen.index());
        }
        if (token.seen().stream().anyMatch(seen -> seen.epoch() != 0)) {
            token.seen().forEach(seen -> out.varint(seen.epoch()));
        }
        out.i32((int) checksum.applyAsLong(out.toBytes()));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toArray());
    }

    /** Decodes a token; empty unless it is a valid token of this cluster. */
    public Optional<SessionToken> read(String text) {
        return decode(text, (body, given) -> given == (int) checksum.applyAsLong(body));
    }

    /** Decodes a token of any cluster, for an edge node, which cannot compute the checksum. */
    public static Optional<SessionToken> parseUnchecked(String text) {
        return decode(text, (_, _) -> true);
    }

    private static Optional<SessionToken> decode(String text, BiPredicate<Bytes, Integer> isChecksumRight) {
        if (text.isEmpty() || text.length() > TEXT_MAX) {
            return Optional.empty();
        }
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(text.getBytes(StandardCharsets.ISO_8859_1));
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
        if (bytes.length < 2 + CHECKSUM_BYTES || bytes[0] != VERSION) {
            return Optional.empty();
        }
        Bytes body = Bytes.of(bytes, 0, bytes.length - CHECKSUM_BYTES);
        Bytes tail = Bytes.of(bytes, bytes.length - CHECKSUM_BYTES, CHECKSUM_BYTES);
        if (!isChecksumRight.test(body, new ByteReader(tail).i32())) {
            return Optional.empty();
        }
        try {
            return Optional.of(parse(new ByteReader(body)));
        } catch (CorruptBytesException wellSignedButMalformed) {
            return Optional.empty();
        }
    }

    private static SessionToken parse(ByteReader in) {
        in.u8();
        int count = in.count();
        if (count > GROUPS_MAX) {
            throw new CorruptBytesException("a token of " + count + " groups");
        }
        List<SessionToken.Seen> seen = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            seen.add(new SessionToken.Seen(in.bytes().toString(), in.i64(), in.varint()));
        }
        if (in.remaining() > 0) {
            seen.replaceAll(one -> new SessionToken.Seen(one.group(), one.incarnation(), one.index(), in.varint()));
        }
        return new SessionToken(seen);
    }
}
