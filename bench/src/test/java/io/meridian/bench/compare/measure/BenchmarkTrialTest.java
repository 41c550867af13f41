// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.bench.client.Target;
import io.meridian.bench.compare.plan.PlanTest;
import io.meridian.bench.compare.plan.Row;
import io.meridian.bench.compare.workload.Load;
import io.meridian.bench.compare.workload.Request;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class BenchmarkTrialTest {
    @Test
    void aTlsRunHasEnoughRequestsToOutweighTheHandshakes() {
        Request get = Load.GET.request().orElseThrow();
        BenchmarkTrial trial = new BenchmarkTrial(Target.open(1), get, PlanTest.plan(List.of(Row.GET_TLS)), 1, true);

        // No warm-up has run, so there is no rate estimate.
        assertThat(trial.requests(Duration.ofSeconds(1))).isEqualTo(20_000);
    }

    @Test
    void thereIsOneCandidateForEachThreadCount() {
        Request get = Load.GET.request().orElseThrow();

        assertThat(BenchmarkTrial.candidates(Target.open(1), get, PlanTest.plan(List.of(Row.GET)), false))
                .extracting(Trial::setting)
                .containsExactly("1 generator thread", "2 generator threads");
    }
}
