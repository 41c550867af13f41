// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import static io.meridian.chaos.topics.check.SampleRun.FAR;

import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.topics.check.Client.Role;
import org.junit.jupiter.api.Test;

class TopicChecksTest {
    private final SampleRun run = new SampleRun();

    @Test
    void aValidHistoryPassesAllChecks() {
        run.assertValid();
    }

    @Test
    void aRunWithTooFewCommitsFails() {
        run.commits.replaceAll(commit -> new Commit(
                commit.client(), commit.group(), 0, commit.offset(), Outcome.UNKNOWN, commit.callNanos(), run.now()));

        run.assertBroken("coverage", "only 0 classic-member commits");
    }

    @Test
    void aRunWithTooFewAbortedRecordsFails() {
        run.sends.removeLast();

        run.assertBroken("coverage", "only 4 aborted records");
    }

    @Test
    void aRunInWhichARegionReadsNothingFails() {
        run.reads.removeIf(read -> read.client().equals(new Client(Role.ASSIGNED, FAR)));

        run.assertBroken("coverage", "only 0 reads in far");
    }

    @Test
    void aRunWithoutRecordsFails() {
        run.sends.clear();
        run.reads.clear();
        run.keys.clear();

        run.assertBroken("coverage", "only 0 records of idempotent.home");
    }
}
