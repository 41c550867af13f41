// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis.query;

import io.meridian.index.redis.document.Fields;
import io.meridian.index.search.Hit;
import io.meridian.index.search.Snapshot;
import java.util.Arrays;
import java.util.List;

/**
 * Tests whether the parts of an intersection occur close together.
 *
 * <p>It equals only itself. Lucene hashes each clause whenever it rewrites a query, and in nested intersections each
 * level has the words of all levels below it.
 */
final class Proximity implements Snapshot.Visitor {
    private static final long UNSEEN = -1;

    private final Fields fields;
    private final List<List<Node.Word>> parts;
    private final long slop;
    private final boolean isInOrder;

    /**
     * @param parts for each part, the words of which any stands for it
     * @param slop how many other words may lie among them
     */
    Proximity(Fields fields, List<List<Node.Word>> parts, long slop, boolean isInOrder) {
        this.fields = fields;
        this.parts = parts;
        this.slop = slop;
        this.isInOrder = isInOrder;
    }

    @Override
    public boolean visit(Hit hit) {
        // In order: the latest start of a chain that ends with each part. Otherwise its latest position.
        long[] latest = new long[parts.size()];
        Arrays.fill(latest, UNSEEN);
        return DocumentWords.any(fields, hit, (_, position, isMatchedBy) -> {
            for (int i = latest.length - 1; i >= 0; i--) {
                if (parts.get(i).stream().anyMatch(isMatchedBy)) {
                    latest[i] = isInOrder && i > 0 ? latest[i - 1] : position;
                }
            }
            long start = isInOrder
                    ? latest[latest.length - 1]
                    : Arrays.stream(latest).min().orElseThrow();
            return start != UNSEEN && position - start + 1 - latest.length <= slop;
        });
    }
}
