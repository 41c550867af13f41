// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Renders the Helm chart for the namespace "meridian". */
final class Chart {
    static final String FOLDER = "chart";
    static final String THREE_REGIONS = "chart/examples/three-regions.yaml";
    /** Values that enable every optional part of a region. */
    static final String ALL_VALUES = "src/test/resources/all-values.yaml";

    static final String EDGE_ALONE = "chart/examples/edge.yaml";
    /** Values that add edge nodes, with all their options, to the default region. */
    static final String EDGE_VALUES = "src/test/resources/edge-values.yaml";

    static final Path ALERTS = Path.of(FOLDER, "monitoring", "alerts.yaml");

    private Chart() {}

    static Program.Result template(String release, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(Tools.helm().toString(), "template", release, FOLDER, "--namespace", "meridian"));
        command.addAll(List.of(options));
        return Program.run(command, Map.of());
    }

    static Manifests render(String release, String... options) throws IOException, InterruptedException {
        Program.Result result = template(release, options);
        assertThat(result.status()).as(result.output()).isZero();
        return Manifests.parse(release, result.output());
    }

    /** Returns the rules in the alerts file. */
    static List<JsonNode> alerts() throws IOException {
        return Tools.tree(Files.readString(ALERTS)).findParents("alert");
    }

    /** Returns the text of each dashboard, by file name. */
    static Map<String, String> dashboards() throws IOException {
        Map<String, String> all = new TreeMap<>();
        try (Stream<Path> files = Files.list(ALERTS.resolveSibling("dashboards"))) {
            for (Path file : files.toList()) {
                all.put(String.valueOf(file.getFileName()), Files.readString(file));
            }
        }
        return all;
    }
}
