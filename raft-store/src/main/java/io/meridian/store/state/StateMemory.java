// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.state;

import io.meridian.engine.apply.GroupState;
import io.meridian.engine.keyspace.Residency;

/** The memory figures of a replica's state, for threads that do not hold its lock. See {@link Residency}. */
public final class StateMemory {
    private volatile long residentBytes;
    private volatile long sleepingBytes;
    private volatile long sleepingCount;
    private volatile long stagedBytes;
    private volatile long coldBytes;
    private volatile long spillableBytes;
    private volatile long sleepableBytes;
    private volatile long largestSleepableBytes;

    /** Needs the exclusive lock. */
    void publish(GroupState state) {
        residentBytes = state.residentBytes();
        sleepingBytes = state.residency().sleepingBytes();
        sleepingCount = state.residency().sleepingCount();
        stagedBytes = state.residency().stagedBytes();
        coldBytes = state.coldValues().coldBytes();
        assert stagedBytes >= 0 && coldBytes >= 0 : "negative staged or cold bytes";
        publishSleepable(state);
    }

    /** Publishes the figures that follow the rules for sleep and cold values. Needs the shared lock. */
    public void publishSleepable(GroupState state) {
        // A move's source must count in full, or its copy would seem to fit in its place.
        long sleepable = state.residency().sleepableBytes() - state.databases().sleepableBytesBeingCopied();
        sleepableBytes = sleepable;
        spillableBytes = state.coldValues().spillableBytes();
        largestSleepableBytes = Math.min(sleepable, state.residency().largestSleepableBytes());
    }

    /** The heap bytes of keys and values. */
    public long residentBytes() {
        return residentBytes;
    }

    /** The resident bytes that cannot be freed by putting databases to sleep, or by making values cold. */
    public long pinnedBytes() {
        return Math.max(0, residentBytes - freeableBytes());
    }

    /** The resident bytes that can. */
    public long freeableBytes() {
        return sleepableBytes + spillableBytes;
    }

    public long coldBytes() {
        return coldBytes;
    }

    public long spillableBytes() {
        return spillableBytes;
    }

    public long stagedBytes() {
        return stagedBytes;
    }

    public long sleepingBytes() {
        return sleepingBytes;
    }

    public long sleepingCount() {
        return sleepingCount;
    }

    public long sleepableBytes() {
        return sleepableBytes;
    }

    public long largestSleepableBytes() {
        return largestSleepableBytes;
    }
}
