// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The outcome of comparing the replicas of one group.
 *
 * @param replicas one for each node with a replica, voters first
 */
public record Verification(String group, List<Finding> replicas) {
    public Verification {
        replicas = List.copyOf(replicas);
    }

    /** The result for a replica or a whole group, from best to worst. */
    public enum Verdict {
        EQUAL,
        /** It returned no digest, a digest at a different index than most replicas, or the only digest. */
        NOT_COMPARED,
        /** Its digest is not shared by a majority of the replicas at its index. */
        DIFFERS
    }

    /**
     * A replica's answer.
     *
     * @param index the last entry covered by the digest; 0 if there is a problem
     * @param digest empty if there is a problem
     * @param problem why there is no digest; otherwise empty
     * @param note what the check of its segments has found or left out; may be empty
     */
    public record Report(String node, long index, String digest, String problem, String note) {
        public Report(String node, long index, String digest, String problem) {
            this(node, index, digest, problem, "");
        }

        static Report failed(String node, String problem) {
            return new Report(node, 0, "", problem);
        }
    }

    /** A replica's answer and its verdict. */
    public record Finding(Report report, Verdict verdict) {}

    /** Compares the replicas that reported the most common index. */
    static Verification of(String group, List<Report> all) {
        List<Report> digests =
                all.stream().filter(report -> report.problem().isEmpty()).toList();
        long index = maxFrequent(digests.stream().map(Report::index))
                .map(Map.Entry::getKey)
                .orElse(0L);
        List<Report> atIndex =
                digests.stream().filter(report -> report.index() == index).toList();
        // A single digest equals itself, which proves nothing if there are other replicas.
        List<Report> compared = atIndex.size() < Math.min(2, all.size()) ? List.of() : atIndex;
        Optional<String> majorityDigest = maxFrequent(compared.stream().map(Report::digest))
                .filter(max -> 2 * max.getValue() > compared.size())
                .map(Map.Entry::getKey);
        return new Verification(
                group,
                all.stream()
                        .map(report -> new Finding(report, verdictOf(report, compared, majorityDigest)))
                        .toList());
    }

    private static Verdict verdictOf(Report report, List<Report> compared, Optional<String> majorityDigest) {
        if (!compared.contains(report)) {
            return Verdict.NOT_COMPARED;
        }
        return majorityDigest.equals(Optional.of(report.digest())) ? Verdict.EQUAL : Verdict.DIFFERS;
    }

    private static <T> Optional<Map.Entry<T, Long>> maxFrequent(Stream<T> values) {
        return values.collect(groupingBy(Function.<T>identity(), counting())).entrySet().stream()
                .max(Map.Entry.comparingByValue());
    }

    /** The worst of the replicas' verdicts. */
    public Verdict verdict() {
        return replicas.stream().map(Finding::verdict).max(Verdict::compareTo).orElse(Verdict.NOT_COMPARED);
    }

    /** The nodes whose replicas have this verdict. */
    public List<String> nodes(Verdict verdict) {
        return replicas.stream()
                .filter(finding -> finding.verdict() == verdict)
                .map(finding -> finding.report().node())
                .toList();
    }
}
