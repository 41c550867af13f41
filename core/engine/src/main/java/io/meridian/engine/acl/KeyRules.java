// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.acl;

import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The keys that a user may access.
 *
 * @param isAll whether all keys are allowed, in which case there are no patterns
 */
public record KeyRules(boolean isAll, List<Pattern> patterns) {
    public static final KeyRules NONE = new KeyRules(false, List.of());
    public static final KeyRules ALL = new KeyRules(true, List.of());

    /**
     * A key pattern with read permission, write permission or both.
     *
     * @param glob a glob pattern
     */
    public record Pattern(Bytes glob, boolean isRead, boolean isWritten) {
        String text() {
            return (isRead && isWritten ? "~" : isRead ? "%R~" : "%W~") + glob;
        }
    }

    public KeyRules {
        patterns = List.copyOf(patterns);
    }

    /** Adds a pattern; its permissions are merged with those of an identical earlier pattern. */
    KeyRules with(Pattern more) {
        if (isAll) {
            throw new BadRuleException("Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and"
                    + " does not have any effect. Try 'resetkeys' to start with an empty list of patterns");
        }
        List<Pattern> all = new ArrayList<>(patterns);
        for (int i = 0; i < all.size(); i++) {
            Pattern old = all.get(i);
            if (old.glob().equals(more.glob())) {
                all.set(i, new Pattern(old.glob(), old.isRead() || more.isRead(), old.isWritten() || more.isWritten()));
                return new KeyRules(false, all);
            }
        }
        all.add(more);
        return new KeyRules(false, all);
    }

    /** These rules as ACL GETUSER shows them: {@code "~a* %R~b*"}; empty for none. */
    public String text() {
        return isAll ? "~*" : patterns.stream().map(Pattern::text).collect(Collectors.joining(" "));
    }
}
