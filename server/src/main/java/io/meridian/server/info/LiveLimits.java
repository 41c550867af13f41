// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.info;

import io.meridian.metadata.Database;
import io.meridian.server.config.MemoryLimit;
import io.meridian.server.config.NodeConfig;
import io.meridian.store.memory.MemoryRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The limits that CONFIG SET can change at run time; callers must not cache them. Thread-safe. */
public final class LiveLimits {
    private final long configuredMemoryBytes;
    private final long memoryBytesMax;
    private volatile MemoryRules memory;
    private volatile int connections;
    private volatile Consumer<MemoryRules> memoryListener = _ -> {};

    /**
     * Starts with the configured limits.
     *
     * @param heapBytes the node's share of the heap
     */
    public LiveLimits(NodeConfig configured, long heapBytes) {
        this.memory = memory(configured, heapBytes);
        this.configuredMemoryBytes = memory.bytesMax();
        this.memoryBytesMax = Math.max(configuredMemoryBytes, heapBytes / 100 * MemoryLimit.PERCENT_MAX);
        this.connections = configured.limits().connections();
    }

    private static MemoryRules memory(NodeConfig configured, long heapBytes) {
        long bytesMax = configured.limits().maxMemory().bytesOf(heapBytes);
        Map<Integer, MemoryRules.DatabaseRules> own = new HashMap<>();
        List<Database> databases = configured.databases().all();
        for (Database database : databases) {
            if (database.maxMemory().isPresent() || database.maxMemoryPolicy().isPresent()) {
                own.put(database.id(), new MemoryRules.DatabaseRules(database.maxMemory(), database.maxMemoryPolicy()));
            }
        }
        MemoryRules rules = new MemoryRules(bytesMax, configured.limits().maxMemoryPolicy(), own);
        if (databases.size() > 1) {
            return rules;
        }
        // With a single database, its rules become the node's, so there is only one limit to report and change.
        int only = databases.getFirst().id();
        return new MemoryRules(rules.bytesMaxOf(only), rules.policyOf(only), Map.of());
    }

    /** The memory limits and eviction policies. */
    public MemoryRules memory() {
        return memory;
    }

    /** Changes the memory rules until the node stops. Synchronized, so that no update is lost. */
    synchronized void changeMemory(UnaryOperator<MemoryRules> change) {
        memory = change.apply(memory);
        memoryListener.accept(memory);
    }

    /** The memory limit for the keys and values of all databases, in bytes. */
    public long memoryBytes() {
        return memory.bytesMax();
    }

    /** The highest memory limit that the heap allows. */
    long memoryBytesMax() {
        return memoryBytesMax;
    }

    /**
     * Sets the memory limit until the node stops.
     *
     * @param bytes at most {@link #memoryBytesMax}; 0 for the configured limit
     */
    void memoryBytes(long bytes) {
        changeMemory(now -> now.withBytesMax(bytes == 0 ? configuredMemoryBytes : bytes));
    }

    /** Sets the listener for changes of {@link #memory}. */
    public void onMemory(Consumer<MemoryRules> listener) {
        memoryListener = listener;
    }

    /** The maximum number of clients, for RESP and HTTP each. */
    public int connections() {
        return connections;
    }

    /** Sets the client limit until the node stops; existing connections are not closed. */
    void connections(int count) {
        connections = count;
    }
}
