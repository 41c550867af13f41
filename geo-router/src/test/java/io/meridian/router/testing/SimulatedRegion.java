// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.testing;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.router.Router;
import io.meridian.router.Routers;
import io.meridian.router.local.BlockedClients;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Three nodes with one group and the streams between them. Faults are injected only on request. */
public final class SimulatedRegion {
    /** How long a request is held without a leader. */
    public static final long TIMEOUT_MILLIS = 500;

    private static final long MILLI = 1_000_000;
    private static final long TICK_NANOS = 500 * MILLI;
    private static final List<String> NODES = List.of("us-1", "us-2", "us-3");

    public final ManualTime time = new ManualTime();
    public final SimulatedGroup group;
    public final SimulatedNetwork network;
    public final List<Router> routers = new ArrayList<>();
    private final Random random;
    private boolean hasFaults;

    public SimulatedRegion(Random random) {
        this.random = random;
        group = new SimulatedGroup(time, random);
        network = new SimulatedNetwork(time, random, group);
        for (String node : NODES) {
            Router router = Routers.of(
                    new Router.Settings(node, TIMEOUT_MILLIS, 20, 1024, 1 << 20, NodeBudget.ofHeap(1 << 28)),
                    Topologies.of("us us-1 us-2 us-3"),
                    group.node(node),
                    network.from(node),
                    time,
                    random::nextLong);
            routers.add(router);
            network.join(router);
            tick(Routers.blockedClients(router));
        }
        heal();
    }

    private void tick(BlockedClients blockedClients) {
        time.after(TICK_NANOS, () -> {
            blockedClients.tick();
            tick(blockedClients);
        });
    }

    /** Starts to depose leaders, break streams, and reject or lose requests, until {@link #heal}. */
    public void injectFaults() {
        setFaults(true);
        scheduleFault();
    }

    public void heal() {
        setFaults(false);
        elect();
    }

    private void setFaults(boolean isOn) {
        hasFaults = isOn;
        group.faultless = !isOn;
        network.faultless = !isOn;
    }

    private void elect() {
        if (!group.hasLeader()) {
            group.elect(NODES.get(random.nextInt(NODES.size())));
        }
    }

    private void scheduleFault() {
        time.after((20 + random.nextInt(250)) * MILLI, () -> {
            if (!hasFaults) {
                return;
            }
            if (random.nextInt(3) == 0) {
                network.breakOne();
            } else if (group.hasLeader()) {
                group.depose();
                long outage = random.nextInt(6) == 0 ? 2 * TIMEOUT_MILLIS : random.nextInt(100);
                time.after(outage * MILLI, this::elect);
            }
            scheduleFault();
        });
    }
}
