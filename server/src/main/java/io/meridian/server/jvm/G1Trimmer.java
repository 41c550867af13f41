// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.jvm;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the heap of a node's process close to its live data (ADR 0091).
 *
 * <p>G1 expands the heap under load, and looks for garbage only once much of it is full. A trim starts a concurrent
 * marking cycle, at whose end G1 releases the free regions. It needs {@code -XX:+ExplicitGCInvokesConcurrent}, and is
 * off without that flag, because it would stop the process for a full collection.
 */
public final class G1Trimmer {
    private static final Logger LOG = LoggerFactory.getLogger(G1Trimmer.class);

    private static final String OLD_GENERATION = "G1 Old Gen";
    private static final String MIN_FREE = "MinHeapFreeRatio";
    private static final String MAX_FREE = "MaxHeapFreeRatio";
    private static final String TRIMMED_FREE_PERCENT = "3";
    private static final Duration PERIOD = Duration.ofSeconds(3);

    // Marking takes seconds if the heap holds millions of objects. Resting bounds its share of a core.
    private static final int REST_FACTOR = 20;

    // G1 needs one collection to prepare the mixed ones, and the launcher spreads those over 16.
    private static final int COLLECTIONS_MAX = 32;
    private static final int COLLECTIONS_IN_VAIN_MAX = 3;
    private static final Duration BETWEEN_COLLECTIONS = Duration.ofMillis(100);

    // At most 64 MiB for each collection, in case an operator has chosen a large young generation.
    private static final int FILLER_BYTES = 64 << 10;
    private static final int FILLERS_MAX = 1024;
    private static final byte[] NO_FILLER = {};

    private final HotSpotDiagnosticMXBean flags;
    private final MemoryPoolMXBean oldGeneration;
    private final LongSupplier dataBytes;
    private final List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    // Never read; it keeps the JIT compiler from eliminating the allocation.
    @SuppressWarnings("UnusedVariable")
    private volatile byte[] filler = NO_FILLER;

    private long pausedMillis;
    private long sampledNanos = System.nanoTime();

    private G1Trimmer(HotSpotDiagnosticMXBean flags, MemoryPoolMXBean oldGeneration, LongSupplier dataBytes) {
        this.flags = flags;
        this.oldGeneration = oldGeneration;
        this.dataBytes = dataBytes;
    }

    /**
     * Starts to watch the heap, for the life of the process. Does nothing with another collector.
     *
     * @param dataBytes the size of the keys and values in memory
     */
    public static void install(LongSupplier dataBytes) {
        Thread.ofPlatform().daemon().name("heap-trimmer").start(() -> {
            HotSpotDiagnosticMXBean flags = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
                if (pool.getName().equals(OLD_GENERATION)
                        && Boolean.parseBoolean(
                                flags.getVMOption("ExplicitGCInvokesConcurrent").getValue())) {
                    new G1Trimmer(flags, pool, dataBytes).run();
                }
            }
        });
    }

    private void run() {
        TrimPolicy policy = new TrimPolicy(sample());
        try {
            while (true) {
                Thread.sleep(PERIOD);
                TrimPolicy.Sample now = sample();
                if (policy.isDue(now)) {
                    boolean hasGarbage = policy.hasGarbage(now);
                    Duration took = trim();
                    policy.trimmed(sample());
                    // Its pauses can make G1 expand the heap, and so call for another trim.
                    if (hasGarbage) {
                        compact();
                    }
                    Thread.sleep(took.multipliedBy(REST_FACTOR));
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Lowers the free ratios for one cycle only. If they stayed that low, G1 would be marking all the time. */
    private Duration trim() {
        long startNanos = System.nanoTime();
        long committedBytes = Runtime.getRuntime().totalMemory();
        String minFree = flags.getVMOption(MIN_FREE).getValue();
        String maxFree = flags.getVMOption(MAX_FREE).getValue();
        // The JVM rejects a minimum above the maximum, hence the order.
        flags.setVMOption(MIN_FREE, "0");
        flags.setVMOption(MAX_FREE, TRIMMED_FREE_PERCENT);
        try {
            System.gc();
        } finally {
            flags.setVMOption(MAX_FREE, maxFree);
            flags.setVMOption(MIN_FREE, minFree);
        }
        Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
        LOG.debug(
                "trimmed the heap from {} to {} MiB in {} ms",
                committedBytes >> 20,
                Runtime.getRuntime().totalMemory() >> 20,
                took.toMillis());
        return took;
    }

    /**
     * Causes the mixed collections that follow a cycle, until they free nothing more. A cycle frees only regions that
     * are entirely garbage, and G1 evacuates the others only when allocation fills the young generation.
     */
    private void compact() throws InterruptedException {
        int inVain = 0;
        for (int i = 0; i < COLLECTIONS_MAX && inVain < COLLECTIONS_IN_VAIN_MAX; i++) {
            long oldBytes = oldGeneration.getUsage().getUsed();
            long before = collections();
            for (int arrays = 0; arrays < FILLERS_MAX && collections() == before; arrays++) {
                filler = new byte[FILLER_BYTES];
            }
            filler = NO_FILLER;
            inVain = oldGeneration.getUsage().getUsed() < oldBytes ? 0 : inVain + 1;
            Thread.sleep(BETWEEN_COLLECTIONS);
        }
    }

    private long collections() {
        return collectors.stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    private TrimPolicy.Sample sample() {
        long nowNanos = System.nanoTime();
        long paused = collectors.stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
        Runtime heap = Runtime.getRuntime();
        boolean isCalm = TrimPolicy.isCalm(
                (paused - pausedMillis) * 1e6 / (nowNanos - sampledNanos),
                (double) (heap.totalMemory() - heap.freeMemory()) / heap.maxMemory());
        pausedMillis = paused;
        sampledNanos = nowNanos;
        return new TrimPolicy.Sample(
                oldGeneration.getUsage().getUsed(), heap.totalMemory(), dataBytes.getAsLong(), isCalm);
    }
}
