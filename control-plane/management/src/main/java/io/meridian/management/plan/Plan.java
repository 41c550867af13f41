// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.plan;

import io.meridian.engine.script.ScriptBudget;
import io.meridian.metadata.Survival;
import io.meridian.metadata.limit.TimeLimits;
import io.meridian.proto.LimitsRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * A named set of limits. A database gets a copy, so changing a plan does not change its databases.
 *
 * @param limits always has memory, connections, script steps and time credit
 * @param isOffered whether accounts may choose it; an operator may assign any plan
 * @param survivalMax the most that an account's database may ask to survive
 */
public record Plan(String name, LimitsRecord limits, boolean isOffered, Survival survivalMax) {
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    public Plan(String name, LimitsRecord limits, boolean isOffered) {
        this(name, limits, isOffered, Survival.REGION);
    }

    /** The plans that exist without any setting, under Upstash's names. */
    public static List<Plan> builtIn() {
        List<Plan> plans = new ArrayList<>();
        LimitsRecord free = base().setMemoryBytes(256 * MIB)
                .setConnections(100)
                .setCommandsPerSecond(1_000)
                .build();
        plans.add(new Plan("free", free, true));
        plans.add(custom("payg"));
        plans.add(new Plan("fixed_250mb", base().setMemoryBytes(250 * MIB).build(), true));
        for (int gib : List.of(1, 5, 10, 50, 100, 500)) {
            plans.add(new Plan(
                    "fixed_" + gib + "gb", base().setMemoryBytes(gib * GIB).build(), true));
        }
        return plans;
    }

    /** What a plan from the configuration starts as, unless it has the name of a built-in one. */
    public static Plan custom(String name) {
        return new Plan(name, base().build(), true);
    }

    private static LimitsRecord.Builder base() {
        return LimitsRecord.newBuilder()
                .setMemoryBytes(GIB)
                .setConnections(1_000)
                .setScriptSteps(ScriptBudget.CREATED_SCRIPT_STEPS)
                .setTimePerMinuteMillis(TimeLimits.CREATED_CREDIT_MILLIS);
    }
}
