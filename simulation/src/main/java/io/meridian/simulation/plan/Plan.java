// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.plan;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Everything that determines a scenario.
 *
 * @param seed chooses the schedule, the latencies and the clients' requests
 * @param tuning chooses thresholds, settings and habits
 * @param placement chooses the regions of the managed database
 * @param leavesNodeBroken whether the first node that crashes stays down, if its groups can do without it
 */
public record Plan(
        long seed,
        Tuning tuning,
        Shape shape,
        int placement,
        List<Clients> clients,
        boolean leavesNodeBroken,
        List<Step> steps) {
    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

    public Plan {
        Objects.requireNonNull(tuning, "a plan needs a tuning");
        clients = List.copyOf(clients);
        steps = List.copyOf(steps);
    }

    public boolean has(Action action) {
        return steps.stream().anyMatch(step -> step.action() == action);
    }

    /** The number of the database that most steps concern. */
    public int focus() {
        return steps.stream().filter(step -> step.database() == 0).count() * 2 > steps.size() ? 0 : 1;
    }

    public Plan withSeed(long other) {
        return new Plan(other, tuning, shape, placement, clients, leavesNodeBroken, steps);
    }

    /** The plans that are one reduction smaller, the most promising first. */
    public List<Plan> reductions() {
        List<Plan> smaller = new ArrayList<>();
        if (steps.size() > 5) {
            smaller.add(withSteps(steps.subList(0, steps.size() / 2)));
            smaller.add(withSteps(steps.subList(steps.size() / 2, steps.size())));
        }
        for (int i = steps.size() - 1; i >= 0; i--) {
            smaller.add(withSteps(without(steps, i)));
        }
        if (!tuning.isStandard()) {
            smaller.add(new Plan(seed, Tuning.STANDARD, shape, placement, clients, leavesNodeBroken, steps));
        }
        if (leavesNodeBroken) {
            smaller.add(new Plan(seed, tuning, shape, placement, clients, false, steps));
        }
        for (int i = clients.size() - 1; i >= 0; i--) {
            smaller.add(new Plan(seed, tuning, shape, placement, without(clients, i), leavesNodeBroken, steps));
        }
        List<Integer> nodes = shape.nodes();
        for (int i = nodes.size() - 1; i >= 0; i--) {
            List<Integer> fewer = new ArrayList<>(nodes);
            fewer.set(i, 1);
            if (nodes.get(i) > 1 || i == 2) {
                Shape less = shape.withNodes(nodes.get(i) > 1 ? fewer : without(nodes, i));
                smaller.add(new Plan(seed, tuning, less, placement, clients, leavesNodeBroken, steps));
            }
        }
        return smaller;
    }

    private Plan withSteps(List<Step> others) {
        return new Plan(seed, tuning, shape, placement, clients, leavesNodeBroken, others);
    }

    private static <T> List<T> without(List<T> all, int index) {
        List<T> rest = new ArrayList<>(all);
        rest.remove(index);
        return rest;
    }

    /** Reads a plan; throws IllegalArgumentException, with the reason, for an invalid one. */
    public static Plan parse(String text) {
        // The plans of earlier releases have no tuning.
        String json = text.contains("\"tuning\"") ? text : text.replaceFirst("\"seed\"", "\"tuning\": 0, $0");
        try {
            return Optional.ofNullable(JSON.readValue(json, Plan.class))
                    .orElseThrow(() -> new IllegalArgumentException("it is empty"));
        } catch (JsonProcessingException invalid) {
            throw new IllegalArgumentException(describe(invalid), invalid);
        }
    }

    private static String describe(JsonProcessingException invalid) {
        String line = invalid.getLocation() == null
                ? ""
                : "line " + invalid.getLocation().getLineNr();
        String path = invalid instanceof JsonMappingException mapping
                ? mapping.getPath().stream()
                        .map(part ->
                                part.getFieldName() == null ? " #" + (part.getIndex() + 1) : ", " + part.getFieldName())
                        .collect(Collectors.joining())
                : "";
        return line + path + ": "
                + invalid.getOriginalMessage().replaceFirst("Missing creator property ('\\w+').*", "$1 is missing");
    }

    /** JSON with one step on each line. */
    public String text() {
        return """
                {
                  "seed": %d,
                  "tuning": %d,
                  "shape": %s,
                  "placement": %d,
                  "clients": %s,
                  "leavesNodeBroken": %s,
                  "steps": [%s
                  ]
                }
                """.formatted(
                seed,
                tuning.seed(),
                JSON.valueToTree(shape),
                placement,
                JSON.valueToTree(clients),
                leavesNodeBroken,
                steps.stream().map(step -> "\n    " + JSON.valueToTree(step)).collect(Collectors.joining(",")));
    }
}
