// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import java.util.List;
import java.util.Map;

/** Random DUMP and RESTORE commands, with payloads from Redis that are sometimes corrupted. */
public final class DumpLines implements CommandGenerator {
    private static final List<Bytes> PAYLOADS = List.copyOf(Payloads.ALL.values());

    /** Each server encodes the same value differently. */
    @Override
    public Map<String, ReplyMatcher> matchers() {
        return Map.of("DUMP", ReplyMatcher.SAME_TYPE);
    }

    @Override
    public List<Bytes> next(Draw draw) {
        if (draw.withProbability(0.2)) {
            return Line.of("DUMP", draw.key()).sometimesCorrupted(draw);
        }
        Line line = Line.of("RESTORE", draw.key());
        boolean isDate = draw.withProbability(0.2);
        if (draw.withProbability(0.1)) {
            line.and(draw.oneOf("-1", "abc", "", "9223372036854775808"));
        } else {
            line.and(
                    draw.withProbability(0.6)
                            ? "0"
                            : Long.toString(isDate ? draw.farAway(false) : draw.farAwayFromNow(false)));
        }
        line.and(draw.withProbability(0.05) ? damaged(draw) : draw.oneOf(PAYLOADS));
        if (isDate) {
            line.and(draw.word("ABSTTL"));
        }
        if (draw.withProbability(0.6)) {
            line.and(draw.word("REPLACE"));
        }
        while (draw.withProbability(0.1)) {
            line.and(draw.word(draw.oneOf("IDLETIME", "FREQ", "FOO")));
            if (draw.withProbability(0.9)) {
                line.and(draw.oneOf("0", "1", "255", "256", "-1", "abc"));
            }
        }
        // An absolute time used as a TTL would expire at a different time on each server.
        return isDate ? line.args() : line.sometimesCorrupted(draw);
    }

    /** A payload with a flipped bit, and so a wrong checksum, or a truncated one. */
    private static Bytes damaged(Draw draw) {
        byte[] payload = draw.oneOf(PAYLOADS).toArray();
        if (draw.withProbability(0.3)) {
            return Bytes.of(payload, 0, draw.below(payload.length));
        }
        payload[draw.below(payload.length)] ^= (byte) (1 << draw.below(8));
        return Bytes.of(payload);
    }
}
