// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.workload;

/** The keys that all clients of a workload share. */
record Keys(KeyRing registers, KeyRing counters, KeyRing lists) {
    static Keys of(Workload.Settings settings) {
        return new Keys(
                new KeyRing(settings.prefix() + "register:", settings.activeKeys(), settings.usesPerKey()),
                new KeyRing(settings.prefix() + "counter:", settings.activeKeys(), settings.usesPerKey()),
                new KeyRing(settings.prefix() + "list:", settings.activeKeys(), settings.usesPerKey()));
    }
}
