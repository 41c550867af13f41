// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import java.util.List;

/** Random commands on vector indexes, which no Redis has. */
final class VectorIndexLines implements CommandGenerator {
    @Override
    public List<Bytes> next(Draw draw) {
        String key = "index:" + draw.below(2);
        Line line =
                switch (draw.below(12)) {
                    case 0, 1, 2 ->
                        Line.of("VECTOR.CREATE", key, "DIM", 2, "METRIC", draw.oneOf("COSINE", "EUCLIDEAN"));
                    case 3 -> Line.of("VECTOR.DROP", key);
                    case 4, 5 -> Line.of("VECTOR.DEL", key, draw.below(6));
                    case 6 -> Line.of("VECTOR.QUERY", key, "TOPK", 3, "VALUES", 2, 1, draw.floating());
                    default -> Line.of("VECTOR.ADD", key, draw.below(6), "VALUES", 2, draw.below(9), draw.floating());
                };
        return line.args();
    }
}
