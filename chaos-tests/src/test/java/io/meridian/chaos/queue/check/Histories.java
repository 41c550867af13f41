// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Builds small histories. Times are in milliseconds, and a message's id is its label unless a test says otherwise. */
final class Histories {
    final List<Publish> publishes = new ArrayList<>();
    final List<Arrival> arrivals = new ArrayList<>();
    final List<StepResult> steps = new ArrayList<>();
    final List<Incident> incidents = new ArrayList<>();
    final List<String> deadLetters = new ArrayList<>();
    final Set<String> committed = new HashSet<>();
    final Set<String> tickMessageIds = new HashSet<>();
    final List<QueueAudit.Run> runs = new ArrayList<>();

    Histories accepted(String label, long millis) {
        return published(label, millis, Outcome.OK);
    }

    Histories published(String label, long millis, Outcome outcome) {
        publishes.add(new Publish(label, millis, millis + 5, 0, outcome, outcome == Outcome.OK ? label : "", ""));
        return this;
    }

    /** Adds a delivery that takes 100 ms. */
    Histories delivered(String label, long millis) {
        return answered(label, millis, 0, 200);
    }

    Histories answered(String label, long millis, int retried, int status) {
        return arrived(new Arrival(label, label, retried, 0, millis, millis + 100, status, ""));
    }

    Histories arrived(Arrival arrival) {
        arrivals.add(arrival);
        arrivals.sort(Comparator.comparingLong(Arrival::startMillis));
        return this;
    }

    Histories incident(Incident.Type type, long startMillis, long endMillis) {
        incidents.add(new Incident(type, "", startMillis, endMillis));
        return this;
    }

    Timeline timeline() {
        return new Timeline(publishes, arrivals, steps, incidents, Set.of(), audit(Long.MAX_VALUE));
    }

    /** Has a backup from 20 to 21 s, an audit at 30 s, a restore that ends at 40 s, and a resume at 50 s. */
    QueueHistory withRestore(boolean wasPaused) {
        Restore restore = new Restore(20_000, 21_000, 40_000, 50_000, wasPaused);
        return new QueueHistory(publishes, arrivals, steps, incidents, audit(30_000), restore, audit(60_000));
    }

    private QueueAudit audit(long millis) {
        return new QueueAudit(millis, deadLetters, committed, tickMessageIds, runs);
    }

    /** The explanation of a broken verdict; empty for any other. */
    static String violationOf(Verdict verdict) {
        return verdict instanceof Verdict.Broken(String explanation) ? explanation : "";
    }
}
