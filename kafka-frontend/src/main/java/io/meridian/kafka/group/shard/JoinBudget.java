// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.time.NodeClock;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Bounds the JoinGroup requests that a shard keeps. It holds the last one of each classic member, of which the rows
 * have only a part, and only after the rebalance.
 */
final class JoinBudget {
    /**
     * Limit (groups): JoinGroup requests, the last of each classic member | {BYTES_MAX} |
     * {@code GROUP_MAX_SIZE_REACHED}
     */
    static final long BYTES_MAX = 16 << 20;

    /** What a member counts as, besides its request. */
    private static final int MEMBER_BYTES = 512;

    private static final int RECOUNT_MEMBERS_MIN = 64;
    private static final long RECOUNT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);

    private final NodeClock clock;
    private final Function<String, Set<String>> membersOf;
    private final Map<Member, Integer> members = new HashMap<>();
    private long bytes;
    private int membersAtRecount;
    private long recountNanos;

    private record Member(String group, String id) {}

    /** @param membersOf returns the ids of a group's members, because the shard does not report that one has left */
    JoinBudget(Function<String, Set<String>> membersOf, NodeClock clock) {
        this.clock = clock;
        this.recountNanos = clock.nanos() - RECOUNT_NANOS_MIN;
        this.membersOf = membersOf;
    }

    /** Counts a request, or throws if there is no room for it. */
    void add(JoinGroupRequestData join, int requestBytes, CompletableFuture<JoinGroupResponseData> response) {
        int size = MEMBER_BYTES + requestBytes;
        Member member = new Member(join.groupId(), join.memberId());
        if (bytes + size > BYTES_MAX || members.size() > 2 * membersAtRecount + RECOUNT_MEMBERS_MIN) {
            recount();
        }
        if (bytes + size - members.getOrDefault(member, 0) > BYTES_MAX) {
            throw Errors.GROUP_MAX_SIZE_REACHED.exception();
        }
        if (!member.id.isEmpty()) {
            count(member, size);
            return;
        }
        bytes += size;
        var _ = response.thenAccept(joined -> {
            bytes -= size;
            if (joined.errorCode() == Errors.NONE.code()) {
                count(new Member(member.group, joined.memberId()), size);
            }
        });
    }

    /** The size of the kept requests. Members that have left count for up to a second. */
    long bytes() {
        recount();
        return bytes;
    }

    /** Keeps the larger size, since the shard may refuse the request and keep the earlier one. */
    private void count(Member member, int size) {
        int old = members.getOrDefault(member, 0);
        if (size > old) {
            members.put(member, size);
            bytes += size - old;
        }
    }

    private void recount() {
        if (clock.nanos() - recountNanos < RECOUNT_NANOS_MIN) {
            return;
        }
        Map<String, Set<String>> current = new HashMap<>();
        for (var each = members.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<Member, Integer> counted = each.next();
            if (!current.computeIfAbsent(counted.getKey().group, membersOf).contains(counted.getKey().id)) {
                bytes -= counted.getValue();
                each.remove();
            }
        }
        membersAtRecount = members.size();
        recountNanos = clock.nanos();
    }
}
