// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Threads that share static fields, a clock, files and sockets, and that are killed together. */
public final class SimulatedProcess {
    private final String name;
    private final List<Resource> resources = new ArrayList<>();
    private int resourcesToPruneAt = 64;
    private Object[][] statics = new Object[0][];

    final List<SimulatedThread> threads = new ArrayList<>();
    final List<SimulatedThread> atMonitors = new ArrayList<>();
    boolean isKilled;
    long pausedUntilNanos;
    long threadStallNanos;
    long wallOffsetNanos;

    /** Something that the operating system closes when its process ends. */
    public interface Resource {
        boolean isOpen();

        void release();
    }

    SimulatedProcess(String name) {
        this.name = name;
    }

    /** The name of the machine that it runs on. */
    public String name() {
        return name;
    }

    public boolean isKilled() {
        return isKilled;
    }

    /** Sets how far its wall clock is ahead of the true time. */
    public void setClockAhead(Duration offset) {
        wallOffsetNanos = offset.toNanos();
    }

    /** Stops one of its busy threads for a while. */
    public void stallOneThread(Duration time) {
        threadStallNanos = time.toNanos();
    }

    public void own(Resource resource) {
        if (resources.size() >= resourcesToPruneAt) {
            resources.removeIf(known -> !known.isOpen());
            resourcesToPruneAt = 2 * resources.size() + 64;
        }
        resources.add(resource);
    }

    void releaseResources() {
        resources.stream().filter(Resource::isOpen).toList().forEach(Resource::release);
        resources.clear();
        threads.clear();
        statics = new Object[0][];
    }

    Object[] statics(int classNumber, int length) {
        if (classNumber >= statics.length) {
            statics = Arrays.copyOf(statics, classNumber + 1);
        }
        if (statics[classNumber] == null) {
            statics[classNumber] = new Object[length];
        }
        return statics[classNumber];
    }
}
