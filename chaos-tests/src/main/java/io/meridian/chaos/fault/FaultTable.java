// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.fault;

import io.meridian.chaos.cluster.Cluster;
import io.meridian.chaos.cluster.Devices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The list of all faults. A new fault needs one class and one line here. */
public final class FaultTable {
    /** The fault that every run must include. */
    public static final Fault FIRST = new Kill(Target.LEADER);

    private FaultTable() {}

    /** Returns the faults that this cluster must tolerate and that this machine can inject. */
    public static List<Fault> of(Cluster cluster) {
        List<Fault> faults = new ArrayList<>();
        for (Target target : Target.of(cluster.layout())) {
            faults.add(new Kill(target));
            faults.add(new Pause(target));
        }
        Stream.of(Partition.Shape.values())
                .map(Partition::new)
                .filter(cut -> cut.isPossible(cluster.layout()))
                .forEach(faults::add);
        if (cluster.layout().minority() > 0) {
            faults.add(new TransferLeader());
        }
        cluster.infrastructure().clocks().ifPresent(clocks -> {
            faults.add(new ClockJump(clocks, Duration.ofSeconds(30)));
            faults.add(new ClockJump(clocks, Duration.ofSeconds(-30)));
        });
        cluster.infrastructure().disks().ifPresent(disks -> {
            faults.add(new FullDisk(disks, FullDisk.LOW));
            faults.add(new FullDisk(disks, 0));
            if (!cluster.layout().learners().isEmpty()) {
                faults.add(new LostDisk(disks));
                faults.add(new FarLearner(disks));
            }
            if (cluster.layout().minority() > 0) {
                faults.add(new LostVoter(disks));
            }
        });
        cluster.infrastructure()
                .builds()
                .ifPresent(builds -> faults.addAll(
                        Upgrade.all(builds, cluster.layout().nodes().size())));
        return faults;
    }

    /** Adds the faults that are too slow for every test run. Loop devices exclude the full-disk faults. */
    public static List<Fault> extended(Cluster cluster, Optional<Devices> devices) {
        List<Fault> faults = new ArrayList<>(of(cluster));
        faults.add(new Starvation());
        if (!cluster.layout().learners().isEmpty()) {
            faults.add(new Distance());
        }
        devices.ifPresent(real -> {
            faults.removeIf(FullDisk.class::isInstance);
            faults.addAll(List.of(new PowerLoss(real, false), new PowerLoss(real, true), new SlowDisk(real)));
        });
        return faults;
    }

    /** Returns the faults that can be healed without knowing who the voters will be. */
    public static List<Fault> compatibleWithMembershipChanges(List<Fault> faults) {
        return faults.stream()
                .filter(fault -> switch (fault) {
                    case Kill _, Pause _, Partition _, ClockJump _, Distance _, PowerLoss _, SlowDisk _ -> true;
                    default -> false;
                })
                .toList();
    }

    /**
     * Returns the faults with these names, in which a hyphen may replace a space.
     *
     * @throws IllegalArgumentException for an unknown name; the message lists the valid ones
     */
    public static List<Fault> named(List<Fault> faults, List<String> names) {
        List<Fault> named = new ArrayList<>();
        for (String name : names) {
            List<Fault> matching = faults.stream()
                    .filter(fault -> hyphenated(fault).equals(name.strip().replace(' ', '-')))
                    .toList();
            if (matching.isEmpty()) {
                throw new IllegalArgumentException("unknown fault '%s'; available: %s"
                        .formatted(
                                name,
                                faults.stream()
                                        .map(FaultTable::hyphenated)
                                        .distinct()
                                        .collect(Collectors.joining(", "))));
            }
            named.addAll(matching);
        }
        return named;
    }

    private static String hyphenated(Fault fault) {
        return fault.name().replace(' ', '-');
    }
}
