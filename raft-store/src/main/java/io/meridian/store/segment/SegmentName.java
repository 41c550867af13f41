// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Identifies a segment's file within a replica. */
public record SegmentName(int database, long id) {
    private static final Pattern FILE_NAME = Pattern.compile("db-(0|[1-9][0-9]{0,9})-([0-9a-f]{16})\\.log");

    /** Parses a {@link #fileName}; empty for any other file. */
    public static Optional<SegmentName> parse(String fileName) {
        Matcher parts = FILE_NAME.matcher(fileName);
        if (!parts.matches() || Long.parseLong(parts.group(1)) > Integer.MAX_VALUE) {
            return Optional.empty();
        }
        return Optional.of(
                new SegmentName(Integer.parseInt(parts.group(1)), HexFormat.fromHexDigitsToLong(parts.group(2))));
    }

    public String fileName() {
        return "db-" + database + "-" + HexFormat.of().toHexDigits(id) + ".log";
    }
}
