// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.jvm;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import javax.management.NotificationEmitter;

/**
 * Keeps the heap of an edge's process close to its live data.
 *
 * <p>The serial collector collects the old generation only when the heap has reached its maximum, so dropped cache
 * entries would fill most of the machine's memory. This class collects it whenever it has grown by a tenth.
 */
public final class SerialTrimmer {
    private static final String SERIAL_OLD_GENERATION = "Tenured Gen";
    private static final long GROWTH_BYTES_MIN = 12L << 20;
    private static final int GROWTH_DIVISOR = 10;

    private final MemoryPoolMXBean oldGeneration;
    private long liveBytes;

    private SerialTrimmer(MemoryPoolMXBean oldGeneration) {
        this.oldGeneration = oldGeneration;
    }

    /** Starts to watch the heap, for the life of the process. Does nothing with another collector. */
    public static void install() {
        ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals(SERIAL_OLD_GENERATION))
                .map(SerialTrimmer::new)
                .forEach(SerialTrimmer::listen);
    }

    private void listen() {
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            ((NotificationEmitter) collector).addNotificationListener((_, _) -> afterCollection(), null, null);
        }
    }

    private synchronized void afterCollection() {
        if (usedBytes() - liveBytes > Math.max(GROWTH_BYTES_MIN, liveBytes / GROWTH_DIVISOR)) {
            System.gc();
            liveBytes = usedBytes();
        }
    }

    private long usedBytes() {
        return oldGeneration.getUsage().getUsed();
    }
}
