// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.region;

import java.net.URI;
import java.util.Map;
import java.util.Optional;

/**
 * What the configuration says about regions and addresses.
 *
 * @param aliases the region of each alias
 * @param urls for databases whose home has none of its own
 * @param domain replaces the host of each URL by {@code name.domain}
 */
public record RegionSettings(
        Map<String, String> aliases, Urls urls, Map<String, Urls> urlsByRegion, Optional<String> domain) {
    /** The advertised addresses of the RESP and REST ports, without a path. */
    public record Urls(Optional<URI> redis, Optional<URI> rest) {}

    public RegionSettings {
        aliases = Map.copyOf(aliases);
        urlsByRegion = Map.copyOf(urlsByRegion);
    }
}
