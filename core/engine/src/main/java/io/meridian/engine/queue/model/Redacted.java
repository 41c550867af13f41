// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The parts of a message that are hidden when it is read back.
 *
 * @param headers the names of single headers, in any case
 */
public record Redacted(boolean body, boolean allHeaders, List<String> headers) {
    public static final Redacted NONE = new Redacted(false, false, List.of());
    public static final Redacted BODY = new Redacted(true, false, List.of());
    public static final Redacted ALL = new Redacted(true, true, List.of());

    private static final Pattern HEADER = Pattern.compile("(?i)headers?(?:\\[(.*)])?");

    /** Adds fields that a client names: "body", "header" or "header[Name]". Throws {@link QueueError#INVALID}. */
    public Redacted withFields(List<String> fields) {
        Redacted all = this;
        for (String field : fields) {
            all = all.plus(parse(field));
            if (all.headers.size() > ForwardedHeaders.COUNT_MAX) {
                throw QueueError.INVALID.because("at most " + ForwardedHeaders.COUNT_MAX + " headers can be redacted");
            }
        }
        return all;
    }

    private static Redacted parse(String field) {
        if (field.equalsIgnoreCase("body")) {
            return BODY;
        }
        Matcher header = HEADER.matcher(field);
        if (!header.matches() || (header.group(1) != null && !ForwardedHeaders.isValidName(header.group(1)))) {
            throw QueueError.INVALID.because("invalid field to redact: expected body, header or header[Name]");
        }
        String name = header.group(1);
        return new Redacted(false, name == null, name == null ? List.of() : List.of(name));
    }

    /** Hides what either of the two hides. */
    public Redacted plus(Redacted other) {
        return new Redacted(
                body || other.body,
                allHeaders || other.allHeaders,
                Stream.concat(headers.stream(), other.headers.stream())
                        .distinct()
                        .toList());
    }

    public boolean isEmpty() {
        return !body && !allHeaders && headers.isEmpty();
    }

    public boolean hidesHeader(String name) {
        return allHeaders || headers.stream().anyMatch(name::equalsIgnoreCase);
    }
}
