// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GroupSettingsTest {
    private static NodeConfig parse(int named) throws ConfigException {
        String node = """
            cluster: demo
            node: us-1
            data: /var/lib/meridian
            regions:
              us: {nodes: {us-1: "10.0.0.1:7400"}, groups: 3}
              eu: {nodes: {eu-1: "10.1.0.1:7400"}}
            databases:
              first: {home: us}
              second: {home: us}
              far: {home: eu}
              seventh: {home: us, id: 7}
              chosen: {home: us, id: 9, group: %d}
            """.formatted(named);
        return ConfigLoader.parse("node.yaml", node, Path.of(""), Map.of()).config();
    }

    @Test
    void initialGroupIsTheConfiguredOneOrDerivedFromTheId() throws ConfigException {
        assertThat(parse(2).databases().all())
                .extracting(database -> database.placement().group().toString())
                .containsExactly("us/0", "us/1", "eu/0", "us/1", "us/2");
    }

    @Test
    void metadataGroupInASmallRegionCausesAWarning() throws ConfigException {
        assertThat(warningsWithSmallRegion("ap")).contains("'regions.ap' is the first region by name");
        assertThat(warningsWithSmallRegion("za")).doesNotContain("metadata group");
    }

    private static String warningsWithSmallRegion(String name) throws ConfigException {
        String node = """
            cluster: demo
            node: a
            data: /var/lib/meridian
            regions:
              us: {nodes: {a: "10.0.0.1:7400", b: "10.0.0.2:7400", c: "10.0.0.3:7400"}}
              %s: {nodes: {d: "10.1.0.1:7400"}}
            databases: {first: {home: us}}
            """.formatted(name);
        return ConfigLoader.parse("node.yaml", node, Path.of(""), Map.of())
                .warnings()
                .toString();
    }

    @Test
    void initialGroupMustExistInTheHomeRegion() {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(() -> parse(3))
                .satisfies(refused -> assertThat(refused.problems())
                        .singleElement()
                        .asString()
                        .contains("'databases.chosen.group' must be below 3"));
    }
}
