// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.measure;

import io.meridian.bench.load.Result;
import java.io.IOException;
import java.time.Duration;

/** A load generator run with the setting that the report shows for it. */
public record LabelledTrial(String setting, Generator generator) implements Trial {
    /** Generates load for the given time. */
    public interface Generator {
        Result run(Duration time) throws IOException, InterruptedException;
    }

    /** The label for a generator with this many threads. */
    public static String threads(int count) {
        return count + (count == 1 ? " generator thread" : " generator threads");
    }

    @Override
    public Result run(Duration time) throws IOException, InterruptedException {
        return generator.run(time);
    }
}
