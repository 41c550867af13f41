// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare;

import io.meridian.bench.load.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The same load in several ways: each way has its share of the warm-up, and the fastest one is measured. */
final class Fastest implements Trial {
    private final List<Trial> ways;
    private Trial best;

    /** @param ways one at least */
    Fastest(List<Trial> ways) {
        this.ways = List.copyOf(ways);
        this.best = ways.getFirst();
    }

    @Override
    public void prepare() throws IOException, InterruptedException {
        for (Trial way : ways) {
            way.prepare();
        }
    }

    @Override
    public Result run(Duration time) throws IOException, InterruptedException {
        Result fastest = new Result(0, 1, 0, 0);
        for (Trial way : ways) {
            Result result = way.run(time.dividedBy(ways.size()));
            if (result.perSecond() >= fastest.perSecond()) {
                fastest = result;
                best = way;
            }
        }
        return fastest;
    }

    @Override
    public Trial settled() {
        return best;
    }

    @Override
    public Result measure(Duration time) throws IOException, InterruptedException {
        return best.measure(time);
    }
}
