// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.disk;

import io.meridian.store.common.StoreOptions;
import io.meridian.store.files.DiskSpace;
import io.meridian.time.NodeClock;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Monitors the node's disk for low space and hung writes, and logs changes. Each method is for a single thread. */
public final class DiskMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);

    /** Election timeouts that one disk write may take: an entry can be 64 MiB, and other writers share the disk. */
    private static final int HANGING_TIMEOUTS = 3;

    private final StoreOptions options;
    private final NodeClock nodeClock;
    private final DiskSpace disk;
    private final HangDetector hangDetector;
    private boolean isLow;

    public DiskMonitor(StoreOptions options, DiskSpace disk, NodeClock nodeClock) {
        this.options = options;
        this.disk = disk;
        this.hangDetector = new HangDetector(options.tuning().tickMillis(), nodeClock.nanos());
        this.nodeClock = nodeClock;
    }

    /**
     * Checks for a hung write, given the age of the oldest write in progress. Call it on every tick; it does no I/O.
     */
    public void checkForHang(long writingNanos) {
        long timeout = HANGING_TIMEOUTS * 1_000_000L * options.tuning().electionTimeoutMillis();
        // On a full disk a write waits for space. That is reported already, and says nothing about the device.
        boolean isHanging = hangDetector.isHanging(disk.isExhausted() ? 0 : writingNanos, timeout, nodeClock.nanos());
        if (isHanging != disk.isHanging()) {
            disk.setHanging(isHanging, nodeClock.nanos());
            LOG.warn(
                    isHanging
                            ? "the disk of {} hangs: transferring leadership of this node's groups to " + "other nodes"
                            : "the disk of {} works again",
                    options.directory());
        }
    }

    /** Refreshes the free space. This call blocks too while a network volume hangs. */
    public void checkSpace() {
        try {
            disk.refresh();
        } catch (IOException failed) {
            LOG.warn("the free space of {} is unknown: {}", options.directory(), failed.toString());
        }
        if (disk.isLow() != isLow) {
            isLow = disk.isLow();
            LOG.warn(
                    isLow
                            ? "no space left in {} but a reserve of "
                                    + (options.tuning().freeBytesMin() >> 20)
                                    + " MiB at most: the groups that this node leads refuse writes "
                                    + "until space is freed"
                            : "there is space again in {}: the groups that this node leads accept " + "writes",
                    options.directory());
        }
    }
}
