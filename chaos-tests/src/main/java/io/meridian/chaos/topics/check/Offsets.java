// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks that a group's offset in a partition is that of its latest commit. */
record Offsets(TopicHistory history, FinalLog log) {
    /**
     * A member whose commit took this long may have sent it twice, and the first request may arrive after later
     * commits. Kafka fences commits only across rebalances.
     */
    static final long RETRIED_NANOS = Duration.ofSeconds(1).toNanos();

    Verdict check() {
        Map<String, List<Commit>> commits = history.commits().stream()
                .collect(Collectors.groupingBy(commit -> commit.group() + "/" + commit.partition()));
        List<String> violations = new ArrayList<>();
        for (CommittedOffset fetched : history.committedOffsets()) {
            violation(fetched, commits.getOrDefault(fetched.group() + "/" + fetched.partition(), List.of()))
                    .ifPresent(violations::add);
        }
        return Verdict.of(
                violations,
                "%d fetched offsets agree with %d commits"
                        .formatted(
                                history.committedOffsets().size(),
                                history.commits().size()));
    }

    private Optional<String> violation(CommittedOffset fetched, List<Commit> commits) {
        List<Commit> sources = commits.stream()
                .filter(commit -> commit.offset() == fetched.offset() && commit.outcome() != Outcome.FAIL)
                .filter(commit -> commit.callNanos() < fetched.returnNanos())
                .toList();
        if (sources.isEmpty()) {
            return Optional.of("never committed, or aborted: " + fetched);
        }
        if (sources.stream().anyMatch(Offsets::mayApplyLate) || isDuringOutage(fetched)) {
            return Optional.empty();
        }
        long appliedNanos =
                sources.stream().mapToLong(Commit::returnNanos).max().orElseThrow();
        return commits.stream()
                .filter(later -> later.isAcknowledged() && !log.mayHaveLost(later))
                .filter(later -> later.callNanos() > appliedNanos && later.returnNanos() < fetched.callNanos())
                .findFirst()
                .map(later -> "acknowledged, but lost: " + later + " before " + fetched);
    }

    private static boolean mayApplyLate(Commit commit) {
        return !commit.isAcknowledged()
                || (commit.client().role().isMember() && commit.returnNanos() - commit.callNanos() >= RETRIED_NANOS);
    }

    /** A partitioned region does not know of the commits at the new home. */
    private boolean isDuringOutage(CommittedOffset fetched) {
        return history.failover()
                .filter(failover -> fetched.returnNanos() > failover.lostNanos())
                .filter(failover -> failover.mayServeLostHistory(fetched.client(), fetched.callNanos()))
                .isPresent();
    }
}
