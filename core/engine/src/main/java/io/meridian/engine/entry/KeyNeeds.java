// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.ByteReader;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Family;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.KeyFlag;
import io.meridian.engine.command.Spec;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Predicts which commands need their database's keys in memory, so that it can be woken ahead of them.
 *
 * <p>A wrong prediction only costs time: an entry wakes any database whose keys it touches.
 */
public final class KeyNeeds {
    private KeyNeeds() {}

    public static boolean needsKeys(Spec spec) {
        return spec.has(Flag.RUNS_COMMANDS)
                || spec.has(Flag.USES_HIDDEN_KEYS)
                || (spec.requestPolicy().coversAllKeys() && spec.family() != Family.SCRIPTING)
                || spec.keys().stream().anyMatch(keys -> !keys.flags().contains(KeyFlag.NOT_KEY));
    }

    /** Whether a command reports the number of keys, which needs them in memory only if some have expired. */
    public static boolean countsKeys(Spec spec) {
        return spec.keys().isEmpty()
                && (spec.name().equalsIgnoreCase("DBSIZE") || spec.name().equalsIgnoreCase("INFO"));
    }

    public static boolean needsKeys(ItemReader.Content item, CommandTable commands) {
        return switch (item) {
            case ItemReader.Line line ->
                needsKeys(commands.requireAgain(line.args()).spec());
            case Transaction transaction ->
                !transaction.watches().isEmpty()
                        || transaction.commands().stream()
                                .anyMatch(step -> step instanceof Transaction.Queued queued
                                        && needsKeys(commands.requireAgain(queued.args())
                                                .spec()));
        };
    }

    /** The sleeping databases whose keys a batch needs. It decodes the batch only if it names a sleeping database. */
    public static Set<Integer> sleepersOf(CommandBatch batch, IntPredicate isAsleep, CommandTable commands) {
        boolean namesSleeper = false;
        for (CommandBatch.Item item : batch.items()) {
            namesSleeper |= isAsleep.test(item.database());
        }
        if (!namesSleeper) {
            return Collections.emptySet();
        }
        Set<Integer> needed = new LinkedHashSet<>();
        ByteReader in = new ByteReader(batch.bytes().toBytes());
        ItemReader reader = new ItemReader();
        for (CommandBatch.Item item : batch.items()) {
            ItemReader.Content write = item.query() == null ? reader.next(in) : null;
            if (isAsleep.test(item.database()) && (write == null || needsKeys(write, commands))) {
                needed.add(item.database());
            }
        }
        return Collections.unmodifiableSet(needed);
    }
}
