// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.doctor;

import io.meridian.control.doctor.Finding.Severity;
import io.meridian.time.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs a node's checks in parallel, so that one that hangs or fails hides no other findings. Thread-safe. */
final class Checks {
    static final int FINDINGS_MAX = 32;

    private final NodeClock clock;
    // Both keyed by the check's name; guarded by the monitor.
    private final Map<String, Check> checks = new TreeMap<>();
    private final Map<String, Future<List<Finding>>> runs = new TreeMap<>();

    Checks(NodeClock clock) {
        this.clock = clock;
    }

    synchronized void add(String name, Check check) {
        checks.put(name, check);
    }

    synchronized void clear() {
        checks.clear();
        runs.clear();
    }

    List<Finding> findings(Duration timeout) throws InterruptedException {
        long deadline = clock.nanos() + timeout.toNanos();
        List<Finding> all = new ArrayList<>();
        for (Map.Entry<String, Future<List<Finding>>> run : start().entrySet()) {
            try {
                List<Finding> found = run.getValue().get(deadline - clock.nanos(), TimeUnit.NANOSECONDS);
                all.addAll(found.subList(0, Math.min(found.size(), FINDINGS_MAX)));
            } catch (TimeoutException hangs) {
                all.add(unchecked(run.getKey(), "timed out"));
            } catch (ExecutionException failed) {
                all.add(unchecked(run.getKey(), "failed: " + failed.getCause()));
            }
        }
        return all;
    }

    /** Starts each check that is not running; concurrent callers share a running check's findings. */
    private synchronized Map<String, Future<List<Finding>>> start() {
        checks.forEach((name, check) -> {
            Future<List<Finding>> last = runs.get(name);
            if (last == null || last.isDone()) {
                FutureTask<List<Finding>> run = new FutureTask<>(check::findings);
                runs.put(name, run);
                Thread.ofVirtual().name("check").start(run);
            }
        });
        return new TreeMap<>(runs);
    }

    private static Finding unchecked(String name, String why) {
        return new Finding(
                Severity.WARNING,
                "unchecked",
                "the check of " + name + " " + why,
                "Run the doctor again. If this persists, the node or its disk is overloaded or "
                        + "broken: read the node's log.");
    }
}
