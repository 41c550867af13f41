// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.check.ExactlyOnce;
import io.meridian.chaos.check.Expiry;
import io.meridian.chaos.check.Limits;
import io.meridian.chaos.check.Linearizability;
import io.meridian.chaos.check.Locks;
import io.meridian.chaos.check.Messages;
import io.meridian.chaos.check.ProgramOrder;
import io.meridian.chaos.check.Queues;
import io.meridian.chaos.check.RateLimits;
import io.meridian.chaos.check.SessionGuarantees;
import io.meridian.chaos.check.Staleness;
import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Call;
import io.meridian.chaos.history.HistoryFile;
import io.meridian.chaos.history.Operation;
import io.meridian.chaos.history.Recorder;
import io.meridian.chaos.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The checks of the Redis clients' history. */
public final class Checks {
    private Checks() {}

    /** Makes the final reads of a workload that has stopped, saves its history in the folder, and checks it. */
    static Map<String, Verdict> ofFinished(Workload workload, Recorder recorder, Path out, Consumer<String> log)
            throws IOException {
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        try {
            workload.finalReads();
        } catch (IllegalStateException e) {
            verdicts.put("final reads", new Verdict.Broken(String.valueOf(e.getMessage())));
        }
        List<Operation> history = recorder.operations();
        Path file = out.resolve("history.jsonl");
        HistoryFile.write(file, history);
        log.accept(workload.movesToLaggingNode() + " sessions moved to a node that was behind their token");
        log.accept("checking " + history.size() + " operations, saved in " + file);
        List<String> problems = workload.problems();
        verdicts.put(
                "harness",
                problems.isEmpty()
                        ? new Verdict.Holds("no client failed")
                        : new Verdict.Broken(String.join("\n", problems)));
        verdicts.putAll(of(history));
        return verdicts;
    }

    /** Checks a history. The operations of the session {@code final} are its final reads. */
    public static Map<String, Verdict> of(List<Operation> history) {
        return of(history, Expiry.Tolerance.STANDARD);
    }

    /** The same, for clocks or evictions that make keys disappear at other times. */
    public static Map<String, Verdict> of(List<Operation> history, Expiry.Tolerance tolerance) {
        // Recipes (queues, locks, rate limits, pub/sub) have their own checks.
        List<Operation> plain = history.stream()
                .filter(operation -> !(operation.call() instanceof Call.Recipe))
                .toList();
        List<Operation> finalReads = plain.stream()
                .filter(operation -> "final".equals(operation.session()))
                .toList();
        // The register model does not cover expiry, so keys with a TTL are excluded.
        List<Operation> persistent = Expiry.withoutExpiringKeys(plain);
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        verdicts.put("linearizability", Linearizability.check(persistent, Limits.DEFAULT));
        verdicts.put("session guarantees", SessionGuarantees.check(persistent));
        verdicts.put("region", Staleness.checkRegion(persistent));
        verdicts.put("bounded staleness", Staleness.checkBounded(persistent));
        verdicts.put("program order", ProgramOrder.check(plain));
        verdicts.put("endings", Expiry.check(plain, tolerance));
        verdicts.put("exactly once", ExactlyOnce.check(plain, finalReads));
        verdicts.put("queues", Queues.check(history));
        verdicts.put("locks", Locks.check(history));
        verdicts.put("rate limits", RateLimits.check(history));
        verdicts.put("messages", Messages.check(history));
        return verdicts;
    }
}
