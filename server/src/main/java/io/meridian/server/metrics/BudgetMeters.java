// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.metrics;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import java.util.Map;

/** Registers the metrics of the node's memory budget. */
public final class BudgetMeters {
    private BudgetMeters() {}

    public static void register(NodeBudget budget, Meters meters) {
        meters.gauge(
                "meridian.memory.budget.limit.bytes",
                "Heap that all requests and clients of this node may hold.",
                Map.of(),
                budget::bytesMax);
        for (Use use : Use.values()) {
            Map<String, String> labels = Map.of("use", use.label());
            meters.gauge(
                    "meridian.memory.budget.used.bytes",
                    "Heap that requests and clients hold, by use.",
                    labels,
                    () -> budget.used(use));
            meters.count(
                    "meridian.memory.budget.refusals",
                    "Times that the memory budget had no room, so that something waited or was refused.",
                    labels,
                    () -> budget.refusals(use));
        }
    }
}
