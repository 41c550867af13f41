// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.history.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WorkflowsTest {
    private static final String RUN = "workflow-1";

    private final Histories history = new Histories().accepted(RUN, 0);
    private final Map<String, List<String>> results = new HashMap<>();

    WorkflowsTest() {
        history.runs.add(new QueueAudit.Run(RUN, "RUN_SUCCESS", results));
        for (String step : StepResult.STEPS) {
            results.put(step, List.of("x"));
            history.steps.add(new StepResult(RUN, step, "x", true, 0));
            history.steps.add(new StepResult(RUN, step, "y", true, 0));
            history.steps.add(new StepResult(RUN, step, "x", false, 0));
        }
    }

    private String violation() {
        List<StepResult> executions =
                history.steps.stream().filter(StepResult::isExecution).toList();
        return Histories.violationOf(Workflows.check(history.timeline(), executions));
    }

    @Test
    void aStepMayRunTwiceButReplaysSeeOneResult() {
        assertThat(violation()).isEmpty();

        history.steps.add(new StepResult(RUN, "left", "y", false, 0));
        assertThat(violation()).contains("a replay saw a result that is not the recorded one");
    }

    @Test
    void eachStepHasOneResultThatAnExecutionHasProduced() {
        results.put("first", List.of("x", "y"));
        results.put("left", List.of("z"));
        results.remove("last");

        assertThat(violation()).contains("first has 2 results", "no execution has produced", "last has 0 results");
    }

    @Test
    void acceptedRunsSucceedOnceAndRefusedOnesDoNotExist() {
        history.accepted("workflow-2", 0).published("workflow-3", 0, Outcome.FAIL);
        history.runs.add(new QueueAudit.Run("workflow-3", "RUN_STARTED", Map.of()));
        history.runs.add(history.runs.getFirst());

        assertThat(violation()).contains("lost: ", "must not run", "did not succeed", "started twice");
    }
}
