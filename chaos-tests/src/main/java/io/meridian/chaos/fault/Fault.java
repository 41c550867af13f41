// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import java.util.Optional;

/** One kind of fault. Implementations are stateless. */
public interface Fault {
    /** The name in logs and reports, such as {@code kill leader}. */
    String name();

    /** Whether the fault can be injected only once per run. */
    default boolean isOnce() {
        return false;
    }

    /** Whether the fault hits all voters, so that clients may get little or nothing done while it lasts. */
    default boolean isOutage() {
        return false;
    }

    /** Injects the fault now; empty if there is no suitable victim, or the quorum would be lost. */
    Optional<ActiveFault> inject(FaultContext context);
}
