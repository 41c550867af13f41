// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import io.meridian.store.files.DiskSpace;
import io.meridian.time.NodeClock;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An applier's wait for the disk, to put databases to sleep or to write a segment. It is reported, and the node leaves
 * the leadership to others meanwhile. Applier thread only, except for {@link #reason}.
 */
public final class DiskStall {
    private static final Logger LOG = LoggerFactory.getLogger(DiskStall.class);

    private static final long LOG_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * The pause after the first resignation. It doubles each time: if all voters wait, each election adds to Raft's
     * bounded queue for the applier.
     */
    private static final long RESIGN_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final String group;
    private final DiskSpace disk;
    private final NodeClock clock;
    private volatile BooleanSupplier resign = () -> false;
    // Null unless the applier waits.
    private volatile @Nullable String reason;
    private long loggedNanos;
    private long resignedNanos;
    private long pauseNanos;

    public DiskStall(String group, DiskSpace disk, NodeClock clock) {
        this.group = group;
        this.disk = disk;
        this.clock = clock;
    }

    /** Sets how the leadership is given up. The action returns whether the replica led. */
    public void resignWith(BooleanSupplier action) {
        resign = action;
    }

    Optional<String> reason() {
        return Optional.ofNullable(reason);
    }

    /** Starts or continues the wait, after databases with this many bytes could not be written. */
    void record(long bytes) {
        long missing = disk.bytesMissingAsLastResort(bytes);
        record("the heap is full, and "
                + (missing > 0
                        ? "the disk needs about " + Math.ceilDiv(missing, 1 << 20) + " MiB more"
                        : "no file can be written")
                + " to put databases to sleep or make values cold");
    }

    /** Starts or continues the wait. */
    public void record(String cause) {
        long now = clock.nanos();
        if (reason == null) {
            disk.countStalledReplicas(1);
            loggedNanos = now - LOG_NANOS;
            resignedNanos = now;
            pauseNanos = 0;
        }
        String text = "the replica of group " + group + " has stopped applying its log: " + cause;
        reason = text;
        if (now - loggedNanos >= LOG_NANOS) {
            loggedNanos = now;
            LOG.error("{}; nothing is lost, and it continues once the disk has space", text);
        }
        // Raft elects a voter by its log, also one that applies nothing.
        if (now - resignedNanos >= pauseNanos && resign.getAsBoolean()) {
            resignedNanos = now;
            pauseNanos = Math.max(RESIGN_NANOS, 2 * pauseNanos);
        }
    }

    /** Ends the wait, if there is one. */
    public void end(boolean hasRoom) {
        if (reason != null) {
            reason = null;
            disk.countStalledReplicas(-1);
            if (hasRoom) {
                LOG.info("the replica of group {} applies its log again", group);
            }
        }
    }
}
