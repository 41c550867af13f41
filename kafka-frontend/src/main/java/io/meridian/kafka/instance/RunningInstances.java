// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.instance;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import io.meridian.engine.topic.instance.ConsumerInstance.Name;
import io.meridian.router.budget.PerDatabaseLimit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The instances that this node runs, by database. Thread-safe. */
final class RunningInstances {
    private final PerDatabaseLimit heap;
    private final NodeBudget node;

    /** Guarded by the monitor. It has no empty map. */
    private final Map<Integer, Map<Name, InstanceRunner>> databases = new HashMap<>();

    private volatile boolean isClosed;

    RunningInstances(PerDatabaseLimit heap, NodeBudget node) {
        this.node = node;
        this.heap = heap;
    }

    /** Acquires heap for instances if it fits. A negative amount is a release, and always fits. */
    boolean tryAcquire(int database, long bytes) {
        if (!heap.tryAcquire(database, bytes)) {
            return false;
        }
        boolean fitsNode = node.tryAcquire(Use.CONSUMERS, database, bytes);
        if (!fitsNode) {
            heap.release(database, bytes);
        }
        return fitsNode;
    }

    synchronized boolean hasAny(int database) {
        return databases.containsKey(database);
    }

    synchronized Optional<InstanceRunner> find(int database, Name name) {
        return Optional.ofNullable(databases.getOrDefault(database, Map.of()).get(name));
    }

    /** Starts an instance unless it is running. */
    synchronized InstanceRunner start(int database, Name name, Supplier<InstanceRunner> create) {
        return find(database, name).orElseGet(() -> {
            InstanceRunner created = create.get();
            databases.computeIfAbsent(database, _ -> new HashMap<>()).put(name, created);
            created.start();
            return created;
        });
    }

    synchronized void remove(int database, Name name) {
        databases.computeIfPresent(database, (_, instances) -> {
            instances.remove(name);
            return instances.isEmpty() ? null : instances;
        });
    }

    /** Tells a group's instances that another one has joined, left or given up partitions. */
    synchronized void onGroupChanged(int database, Name changed) {
        databases.getOrDefault(database, Map.of()).forEach((name, runner) -> {
            if (name.group().equals(changed.group()) && !name.equals(changed)) {
                runner.wake();
            }
        });
    }

    boolean isClosed() {
        return isClosed;
    }

    synchronized void close() {
        isClosed = true;
        databases.values().forEach(instances -> instances.values().forEach(InstanceRunner::wake));
    }
}
