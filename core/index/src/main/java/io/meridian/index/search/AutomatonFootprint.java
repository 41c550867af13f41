// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.search;

import org.apache.lucene.util.UnicodeUtil;
import org.apache.lucene.util.automaton.Automaton;
import org.apache.lucene.util.automaton.Transition;

/**
 * Estimates the heap that Lucene needs to compile an automaton: a table with a row for each state and a column for each
 * class of bytes. Characters beyond ASCII add states, so the table can be a thousand times as large as the automaton.
 */
public final class AutomatonFootprint {
    /** A state in the automata from which the table is built. */
    private static final int STATE_BYTES = 256;

    /** The most states that a range of characters adds in UTF-8. */
    private static final int RANGE_STATES = 12;

    /** The work limit allows about two to the power of this many states. */
    private static final int DETERMINIZED_STATES_LOG = 13;

    private static final int TRANSITION_BYTES = 12;
    private static final int BYTE_CLASSES_MAX = 256;
    private static final int ASCII_END = 0x80;

    private AutomatonFootprint() {}

    /** For matching the UTF-8 of terms. */
    public static long ofBytes(Automaton automaton) {
        long states = automaton.getNumStates();
        Transition step = new Transition();
        for (int state = 0; state < automaton.getNumStates(); state++) {
            for (int left = automaton.initTransition(state, step); left > 0; left--) {
                automaton.getNextTransition(step);
                if (step.max >= ASCII_END) {
                    states += step.min == step.max ? UnicodeUtil.MAX_UTF8_BYTES_PER_CHAR : RANGE_STATES;
                }
            }
        }
        long classes = RANGE_STATES;
        for (int start : automaton.getStartPoints()) {
            classes += start < ASCII_END ? 1 : UnicodeUtil.MAX_UTF8_BYTES_PER_CHAR;
        }
        return tableBytes(states, Math.min(classes, BYTE_CLASSES_MAX));
    }

    /** For making an automaton deterministic within Lucene's default work limit. */
    public static long ofDeterminizing(Automaton automaton) {
        long states = 1L << Math.min(automaton.getNumStates(), DETERMINIZED_STATES_LOG);
        return automaton.isDeterministic() ? 0 : states * automaton.getStartPoints().length * TRANSITION_BYTES;
    }

    /** For matching strings. */
    public static long ofCharacters(Automaton automaton) {
        return tableBytes(automaton.getNumStates(), automaton.getStartPoints().length);
    }

    private static long tableBytes(long states, long classes) {
        return states * (STATE_BYTES + classes * Integer.BYTES);
    }
}
