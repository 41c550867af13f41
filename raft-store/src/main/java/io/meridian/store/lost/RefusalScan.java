// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Casing;
import io.meridian.engine.apply.WriteOutcomes.Outcome;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.script.ScriptCommands;
import io.meridian.engine.family.topic.LostTopicOperations;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Finds the {@link Refusals} of a folder. Pass it all writes in order. Not thread-safe.
 *
 * <p>If an outcome is unknown, only one pattern counts as refused: an EVALSHA of a script that no earlier write has
 * cached, which the same origin repeats with the same arguments as soon as the script's text is sent. If any other
 * EVALSHA of that script is not repeated, the script was already cached, and none counts as refused.
 */
final class RefusalScan {
    /** Bounds each table of scripts and calls. */
    private static final int REMEMBERED_MAX = 10_000;

    /** A repetition must follow within this many commands. */
    private static final int REPETITION_DISTANCE_MAX = 1_000;

    private record Script(int database, String digest) {}

    private record Call(Script script, long origin, int number, long argumentsHash) {}

    private final BitSet refused = new BitSet();
    private final BitSet loads = new BitSet();
    private final Set<Script> cached = new HashSet<>();
    // Maps to the command's number; a refused EVAL may still have cached its script.
    private final SequencedMap<Script, Integer> refusedTexts = new LinkedHashMap<>();
    private final SequencedMap<Call, Deque<Integer>> uncachedCalls = new LinkedHashMap<>();
    // For scripts that were called before any write cached them: how often, and which of those calls were repeated.
    private final Map<Script, Integer> uncachedCounts = new HashMap<>();
    private final Map<Script, List<Integer>> repeated = new HashMap<>();
    private int next;
    private long unknown;

    void add(LostWrite write, Optional<Outcome> outcome) {
        unknown += outcome.isEmpty() ? 1 : 0;
        List<Transaction.Step> steps = write.content().commands();
        for (int step = 0; step < steps.size(); step++) {
            if (steps.get(step) instanceof Transaction.Queued command) {
                if (outcome.isPresent() && isRefused(write, step, command, outcome.get())) {
                    refused.set(next);
                }
                recordScript(write, command, outcome.isEmpty());
                next = Math.incrementExact(next);
            }
        }
    }

    private static boolean isRefused(LostWrite write, int step, Transaction.Queued command, Outcome outcome) {
        return (write.isTransaction() ? outcome.isRefused(step) : outcome.isRefused())
                || LostTopicOperations.isRefusedBatch(command.args(), outcome.reply());
    }

    Refusals finish(String whyUnknown) {
        repeated.forEach((script, calls) -> {
            if (calls.size() == uncachedCounts.getOrDefault(script, 0)) {
                calls.forEach(refused::set);
            }
        });
        return new Refusals(refused, loads, List.of(), Commits.none(), unknown, unknown == 0 ? "" : whyUnknown);
    }

    private void recordScript(LostWrite write, Transaction.Queued command, boolean isUnknown) {
        Args line = command.args();
        if (line.count() < 3) {
            return;
        }
        if (line.isWord(0, "EVALSHA")) {
            Script script = new Script(write.database(), Casing.lower(line.textAt(1)));
            Integer text = refused.get(next) ? null : refusedTexts.remove(script);
            if (text != null) {
                loads.set(text);
            }
            if (cached.contains(script)) {
                recordRepetition(callOf(script, write, command));
            } else if (isUnknown && cached.size() < REMEMBERED_MAX && uncachedCounts.size() < REMEMBERED_MAX) {
                uncachedCounts.merge(script, 1, Integer::sum);
                recordUncached(callOf(script, write, command));
            }
        } else if (line.isWord(0, "EVAL")) {
            Script script = scriptOf(write, line.bytesAt(1));
            recordRepetition(callOf(script, write, command));
            if (!refused.get(next)) {
                recordCached(script);
            } else if (!cached.contains(script)) {
                remember(refusedTexts, script);
            }
        } else if (line.isWord(0, "SCRIPT") && line.isWord(1, "LOAD") && !refused.get(next)) {
            recordCached(scriptOf(write, line.bytesAt(2)));
        }
    }

    private void recordCached(Script script) {
        refusedTexts.remove(script);
        if (cached.size() < REMEMBERED_MAX) {
            cached.add(script);
        }
    }

    /** Several clients of one origin may make the same call before any of them repeats it. */
    private void recordUncached(Call call) {
        Deque<Integer> open = uncachedCalls.computeIfAbsent(call, _ -> new ArrayDeque<>(1));
        if (open.size() < REPETITION_DISTANCE_MAX) {
            open.addLast(next);
        }
        if (uncachedCalls.size() > REMEMBERED_MAX) {
            uncachedCalls.pollFirstEntry();
        }
    }

    private void recordRepetition(Call call) {
        Deque<Integer> open = uncachedCalls.get(call);
        Integer earlier = open == null ? null : open.pollFirst();
        if (earlier != null && next - earlier <= REPETITION_DISTANCE_MAX) {
            repeated.computeIfAbsent(call.script(), _ -> new ArrayList<>()).add(earlier);
        }
    }

    private <K> void remember(SequencedMap<K, Integer> table, K key) {
        table.putLast(key, next);
        if (table.size() > REMEMBERED_MAX) {
            table.pollFirstEntry();
        }
    }

    private static Script scriptOf(LostWrite write, Bytes text) {
        return new Script(write.database(), ScriptCommands.digestOf(text).toString());
    }

    private static Call callOf(Script script, LostWrite write, Transaction.Queued command) {
        return new Call(
                script,
                write.id().origin(),
                command.number(),
                RespOnlyFolder.hash(command.args().bytesFrom(2)));
    }
}
