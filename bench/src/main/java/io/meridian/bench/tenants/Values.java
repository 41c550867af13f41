// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.tenants;

import java.util.SplittableRandom;

/** Values that hardly compress and that differ between databases and keys, so that a misplaced one is noticed. */
final class Values {
    static final int BYTES_MAX = 1024;

    private static final int OFFSETS = 1 << 20;
    private static final String POOL = new SplittableRandom(1)
            .ints(OFFSETS + BYTES_MAX, 'a', 'z' + 1)
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();

    private Values() {}

    /** A value of 32 to {@link #BYTES_MAX} letters, digits and colons; the same arguments give the same value. */
    static String of(int database, long key, int bytes) {
        String prefix = database + ":" + key + ":";
        int offset = new SplittableRandom(((long) database << 32) + key).nextInt(OFFSETS);
        return prefix + POOL.substring(offset, offset + bytes - prefix.length());
    }
}
