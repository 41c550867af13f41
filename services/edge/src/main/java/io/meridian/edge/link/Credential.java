// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.link;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.SipHash;
import io.meridian.router.edge.protocol.EdgeRequests;
import java.security.MessageDigest;
import java.security.SecureRandom;

/** What a client logs in with. The edge cannot check it, and only presents it to an origin. Immutable. */
public final class Credential {
    // Keyed, so that a client can neither cause collisions nor learn from a lookup's timing.
    private static final SipHash HASH = SipHash.seeded(new SecureRandom().nextLong());

    /** A RESP client that has not sent AUTH. */
    public static final Credential ANONYMOUS = new Credential(Kind.ANONYMOUS, new byte[0], new byte[0]);

    private enum Kind {
        ANONYMOUS,
        PASSWORD,
        TOKEN
    }

    private final Kind kind;
    private final byte[] user;
    private final byte[] secret;
    private final long fingerprint;

    private Credential(Kind kind, byte[] user, byte[] secret) {
        this.kind = kind;
        this.user = user;
        this.secret = secret;
        this.fingerprint = 31 * HASH.hash(Bytes.of(secret))
                + HASH.hash(Bytes.of(user))
                + kind.name().length();
    }

    /** The arguments of AUTH or HELLO, which are copied. The user name includes its level suffix, if any. */
    public static Credential ofPassword(Bytes user, Bytes password) {
        return new Credential(Kind.PASSWORD, user.toArray(), password.toArray());
    }

    public static Credential ofToken(String restToken) {
        return new Credential(Kind.TOKEN, new byte[0], Bytes.of(restToken).toArray());
    }

    public boolean isRest() {
        return kind == Kind.TOKEN;
    }

    public int byteCount() {
        return user.length + secret.length;
    }

    /** A hash that tells credentials apart without revealing them. It differs in each process. */
    public long fingerprint() {
        return fingerprint;
    }

    Args linkRequest() {
        return switch (kind) {
            case ANONYMOUS -> EdgeRequests.linkAnonymously();
            case PASSWORD -> EdgeRequests.linkWithPassword(Bytes.of(user), Bytes.of(secret));
            case TOKEN -> EdgeRequests.linkWithToken(Bytes.of(secret));
        };
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Credential that
                && fingerprint == that.fingerprint
                && kind == that.kind
                && MessageDigest.isEqual(secret, that.secret)
                && MessageDigest.isEqual(user, that.user);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(fingerprint);
    }

    @Override
    public String toString() {
        return "Credential[" + kind + "]";
    }
}
