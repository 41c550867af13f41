// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.runbook;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Maps each runbook to its drill. */
public final class Drills {
    private static final String ALL = "all";

    private Drills() {}

    /**
     * The drills in the order in which they run on a shared cluster. The runaway client's quota persists and would keep
     * a key from getting hot. The lost node never returns, and other drills refer to it.
     */
    private static Map<String, Function<Runbook, Drill>> table() {
        Map<String, Function<Runbook, Drill>> table = new LinkedHashMap<>();
        table.put("wrong-clock", WrongClockDrill::new);
        table.put("full-disk", FullDiskDrill::new);
        table.put("big-key", BigKeyDrill::new);
        table.put("hot-key", HotKeyDrill::new);
        table.put("runaway-client", RunawayClientDrill::new);
        table.put("backup-that-is-late", LateBackupDrill::new);
        table.put("change-that-does-not-end", StuckChangeDrill::new);
        table.put("slow-disk", SlowDiskDrill::new);
        table.put("certificate-that-ends", CertificateDrill::new);
        table.put("lost-disk", LostDiskDrill::new);
        table.put("lost-region", LostRegionDrill::new);
        table.put("lost-node", LostNodeDrill::new);
        return table;
    }

    /** Creates the drills, by name, from the runbook page in a source tree. */
    public static Map<String, Drill> of(Path root) throws IOException {
        return of(Files.readString(root.resolve("docs/runbooks.md")));
    }

    /** @throws IllegalStateException if the page and the drills no longer match */
    static Map<String, Drill> of(String page) {
        Map<String, Runbook> unmatched = new LinkedHashMap<>();
        Runbook.allIn(page).forEach(runbook -> unmatched.put(runbook.name(), runbook));
        Map<String, Drill> drills = new LinkedHashMap<>();
        table().forEach((name, factory) -> {
            Runbook runbook = unmatched.remove(name);
            if (runbook == null) {
                throw new IllegalStateException("the drill " + name + " has no runbook");
            }
            drills.put(name, factory.apply(runbook));
            if (!runbook.unquoted().isEmpty()) {
                throw new IllegalStateException("the drill " + name + " omits " + runbook.unquoted());
            }
        });
        if (!unmatched.isEmpty()) {
            throw new IllegalStateException("these runbooks have no drill: " + unmatched.keySet());
        }
        return drills;
    }

    /**
     * Returns the named drills in their original order.
     *
     * @throws IllegalArgumentException for an unknown name; the message lists the valid ones
     */
    public static Map<String, Drill> named(Map<String, Drill> drills, List<String> names) {
        for (String name : names) {
            if (!name.equals(ALL) && !drills.containsKey(name)) {
                throw new IllegalArgumentException(
                        "unknown runbook '" + name + "'; available: " + String.join(", ", drills.keySet()));
            }
        }
        Map<String, Drill> named = new LinkedHashMap<>(drills);
        named.keySet().removeIf(name -> !names.contains(ALL) && !names.contains(name));
        return named;
    }

    /** Returns the upgrade drill, which needs a cluster with two builds. */
    public static Map<String, Drill> upgrade(Path root, long seed) {
        return Map.of("upgrade and back", new UpgradeDrill(root, seed));
    }
}
