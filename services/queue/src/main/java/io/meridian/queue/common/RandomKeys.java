// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.common;

import java.security.SecureRandom;

/** Draws signing keys in the form that QStash uses. */
public final class RandomKeys {
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final int LENGTH = 28;
    private static final SecureRandom RANDOM = new SecureRandom();

    private RandomKeys() {}

    public static String next() {
        StringBuilder key = new StringBuilder("sig_");
        RANDOM.ints(LENGTH, 0, ALPHABET.length()).forEach(index -> key.append(ALPHABET.charAt(index)));
        return key.toString();
    }
}
