// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The replay counters for one database in one folder. Not thread-safe. */
final class ReplayCounts {
    private static final int DUPLICATE_WARNINGS_MAX = 20;

    long writes;
    /** Replayed by earlier runs. */
    long replayedBefore;
    /** To be replayed by this run. */
    long due;
    /** Transactions with WATCH that this run skips. */
    long skipped;
    /** Writes of signed requests that this run skips. */
    long signed;

    /** Writes that this run holds back, or that are never replayed. */
    long held;

    /** How many of those each reason that the operator has not included holds back. */
    final Map<Hold, Long> holds = new EnumMap<>(Hold.class);

    /** How many commands of each name the writes with such reasons have. */
    final Map<String, Long> heldCommands = new TreeMap<>();

    /** The same for the writes that are never replayed. */
    final Map<String, Long> manualCommands = new TreeMap<>();

    /** Not lost, because a move copied them. Not included in writes. */
    long copied;

    /** Not lost either: the old group rejected them. */
    long refused;

    long replayed;
    /** Replayed writes whose reply contained an error, in this run or an earlier one. */
    long errors;

    /** Those of them that did not run, and that the next run tries again. */
    long unapplied;

    String firstError = "";
    /** How many pending commands there are of each name. */
    final Map<String, Long> commands = new TreeMap<>();

    /** The errors that say that a canceled message may be sent. Each needs the operator's action. */
    final List<String> unmatchedCancels = new ArrayList<>();

    /** Batches of Kafka records that were appended although their producers may have resent them. */
    long possibleDuplicates;

    /** The first distinct warnings about those batches. */
    final Set<String> duplicateWarnings = new LinkedHashSet<>();

    void recordPossibleDuplicate(String warning) {
        possibleDuplicates++;
        if (duplicateWarnings.size() < DUPLICATE_WARNINGS_MAX) {
            duplicateWarnings.add(warning);
        }
    }

    void recordError(String what) {
        if (errors++ == 0) {
            firstError = what;
        }
    }
}
