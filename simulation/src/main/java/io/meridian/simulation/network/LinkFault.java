// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.network;

import java.time.Duration;
import java.util.function.BiPredicate;

/**
 * Holds back or delays the packets in some directions.
 *
 * @param applies whether it affects packets from the first host to the second
 * @param delay {@link #CUT} holds them until the fault ends, after which TCP retransmits them
 * @param isPartial whether it affects only every second connection, as a faulty member of a bundle of links does
 */
public record LinkFault(BiPredicate<Host, Host> applies, Duration delay, boolean isPartial) {
    public static final Duration CUT = Duration.ofDays(1);

    public static LinkFault cut(BiPredicate<Host, Host> applies) {
        return new LinkFault(applies, CUT, false);
    }
}
