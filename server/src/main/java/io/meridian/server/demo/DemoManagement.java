// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import io.meridian.server.cli.DemoAccount;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The demo's settings for the management API. */
final class DemoManagement {
    /** Fixed, so that a restarted demo shows the same tokens. */
    private static final String TOKEN_KEY = "the-token-key-of-the-demo-is-not-a-secret";

    /** The only region names that Upstash's MCP server accepts. */
    private static final List<String> CLOUD_REGIONS = List.of(
            "us-east-1",
            "us-west-1",
            "us-west-2",
            "eu-west-1",
            "eu-central-1",
            "ap-southeast-1",
            "ap-southeast-2",
            "sa-east-1");

    private DemoManagement() {}

    static String yaml(DemoSettings settings) {
        StringBuilder yaml = new StringBuilder("""
                management:
                  token-key: %s
                  accounts:
                    %s:
                      key: %s
                  per-owner:
                    databases: 20000
                    dedicated: 3
                    region-sets: 32
                """.formatted(TOKEN_KEY, DemoAccount.NAME, DemoAccount.KEY));
        List<String> regions = settings.regions();
        String sections =
                regions.stream().map(region -> sectionOf(region, settings)).collect(Collectors.joining());
        return yaml.append(sections.isEmpty() ? "" : "  regions:\n" + sections).toString();
    }

    /** A database is advertised at the first node of its home region, unless the ports are not known yet. */
    private static String sectionOf(String region, DemoSettings settings) {
        DemoConfiguration first =
                DemoConfiguration.of(settings, settings.regions().indexOf(region), 0);
        List<String> aliases = CLOUD_REGIONS.stream()
                .filter(alias -> !settings.regions().contains(alias))
                .filter(alias -> nearest(alias, settings.regions()).equals(region))
                .toList();
        String lines = (aliases.isEmpty() ? "" : "      aliases: " + String.join(", ", aliases) + "\n")
                + url("redis-url: redis", first.respPort(settings))
                + url("rest-url: http", first.restPort(settings));
        return lines.isEmpty() ? "" : "    " + region + ":\n" + lines;
    }

    private static String url(String start, int port) {
        return port == 0 ? "" : "      " + start + "://127.0.0.1:" + port + "\n";
    }

    /** The region whose name starts the alias, or else the first on the same continent, or else the first. */
    private static String nearest(String alias, List<String> regions) {
        String continent = alias.substring(0, alias.indexOf('-'));
        return Stream.concat(
                        regions.stream().filter(alias::startsWith),
                        regions.stream().filter(region -> region.startsWith(continent)))
                .findFirst()
                .orElse(regions.getFirst());
    }
}
