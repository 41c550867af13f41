// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.acl;

import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The pub/sub channels that a user may use.
 *
 * @param isAll whether all channels are allowed, in which case there are no patterns
 * @param patterns glob patterns
 */
public record ChannelRules(boolean isAll, List<Bytes> patterns) {
    public static final ChannelRules NONE = new ChannelRules(false, List.of());
    public static final ChannelRules ALL = new ChannelRules(true, List.of());

    public ChannelRules {
        patterns = List.copyOf(patterns);
    }

    ChannelRules with(Bytes more) {
        if (isAll) {
            throw new BadRuleException("Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid"
                    + " and does not have any effect. Try 'resetchannels' to start with an empty list of channels");
        }
        if (patterns.contains(more)) {
            return this;
        }
        List<Bytes> all = new ArrayList<>(patterns);
        all.add(more);
        return new ChannelRules(false, all);
    }

    /** These rules as ACL GETUSER shows them: {@code "&news:* &chat"}; empty for none. */
    public String text() {
        return isAll ? "&*" : patterns.stream().map(pattern -> "&" + pattern).collect(Collectors.joining(" "));
    }
}
