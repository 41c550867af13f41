// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.compare.workload;

import io.meridian.bench.application.Application;
import io.meridian.bench.system.Disk;
import java.util.List;

/** How the servers of a load are started. Loads with the same setup share their servers. */
public enum ServerSetup {
    DEFAULT,
    SLOW_FSYNC,
    EVICTING;

    public Disk disk() {
        return this == SLOW_FSYNC ? Disk.SLOW_FSYNC : Disk.ACTUAL;
    }

    /** The name of a stage with this setup. */
    public String stageName(String name) {
        return this == EVICTING ? name + "-evicting" : disk().stageName(name);
    }

    /** Further lines for the configuration of Meridian's nodes. */
    public String settings() {
        return this == EVICTING
                ? "limits: {maxmemory: " + (Application.CACHE_BYTES >> 20) + "MiB, maxmemory-policy: allkeys-lru}\n"
                : "";
    }

    /** Further options for a Redis or Valkey primary. */
    public List<String> redisOptions() {
        return this == EVICTING
                ? List.of("--maxmemory", Long.toString(Application.CACHE_BYTES), "--maxmemory-policy", "allkeys-lru")
                : List.of();
    }
}
