// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.membership;

import io.meridian.proto.Epoch;
import io.meridian.proto.JoinResponse;
import io.meridian.store.common.Membership;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether an epoch has begun. Until then its failover may be corrected to keep more entries, so a replica
 * must not save any as lost. Thread-safe.
 */
final class EpochStart {
    private final String self;
    private final JoinClient client;
    private volatile long begun;

    EpochStart(String self, JoinClient client) {
        this.self = self;
        this.client = client;
    }

    /** Whether the entries that the epoch keeps are final. */
    boolean isFinal(Epoch epoch) {
        return epoch.getSource().isEmpty()
                || epoch.getSource().equals(self)
                || epoch.getTermsCount() == 0
                || begun == epoch.getNumber();
    }

    /** Asks once per interval. Does not block. */
    void poll(Membership wanted) {
        if (!isFinal(wanted.epoch()) && client.tryStartRound()) {
            var _ = ask(wanted);
        }
    }

    /** Asks now, and waits for a positive answer. */
    void await(Membership wanted, Duration timeout) {
        if (!isFinal(wanted.epoch())) {
            var _ = ask(wanted)
                    .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                    .join();
        }
    }

    private CompletableFuture<Boolean> ask(Membership wanted) {
        Epoch epoch = wanted.epoch();
        Set<String> nodes = new TreeSet<>(wanted.voters());
        nodes.add(epoch.getSource());
        nodes.removeIf(node -> node.equals(self) || !wanted.includes(node));
        CompletableFuture<Boolean> hasBegun = new CompletableFuture<>();
        client.inquire(nodes, (node, _, answer) -> {
            if (showsStart(epoch, node, answer)) {
                begun = epoch.getNumber();
                hasBegun.complete(true);
            }
        });
        return hasBegun;
    }

    /** A source before version 0.4.0 does not say, and begins the epoch with any log. */
    private static boolean showsStart(Epoch epoch, String node, JoinResponse answer) {
        return answer.hasBegunEpoch() ? answer.getBegunEpoch() == epoch.getNumber() : node.equals(epoch.getSource());
    }
}
