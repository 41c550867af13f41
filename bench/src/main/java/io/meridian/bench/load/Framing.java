// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.load;

import java.io.IOException;

/** How the end of a reply is found. */
public enum Framing {
    RESP,
    /** A response whose body is a JSON array of one object, as that of a REST pipeline of one command. */
    HTTP;

    /** Whether a whole RESP reply is this string. */
    public static boolean isBulkOf(String value, String reply) {
        int start = reply.indexOf('\n') + 1;
        return reply.startsWith("$") && reply.length() == start + value.length() + 2 && reply.startsWith(value, start);
    }

    /** Whether the text holds this many whole replies, which is one for HTTP; throws IOException for an error. */
    boolean isComplete(String text, int replies) throws IOException {
        return this == RESP ? isCompleteResp(text, replies) : isCompleteHttp(text);
    }

    private static boolean isCompleteResp(String text, int replies) throws IOException {
        int at = 0;
        for (int open = replies; open > 0; open--) {
            int start = at;
            int end = text.indexOf('\r', start);
            if (end < 0) {
                return false;
            }
            at = end + 2;
            switch (text.charAt(start)) {
                case '*' -> open += Math.max(0, Integer.parseInt(text, start + 1, end, 10));
                case '$' -> {
                    int length = Integer.parseInt(text, start + 1, end, 10);
                    at += length < 0 ? 0 : length + 2;
                }
                case '-' -> throw new IOException("error reply: " + text.substring(start + 1, end));
                default -> {} // a single-line reply
            }
        }
        return at <= text.length();
    }

    private static boolean isCompleteHttp(String text) throws IOException {
        if (text.contains("\r\n") && (!text.startsWith("HTTP/1.1 200") || text.contains("{\"error\""))) {
            throw new IOException("error response: " + text);
        }
        return text.endsWith("}]");
    }
}
