// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Program;
import io.meridian.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link Growth}. A fault can be copied into the stretches of its target's corpus. */
@Tag("scaled")
final class GrowthTest {
    @Test
    void doublingAnInputAtMostDoublesItsWorkOrReachesALimit(@TempDir Path scratch) throws IOException {
        long seed = Suite.firstSeed();
        System.out.println("seed " + seed);
        List<String> arguments = new ArrayList<>(List.of(
                StepAgent.optionWithJarIn(scratch),
                Growth.class.getName(),
                Long.toString(seed),
                Integer.toString(Suite.scaled(1, 80))));
        arguments.addAll(Target.chosenOf(Target.COMMANDS));

        Program.Result result = CappedJvm.run(scratch, Duration.ofMinutes(10), arguments);

        System.out.println(result.output());
        assertThat(result.output().lines().filter(line -> line.startsWith(Growth.FAULT)))
                .isEmpty();
        assertThat(result.status()).as(result.output()).isZero();
    }
}
