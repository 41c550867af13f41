// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.capacity;

import io.meridian.proto.ResourcesRecord;
import java.util.function.ToDoubleFunction;

/** An amount of each {@link Resource}. */
public record Resources(double memory, double workingSet, double disk, double load) {
    static final Resources NONE = new Resources(0, 0, 0, 0);

    static Resources each(ToDoubleFunction<Resource> amount) {
        return new Resources(
                amount.applyAsDouble(Resource.MEMORY),
                amount.applyAsDouble(Resource.WORKING_SET),
                amount.applyAsDouble(Resource.DISK),
                amount.applyAsDouble(Resource.LOAD));
    }

    static Resources from(ResourcesRecord record) {
        return new Resources(record.getMemory(), record.getWorkingSet(), record.getDisk(), record.getLoad());
    }

    ResourcesRecord record() {
        return ResourcesRecord.newBuilder()
                .setMemory(memory)
                .setWorkingSet(workingSet)
                .setDisk(disk)
                .setLoad(load)
                .build();
    }

    public double of(Resource resource) {
        return switch (resource) {
            case MEMORY -> memory;
            case WORKING_SET -> workingSet;
            case DISK -> disk;
            case LOAD -> load;
        };
    }

    Resources plus(Resources other) {
        return new Resources(
                memory + other.memory, workingSet + other.workingSet, disk + other.disk, load + other.load);
    }

    Resources minus(Resources other) {
        return new Resources(
                memory - other.memory, workingSet - other.workingSet, disk - other.disk, load - other.load);
    }

    /** The shares of a capacity; 0 where that is unknown. */
    Resources over(Resources capacity) {
        return each(resource -> capacity.of(resource) > 0 ? of(resource) / capacity.of(resource) : 0);
    }

    double max() {
        return Math.max(Math.max(memory, workingSet), Math.max(disk, load));
    }
}
