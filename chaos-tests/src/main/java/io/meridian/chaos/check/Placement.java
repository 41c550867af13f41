// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.check;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Which group is to have which keys of a database, by the moves that an operator was told are done.
 *
 * @param generation how many these are
 * @param groups by prefix; the empty one stands for all keys without another
 */
public record Placement(long generation, Map<String, String> groups) {
    /**
     * What one replica says that it has of the database.
     *
     * @param keys how many, served or not
     * @param serves its prefixes, each with a star behind it, sorted
     */
    public record Held(String group, long generation, String stage, long keys, List<String> serves) {}

    /** The placement before the first move. */
    public static Placement in(String group) {
        return new Placement(0, Map.of("", group));
    }

    /** The group of a key's longest prefix. */
    public String groupOf(String key) {
        return groups.entrySet().stream()
                .filter(prefix -> key.startsWith(prefix.getKey()))
                .max(Comparator.comparingInt(prefix -> prefix.getKey().length()))
                .orElseThrow()
                .getValue();
    }

    /** The placement after a move. A prefix that goes where its keys would be without it is placed no longer. */
    public Placement moved(String prefix, String target) {
        Map<String, String> next = new TreeMap<>(groups);
        next.remove(prefix);
        if (prefix.isEmpty() || !new Placement(generation, next).groupOf(prefix).equals(target)) {
            next.put(prefix, target);
        }
        return new Placement(generation + 1, next);
    }

    /**
     * How the replicas of one node differ from this; empty where each key is served by its group and no other, and no
     * group has more keys than it serves.
     *
     * @param keys all that clients find
     */
    public Optional<String> difference(List<Held> replicas, Collection<String> keys) {
        for (String group : groups.values()) {
            if (replicas.stream().noneMatch(held -> held.group().equals(group))) {
                return Optional.of("group " + group + " has nothing of the database");
            }
        }
        return replicas.stream()
                .filter(held -> !held.equals(due(held.group(), keys)))
                .findFirst()
                .map(held -> held + " should be " + due(held.group(), keys));
    }

    private Held due(String group, Collection<String> keys) {
        return new Held(
                group,
                generation,
                "settled",
                keys.stream().filter(key -> groupOf(key).equals(group)).count(),
                groups.keySet().stream()
                        .filter(prefix -> groupOf(prefix).equals(group))
                        .map(prefix -> prefix + "*")
                        .sorted()
                        .toList());
    }
}
