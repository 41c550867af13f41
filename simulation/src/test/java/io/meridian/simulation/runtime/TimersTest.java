// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Suite;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TimersTest {
    private record Pending(long due, int number, Future<?> timer) {}

    @Test
    @Tag("scaled")
    void timersRunByTimeAndThenInTheOrderOfCreationUnlessCancelled() {
        long seed = Suite.firstSeed();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        Timers timers = new Timers();
        List<Pending> pending = new ArrayList<>();
        List<Integer> ran = new ArrayList<>();
        List<Integer> expected = new ArrayList<>();

        for (int i = 0; i < 20_000; i++) {
            int number = i;
            long now = i / 10;
            long due = now + random.nextInt(100);
            pending.add(new Pending(due, number, timers.add(due, () -> ran.add(number))));
            if (random.nextInt(3) == 0) {
                assertThat(pending.remove(random.nextInt(pending.size()))
                                .timer()
                                .cancel(false))
                        .isTrue();
            }
            if (random.nextInt(20) == 0) {
                timers.runDue(now);
                pending.stream()
                        .filter(timer -> timer.due() <= now)
                        .sorted(Comparator.comparingLong(Pending::due).thenComparingInt(Pending::number))
                        .forEach(timer -> expected.add(timer.number()));
                pending.removeIf(timer -> timer.due() <= now);
            }
        }

        assertThat(ran).hasSizeGreaterThan(10_000).isEqualTo(expected);
    }
}
