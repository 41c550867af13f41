// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.control.common.Attempts;
import io.meridian.control.common.ControlException;
import io.meridian.control.common.LeaderTasks;
import io.meridian.control.common.RetryPolicy;
import io.meridian.time.NodeClock;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link Attempts} at each unfinished job of {@link BackupJobs}. One thread ticks; any may read the failures. */
final class JobAttempts {
    private static final Logger LOG = LoggerFactory.getLogger(JobAttempts.class);

    private final LeaderTasks tasks;
    private final RetryPolicy retries;
    private final NodeClock clock;
    private final Runnable afterAttempt;
    private final Map<String, Attempts> failed = new ConcurrentHashMap<>();
    private final Set<String> namesOfTick = new HashSet<>();

    /** @param afterAttempt runs on the job's thread, so that the next job can start without delay */
    JobAttempts(LeaderTasks tasks, RetryPolicy retries, NodeClock clock, Runnable afterAttempt) {
        this.tasks = tasks;
        this.retries = retries;
        this.clock = clock;
        this.afterAttempt = afterAttempt;
    }

    /**
     * Starts a job unless it is backing off. Call it on each tick until the job is finished. Does not block.
     *
     * @param task the name of its thread, which runs one job at a time
     * @param name identifies the job from tick to tick, and in the log
     * @param giveUp receives the error if the work cannot succeed
     */
    void startIfDue(String task, String name, BooleanSupplier isOwn, LeaderTasks.Task work, Consumer<String> giveUp) {
        namesOfTick.add(name);
        Attempts attempts = failed.get(name);
        if (attempts != null && !attempts.isDue()) {
            return;
        }
        tasks.runWhile(task, isOwn, tenure -> {
            try {
                work.run(tenure);
                failed.remove(name);
            } catch (RuntimeException | OutOfMemoryError thrown) { // An attempt's buffers are free again.
                if (tenure.isHeld()) {
                    recordFailure(name, JobException.of(thrown), giveUp);
                }
            }
            afterAttempt.run();
        });
    }

    /** Forgets the failures of the jobs that this tick has not named. */
    void endTick() {
        failed.keySet().retainAll(namesOfTick);
        namesOfTick.clear();
    }

    private void recordFailure(String name, JobException failure, Consumer<String> giveUp) {
        Attempts attempts = failed.computeIfAbsent(name, _ -> new Attempts(retries, clock));
        if (!failure.getMessage().equals(attempts.error())) {
            LOG.warn("{} has failed: {}", name, failure.getMessage(), failure.getCause());
        }
        attempts.fail(failure.getMessage());
        try {
            if (failure.isPermanent() || attempts.isExhausted()) {
                giveUp.accept(failure.getMessage());
            }
        } catch (ControlException | JobException unavailable) {
            LOG.debug("the failure of {} cannot be recorded yet: {}", name, unavailable.getMessage());
        }
    }

    /** The last error of each job that keeps failing, by the job's name. */
    Map<String, String> failingJobs() {
        return failed.entrySet().stream()
                .filter(job -> job.getValue().keepsFailing())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, job -> job.getValue().error()));
    }
}
