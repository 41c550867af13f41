// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.token;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A session's minimum index for each group that it has used. It must never see an older state. */
public record SessionToken(List<Seen> seen) {
    /**
     * One group's entry in a token.
     *
     * @param incarnation the incarnation of the group's history; an index of another incarnation is ignored
     * @param index above 0
     * @param epoch the group's latest failover that the session knows of; 0 if none. The index may be older
     */
    public record Seen(String group, long incarnation, long index, long epoch) {
        public Seen(String group, long incarnation, long index) {
            this(group, incarnation, index, 0);
        }

        private Seen with(Seen other) {
            return incarnation == other.incarnation
                    ? new Seen(group, incarnation, Math.max(index, other.index), Math.max(epoch, other.epoch))
                    : other;
        }
    }

    public SessionToken {
        seen = List.copyOf(seen);
    }

    /** The same token, with at least an entry's epoch for its group. The entry is appended if the group has none. */
    public SessionToken withEpochOf(Seen entry) {
        return with(new SessionToken(List.of(seen.stream()
                .filter(own -> own.group().equals(entry.group()))
                .findFirst()
                .map(own -> new Seen(own.group(), own.incarnation(), own.index(), entry.epoch()))
                .orElse(entry))));
    }

    /** A token that covers both. If a group's incarnations differ, that of the argument wins. */
    public SessionToken with(SessionToken other) {
        Map<String, Seen> both = new LinkedHashMap<>();
        seen.forEach(one -> both.put(one.group(), one));
        other.seen.forEach(one -> both.merge(one.group(), one, Seen::with));
        return new SessionToken(List.copyOf(both.values()));
    }
}
