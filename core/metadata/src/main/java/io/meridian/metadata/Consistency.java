// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata;

import io.meridian.engine.Casing;
import java.util.regex.Pattern;

/**
 * A read's consistency: a level, and for {@link Level#BOUNDED} the maximum staleness.
 *
 * <p>Written as {@code eventual}, {@code session}, {@code region}, {@code bounded=<ms>} or {@code linearizable}.
 * {@link #parse} reads what {@link #text} writes.
 *
 * @param stalenessMillis the bound, at least 1; 0 for all other levels
 */
public record Consistency(Level level, long stalenessMillis) {
    /** The valid levels, for error messages. */
    public static final String EXPECTED = "one of eventual, session, region, bounded=<ms from 1>, linearizable";

    public static final Consistency EVENTUAL = new Consistency(Level.EVENTUAL, 0);
    public static final Consistency SESSION = new Consistency(Level.SESSION, 0);
    public static final Consistency REGION = new Consistency(Level.REGION, 0);
    public static final Consistency LINEARIZABLE = new Consistency(Level.LINEARIZABLE, 0);

    private static final Pattern BOUND = Pattern.compile("bounded=[1-9][0-9]{0,14}");

    /** The levels. All but the first include {@link #SESSION}, and the last includes all others. */
    public enum Level {
        /** Any past state, without waiting. */
        EVENTUAL,
        /** Read-your-writes and monotonic reads. */
        SESSION,
        /** Every write that a node of the reader's region has acknowledged. */
        REGION,
        /** A state no older than the bound. */
        BOUNDED,
        /** The newest state. */
        LINEARIZABLE
    }

    public Consistency {
        if (level == Level.BOUNDED ? stalenessMillis < 1 : stalenessMillis != 0) {
            throw new IllegalArgumentException(
                    stalenessMillis + " ms is not a valid staleness bound for level " + level);
        }
    }

    public static Consistency bounded(long stalenessMillis) {
        return new Consistency(Level.BOUNDED, stalenessMillis);
    }

    /** Parses a level, ignoring case. Throws IllegalArgumentException for an unknown one. */
    public static Consistency parse(String text) {
        String lower = Casing.lower(text);
        return switch (lower) {
            case "eventual" -> EVENTUAL;
            case "session" -> SESSION;
            case "region" -> REGION;
            case "linearizable" -> LINEARIZABLE;
            default -> {
                if (!BOUND.matcher(lower).matches()) {
                    throw new IllegalArgumentException("'" + text + "' is not " + EXPECTED);
                }
                yield bounded(Long.parseLong(lower.substring(lower.indexOf('=') + 1)));
            }
        };
    }

    public boolean isEventual() {
        return level == Level.EVENTUAL;
    }

    public boolean isBounded() {
        return level == Level.BOUNDED;
    }

    public boolean isLinearizable() {
        return level == Level.LINEARIZABLE;
    }

    public boolean isRegion() {
        return level == Level.REGION;
    }

    /** Whether a replica may answer only after it has fetched a read index, and has applied that. */
    public boolean needsReadIndex() {
        return isRegion() || isLinearizable();
    }

    /** Whether the level limits staleness, in addition to the session guarantees. */
    public boolean limitsStaleness() {
        return isBounded() || isLinearizable();
    }

    /**
     * Whether a replica with this staleness may answer.
     *
     * @param millis an upper bound on the staleness; {@link Long#MAX_VALUE} if unknown
     */
    public boolean allows(long millis) {
        return !isBounded() || millis <= stalenessMillis;
    }

    public String text() {
        return switch (level) {
            case EVENTUAL -> "eventual";
            case SESSION -> "session";
            case REGION -> "region";
            case BOUNDED -> "bounded=" + stalenessMillis;
            case LINEARIZABLE -> "linearizable";
        };
    }
}
