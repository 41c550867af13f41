// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import java.util.regex.Pattern;

/** The format of cluster, region, node and database names. User names may also contain underscores. */
public final class Names {
    /** The valid format, for error messages. */
    public static final String EXPECTED =
            "a name of 1 to 63 lower-case letters, digits and hyphens that starts and ends with a letter or digit";

    /** The valid format of user names, for error messages. */
    public static final String USER_EXPECTED = "a name of 1 to 63 lower-case letters, digits, hyphens and underscores"
            + " that starts and ends with a letter or digit";

    /** What no label may contain: control characters, line breaks, unpaired surrogates, and invisible characters. */
    public static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");

    private static final int LENGTH_MAX = 63;

    private Names() {}

    /** A DNS label: names become host names, metric labels, folder names and parts of user names ("name+level"). */
    public static boolean isName(String text) {
        int last = text.length() - 1;
        for (int i = 0; i <= last; i++) {
            char c = text.charAt(i);
            if (!(c >= 'a' && c <= 'z') && !(c >= '0' && c <= '9') && (c != '-' || i == 0 || i == last)) {
                return false;
            }
        }
        return last >= 0 && last < LENGTH_MAX;
    }

    public static boolean isUserName(String text) {
        return isName(text.replace('_', '-'));
    }

    static String require(String text) {
        if (!isName(text)) {
            throw new IllegalArgumentException("'" + text + "' is not " + EXPECTED);
        }
        return text;
    }
}
