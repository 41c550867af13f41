// SPDX-License-Identifier: Apache-2.0
package io.meridian.http;

/** Splits the target of a request line, which is a path or a complete URL (RFC 9112 §3.2.2). Decodes nothing. */
public final class RequestTarget {
    private RequestTarget() {}

    public static String path(String target) {
        int start = pathStart(target);
        int question = target.indexOf('?', start);
        return start == 0 && question < 0 ? target : target.substring(start, question < 0 ? target.length() : question);
    }

    /** The query without its question mark; empty if there is none. */
    public static String query(String target) {
        int question = target.indexOf('?', pathStart(target));
        return question < 0 ? "" : target.substring(question + 1);
    }

    private static int pathStart(String target) {
        if (target.startsWith("/")) {
            return 0;
        }
        int authority = target.indexOf("://");
        int slash = authority < 0 ? -1 : target.indexOf('/', authority + 3);
        return authority < 0 ? 0 : slash < 0 ? target.length() : slash;
    }
}
