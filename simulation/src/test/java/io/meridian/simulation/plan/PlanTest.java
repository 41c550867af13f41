// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Threshold;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PlanTest {
    @Test
    void aSavedPlanIsReadBackUnchanged() {
        for (long seed = -20; seed < 200; seed++) {
            Plan plan = RandomPlans.of(seed);

            assertThat(Plan.parse(plan.text())).isEqualTo(plan).isEqualTo(RandomPlans.of(seed));
        }
    }

    @Test
    void aPlanWithoutATuningHasTheStandardOne() {
        String text = RandomPlans.of(1).text().replaceFirst("\"tuning\": \\d+,", "");

        assertThat(Plan.parse(text).tuning()).isEqualTo(Tuning.STANDARD);
    }

    @Test
    void anInvalidPlanIsRefusedWithTheReason() {
        String text = RandomPlans.of(1).text();

        assertThatThrownBy(() -> Plan.parse(text.replaceFirst("\"action\":\"\\w+\"", "\"action\":\"FLOOD\"")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("line 9, steps #1, action", "FLOOD", "FAILOVER");
        assertThatThrownBy(() -> Plan.parse(text.replaceFirst("\"database\":\\d", "\"database\":3")))
                .hasMessageContaining("must be 0, 1 or 2");
        assertThatThrownBy(() -> Plan.parse(text.replaceFirst("\"nodes\":\\[[^]]*]", "\"nodes\":[]")))
                .hasMessageContaining("one to three regions");
        assertThatThrownBy(() -> Plan.parse("{}")).hasMessageContaining("'seed' is missing");
    }

    @Test
    void consecutiveSeedsDrawEveryPairAndTrigger() {
        List<Plan> plans = LongStream.range(4711, 4711 + 5L * Pair.ALL.size())
                .mapToObj(RandomPlans::of)
                .toList();

        assertThat(Pair.ALL)
                .allMatch(pair -> plans.stream().anyMatch(plan -> plan.has(pair.first()) && plan.has(pair.second())));
        assertThat(plans.stream().flatMap(plan -> plan.steps().stream()).map(Step::trigger))
                .contains(Trigger.values());
        assertThat(plans.stream().flatMap(plan -> plan.clients().stream())).contains(Clients.values());
    }

    @Test
    void aTuningDrawsEachThresholdWithinItsRangeAndMostlySmall() {
        Threshold threshold = new Threshold("batch bytes", 16 << 20, 4 << 10);

        List<Integer> values = LongStream.rangeClosed(1, 900)
                .mapToObj(seed -> new Tuning(seed).valueOf(threshold))
                .toList();

        assertThat(Tuning.STANDARD.valueOf(threshold)).isEqualTo(threshold.standard());
        assertThat(values).allMatch(value -> value >= threshold.smallest() && value <= threshold.standard());
        assertThat(values).filteredOn(value -> value == threshold.standard()).hasSizeBetween(250, 350);
        assertThat(values).filteredOn(value -> value < 4 * threshold.smallest()).hasSizeGreaterThan(330);
    }

    @Test
    void reductionsEndAtTheEmptyPlanOnTwoNodes() {
        Plan plan = RandomPlans.of(1);
        while (!plan.reductions().isEmpty()) {
            plan = plan.reductions().getFirst();
        }

        assertThat(plan.steps()).isEmpty();
        assertThat(plan.clients()).isEmpty();
        assertThat(plan.tuning()).isEqualTo(Tuning.STANDARD);
        assertThat(plan.shape().nodes()).containsExactly(1, 1);
    }
}
