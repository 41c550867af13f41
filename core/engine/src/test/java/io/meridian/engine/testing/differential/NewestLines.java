// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import static io.meridian.engine.testing.differential.StreamLines.consumer;
import static io.meridian.engine.testing.differential.StreamLines.earlier;
import static io.meridian.engine.testing.differential.StreamLines.group;
import static io.meridian.engine.testing.differential.StreamLines.key;

import io.meridian.engine.Bytes;
import java.util.List;

/**
 * Random commands that are never compared with Redis: those from 8.10, and newer stream commands whose replies depend
 * on timing or block boundaries.
 */
final class NewestLines implements CommandGenerator {
    private static final int LISTS = 4;
    /** Its ids come from the clock, so no randomly drawn id is higher. */
    private static final String TIMED = "stream:timed";

    @Override
    public List<Bytes> next(Draw draw) {
        return line(draw).args();
    }

    private static Line line(Draw draw) {
        return switch (draw.below(12)) {
            case 0, 1 ->
                Line.of("LMOVEM", list(draw), list(draw), end(draw), end(draw))
                        .and(draw.oneOf("COUNT", "EXACTLY"), 1 + draw.below(9), draw.oneOf("OBO", "BULK"));
            case 2 -> Line.of("RPUSH", list(draw), draw.value(), draw.value(), draw.value());
            case 3, 4 -> Line.of("XADD", TIMED, "IDMP", "p" + draw.below(4), draw.below(30), "*", "f", "v");
            case 5 -> Line.of("XADD", TIMED, "IDMPAUTO", "p" + draw.below(4), "*", "f", draw.below(20));
            case 6 ->
                Line.of(
                                "XADD",
                                key(draw),
                                draw.oneOf("KEEPREF", "DELREF", "ACKED"),
                                "MAXLEN",
                                draw.oneOf("~", "="),
                                draw.below(30))
                        .and(draw.rising() + "-0", "f", "v");
            case 7, 8, 9 ->
                Line.of("XREADGROUP", "GROUP", group(draw), consumer(draw), "CLAIM", draw.below(300))
                        .and("COUNT", 1 + draw.below(9), "STREAMS", key(draw), ">");
            case 10 -> Line.of("XIDMPRECORD", key(draw), "p1", draw.below(30), earlier(draw));
            default -> Line.of("XCFGSET", TIMED, "IDMP-DURATION", 1 + draw.below(3), "IDMP-MAXSIZE", 5);
        };
    }

    private static Bytes list(Draw draw) {
        return Draw.latin("newer:list:" + draw.below(LISTS));
    }

    private static String end(Draw draw) {
        return draw.oneOf("LEFT", "RIGHT");
    }
}
