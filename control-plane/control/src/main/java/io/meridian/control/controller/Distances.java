// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import io.meridian.control.common.ControlException;
import io.meridian.control.common.SharedRun;
import io.meridian.metadata.NodeAddress;
import io.meridian.metadata.RoundTrips;
import io.meridian.metadata.VoterSpread;
import java.time.Duration;

/** Provides the round trips between all regions to callers that may poll. Thread-safe. */
public final class Distances {
    private static final Duration MAX_AGE = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final MetadataLoader loader;
    private final SharedRun<RoundTrips> refresh = new SharedRun<>(this::askAll);
    private volatile long askedNanos;

    public Distances(MetadataLoader loader) {
        this.loader = loader;
        this.askedNanos = loader.clock().nanos() - MAX_AGE.toNanos();
    }

    /** Asks the other nodes, unless it has just done so. Blocks for a second at most. */
    public RoundTrips get() {
        boolean isKnown = loader.topology().regions().size() < VoterSpread.REGIONS
                || loader.clock().nanos() - askedNanos < MAX_AGE.toNanos();
        return isKnown ? loader.roundTrips() : refresh.get();
    }

    private RoundTrips askAll() {
        try {
            var _ = loader.collectReports(
                    loader.topology().nodes().stream().map(NodeAddress::id).toList(), TIMEOUT);
        } catch (InterruptedException _) {
            throw ControlException.interrupted(ControlException.Kind.UNAVAILABLE);
        }
        askedNanos = loader.clock().nanos();
        return loader.roundTrips();
    }
}
