// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.check;

import java.util.ArrayList;
import java.util.List;

/** The result of a check. */
public sealed interface Verdict {

    /** The guarantee held. The summary says how much was checked. */
    record Holds(String summary) implements Verdict {}

    /** The guarantee was violated. The explanation shows a small part of the history as evidence. */
    record Broken(String explanation) implements Verdict {}

    /** The check could not decide, for example because its search hit a time or memory limit. */
    record Undecided(String reason) implements Verdict {}

    /** Holds if there is no violation; otherwise it is broken, and shows the first few. */
    static Verdict of(List<String> violations, String summary) {
        if (violations.isEmpty()) {
            return new Holds(summary);
        }
        int shown = Math.min(violations.size(), 8);
        int omitted = violations.size() - shown;
        return new Broken(
                String.join("\n", violations.subList(0, shown)) + (omitted > 0 ? "\n  and " + omitted + " more" : ""));
    }

    /** Combines verdicts: broken if any is, otherwise undecided if any is. Keeps the texts of the deciding ones. */
    static Verdict all(String summary, List<? extends Verdict> verdicts) {
        List<String> broken = new ArrayList<>();
        List<String> undecided = new ArrayList<>();
        for (Verdict verdict : verdicts) {
            switch (verdict) {
                case Broken it -> broken.add(it.explanation());
                case Undecided it -> undecided.add(it.reason());
                case Holds _ -> {}
            }
        }
        if (!broken.isEmpty()) {
            return new Broken(String.join("\n\n", broken));
        }
        return undecided.isEmpty() ? new Holds(summary) : new Undecided(String.join("\n", undecided));
    }

    default boolean isBroken() {
        return this instanceof Broken;
    }
}
