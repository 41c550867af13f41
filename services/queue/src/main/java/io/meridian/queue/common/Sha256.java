// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.common;

import io.meridian.engine.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Computes SHA-256 hashes. */
public final class Sha256 {
    private Sha256() {}

    public static byte[] of(Bytes content) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(content.array(), content.offset(), content.length());
            return digest.digest();
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK provides SHA-256", impossible);
        }
    }

    public static String hexOf(Bytes content) {
        return HexFormat.of().formatHex(of(content));
    }
}
