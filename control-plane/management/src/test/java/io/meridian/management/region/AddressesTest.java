// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.http.Peer;
import io.meridian.http.Request;
import io.meridian.proto.PlacementRecord;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AddressesTest {
    private static final RegionSettings.Urls NO_URLS = new RegionSettings.Urls(Optional.empty(), Optional.empty());
    private static final RegionSettings NOTHING_SET = new RegionSettings(Map.of(), NO_URLS, Map.of(), Optional.empty());

    private final PlacementRecord.Builder placement =
            PlacementRecord.newBuilder().setHome("eu");

    private static InetSocketAddress at(String address, int port) {
        return new InetSocketAddress(InetAddress.ofLiteral(address), port);
    }

    /** The two URLs of the database shop-7, whose home is eu, for a request that has reached 192.0.2.1. */
    private String urls(RegionSettings settings, String bound, String hostHeader) {
        Request request = new Request(
                HttpMethod.GET,
                "/",
                "",
                new DefaultHttpHeaders().add("Host", hostHeader),
                Map.of(),
                new Peer(at("192.0.2.9", 1), at("192.0.2.1", 8000), false));
        Addresses.Listeners own = new Addresses.Listeners(
                at(bound, 6379), at(bound, 8080), Optional.empty(), Optional.empty(), _ -> List.of(), false);
        Addresses.Endpoints found = new Addresses(settings, own).of("shop-7", placement.build(), request);
        return found.redisUrl() + " " + found.restUrl();
    }

    @Test
    void withoutSettingsADatabaseIsAtTheNodeThatAnswers() {
        assertThat(urls(NOTHING_SET, "0.0.0.0", "node.example:8000"))
                .isEqualTo("redis://node.example:6379 http://node.example:8080");
        assertThat(urls(NOTHING_SET, "::", "[2001:db8::1]"))
                .isEqualTo("redis://[2001:db8::1]:6379 http://[2001:db8::1]:8080");
        assertThat(urls(NOTHING_SET, "0.0.0.0", "a b/$(c)")).isEqualTo("redis://192.0.2.1:6379 http://192.0.2.1:8080");
        assertThat(urls(NOTHING_SET, "192.0.2.2", "node.example"))
                .isEqualTo("redis://192.0.2.2:6379 http://192.0.2.2:8080");
    }

    @Test
    void theHomeRegionsUrlsTakePrecedenceAndTheDomainReplacesTheHost() {
        RegionSettings.Urls common = new RegionSettings.Urls(
                Optional.of(URI.create("redis://all.example:7000")), Optional.of(URI.create("https://all.example")));
        Map<String, RegionSettings.Urls> regional =
                Map.of("eu", new RegionSettings.Urls(Optional.of(URI.create("rediss://eu.example")), Optional.empty()));

        assertThat(urls(new RegionSettings(Map.of(), common, regional, Optional.empty()), "0.0.0.0", "x"))
                .isEqualTo("rediss://eu.example:6379 https://all.example");
        assertThat(urls(new RegionSettings(Map.of(), common, regional, Optional.of("db.example")), "0.0.0.0", "x"))
                .isEqualTo("rediss://shop-7.db.example:6379 https://shop-7.db.example");
        placement.setSurvivesRegion(true);
        assertThat(urls(new RegionSettings(Map.of(), common, regional, Optional.empty()), "0.0.0.0", "x"))
                .as("unless the database is to outlast its home")
                .isEqualTo("redis://all.example:7000 https://all.example");
    }
}
