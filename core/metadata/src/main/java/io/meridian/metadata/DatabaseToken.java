// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.engine.Bytes;
import java.util.Base64;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The format of the access tokens of managed databases: {@code mdb_<id>_<secret>}. It is URL-safe. The id lets a node
 * recognize a token that it has not learned of yet; only the token's digest authenticates.
 */
public final class DatabaseToken {
    /** The length of a token's secret, before it is encoded. */
    public static final int SECRET_BYTES = 32;

    private static final String PREFIX = "mdb_";
    private static final int LENGTH_MAX = 64;
    private static final Pattern FORMAT = Pattern.compile(PREFIX + "([0-9]{1,9})_[A-Za-z0-9_-]{43}");

    private DatabaseToken() {}

    public static String of(int id, byte[] secret) {
        if (secret.length != SECRET_BYTES) {
            throw new IllegalArgumentException("a token's secret has " + SECRET_BYTES + " bytes");
        }
        return PREFIX + id + "_" + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
    }

    /** The id of the database that a token claims to belong to; empty for a password of any other form. */
    public static OptionalInt idOf(Bytes token) {
        if (token.length() > LENGTH_MAX) {
            return OptionalInt.empty();
        }
        Matcher parts = FORMAT.matcher(token.toString());
        return parts.matches() ? OptionalInt.of(Integer.parseInt(parts.group(1))) : OptionalInt.empty();
    }
}
