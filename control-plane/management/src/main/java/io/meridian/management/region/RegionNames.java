// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.region;

import io.meridian.management.api.ApiErrors;
import io.meridian.metadata.Names;
import io.meridian.metadata.Topology;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Resolves the words that clients use for regions. A region's own name takes precedence over an alias. */
public final class RegionNames {
    private final Map<String, String> aliases;
    private final Supplier<Topology> topology;

    public RegionNames(Map<String, String> aliases, Supplier<Topology> topology) {
        this.aliases = aliases;
        this.topology = topology;
    }

    public List<String> regions() {
        return topology.get().regions().stream()
                .map(region -> region.id().name())
                .toList();
    }

    public List<String> aliasesOf(String region) {
        return aliases.keySet().stream()
                .filter(alias -> find(alias).filter(region::equals).isPresent() && !alias.equals(region))
                .sorted()
                .toList();
    }

    private Optional<String> find(String word) {
        List<String> regions = regions();
        return Optional.ofNullable(regions.contains(word) ? word : aliases.get(word))
                .filter(regions::contains);
    }

    /** The region that a word names; throws an error for the client if there is none. */
    public String require(String word) {
        return find(word)
                .orElseThrow(() -> ApiErrors.invalid(
                        (Names.isName(word) ? "there is no region '" + word + "'" : "a region's name is malformed")
                                + "; the regions are " + describeAll()));
    }

    private String describeAll() {
        return regions().stream()
                .map(region -> aliasesOf(region).isEmpty()
                        ? region
                        : region + " (also " + String.join(", ", aliasesOf(region)) + ")")
                .collect(Collectors.joining(", "));
    }
}
