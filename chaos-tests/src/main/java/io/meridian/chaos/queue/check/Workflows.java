// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks that each accepted run succeeds, and that each of its steps has one result, which never changes. */
final class Workflows {
    private Workflows() {}

    /** @param executions those of the whole run, because a restored result was produced before the restore */
    static Verdict check(Timeline timeline, List<StepResult> executions) {
        List<String> violations = new ArrayList<>();
        Map<String, QueueAudit.Run> runs = new HashMap<>();
        Set<List<String>> produced = executions.stream()
                .map(step -> List.of(step.run(), step.step(), step.value()))
                .collect(Collectors.toSet());
        for (QueueAudit.Run run : timeline.audit().runs()) {
            if (runs.put(run.id(), run) != null) {
                violations.add(run.id() + " was started twice");
            }
            checkRun(run, produced, violations);
        }
        for (Publish start : timeline.publishesOf(Kind.WORKFLOW)) {
            boolean isLogged = runs.containsKey(start.label());
            if (start.outcome() == (isLogged ? Outcome.FAIL : Outcome.OK)) {
                violations.add((isLogged ? "must not run: " : "lost: ") + start);
            }
        }
        for (StepResult step : timeline.steps()) {
            QueueAudit.Run run = runs.get(step.run());
            if (!step.isExecution()
                    && (run == null
                            || !List.of(step.value()).equals(run.results().get(step.step())))) {
                violations.add("a replay saw a result that is not the recorded one: " + step + "\n  " + run);
            }
        }
        long executed =
                timeline.steps().stream().filter(StepResult::isExecution).count();
        long distinct = timeline.steps().stream()
                .filter(StepResult::isExecution)
                .map(step -> List.of(step.run(), step.step()))
                .distinct()
                .count();
        return Verdict.of(
                violations,
                "%d runs have one result per step; %d executions were repeats"
                        .formatted(runs.size(), executed - distinct));
    }

    private static void checkRun(QueueAudit.Run run, Set<List<String>> produced, List<String> violations) {
        if (!run.state().equals("RUN_SUCCESS")) {
            violations.add("did not succeed: " + run);
            return;
        }
        for (String step : StepResult.STEPS) {
            List<String> results = run.results().getOrDefault(step, List.of());
            if (results.size() != 1) {
                violations.add("the step " + step + " has " + results.size() + " results: " + run);
            } else if (!produced.contains(List.of(run.id(), step, results.getFirst()))) {
                violations.add("no execution has produced the result of the step " + step + ": " + run);
            }
        }
    }
}
