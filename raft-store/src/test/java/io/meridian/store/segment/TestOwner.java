// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.engine.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;

/** The state and the log of a replica with one database, as a test sets them. */
public final class TestOwner implements SegmentOwner {
    static final int DATABASE = 7;

    final Map<Long, Segment> named = new ConcurrentSkipListMap<>();
    final List<String> stops = new ArrayList<>();
    boolean isCaughtUp = true;
    boolean isOnDisk = true;
    boolean hasSpareSpace = true;
    boolean doOthersHaveEntry;
    BooleanSupplier beforeRetry = () -> false;
    int listings;

    @Override
    public long version() {
        return named.keySet().stream().reduce(0L, (hash, id) -> 1_000_003 * hash + id + 1);
    }

    @Override
    public long arrivalVersion(int database) {
        return Long.MIN_VALUE;
    }

    @Override
    public Optional<Listing> list() {
        listings++;
        return Optional.of(new Listing(1, Map.of(DATABASE, List.copyOf(named.values()))));
    }

    @Override
    public boolean isCompacting(int database) {
        return false;
    }

    @Override
    public boolean isCaughtUp() {
        return isCaughtUp;
    }

    @Override
    public boolean isOnDisk(long index) {
        return isOnDisk;
    }

    @Override
    public boolean isShortOfSpace() {
        return false;
    }

    @Override
    public boolean hasSpaceFor(long bytes) {
        return true;
    }

    @Override
    public boolean hasSpareSpaceFor(long bytes) {
        return hasSpareSpace;
    }

    @Override
    public boolean isVoter() {
        return true;
    }

    @Override
    public boolean doOthersHaveEntry() {
        return doOthersHaveEntry;
    }

    @Override
    public boolean awaitRetry(IOException failure) {
        return beforeRetry.getAsBoolean();
    }

    @Override
    public void retriesEnded(boolean isWritten) {}

    @Override
    public void stop(String reason) {
        stops.add(reason);
    }
}
