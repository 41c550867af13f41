// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.cluster.Cluster;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** An operator has the leader hand its groups to another node; clients may notice only a short wait. */
record HandOver() implements Fault {
    /** The time after which another node usually leads. */
    private static final Duration USUAL = Duration.ofSeconds(3);

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Override
    public String name() {
        return "hand over";
    }

    @Override
    public Optional<Harm> strike(Scene scene) {
        return scene.victim(Target.LEADER).map(node -> {
            Cluster cluster = scene.cluster();
            AtomicReference<String> said = new AtomicReference<>("");
            // The order is refused while the others cannot take over, because of other faults.
            Repair repair = Repair.begin(
                    "hand over by " + node,
                    () -> Repair.until(
                            PATIENCE,
                            () -> {
                                Cluster.Ended order = cluster.run(node, PATIENCE, "admin", "hand-over");
                                said.set(order.said() + " (status " + order.status() + ")");
                                return order.status() == 0;
                            },
                            () -> "another node leads; the last order said: " + said));
            return new Harm(node, Set.of(), Set.of(node), USUAL, repair);
        });
    }
}
