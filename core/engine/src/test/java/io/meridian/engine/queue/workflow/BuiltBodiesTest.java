// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.Sync;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Target;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The lists of runs are built for each delivery, and so count against a dispatcher's limit on bytes. */
class BuiltBodiesTest {
    private final TestRuns runs = new TestRuns();

    @Test
    void listThatDoesNotFitKeepsItsTurnAndDelaysNoOtherLane() {
        runs.trigger("large", TestRuns.options("x".repeat(100_000)));
        runs.queue.publish(MessageSpec.of(Target.of("https://other.example.com"), Bytes.of("small")));

        Sync.Result first = claimBytes(1, 0);
        assertThat(first.claims()).hasSize(1);
        assertThat(first.neededBytes()).isPositive();
        assertThat(claimBytes(2, first.neededBytes() - 1).claims()).isEmpty();

        Sync.Result rest = claimBytes(3, first.neededBytes());
        assertThat(rest.claims()).hasSize(1);
        assertThat(rest.neededBytes()).isZero();
    }

    private Sync.Result claimBytes(long sequence, long bytesMax) {
        return runs.queue.run(new Sync(1, sequence, List.of(), Optional.empty(), 10, true, bytesMax, 0));
    }
}
