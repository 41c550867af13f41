// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.edge;

import io.meridian.edge.common.EdgeEvent;
import io.meridian.edge.common.EdgeGauge;
import io.meridian.server.config.schema.Setting;
import io.meridian.testkit.ReferencePage;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Keeps docs/reference/edge-settings.md in sync with the edge's tables. {@code -Ddocs.update} rewrites the page. */
final class EdgeSettingsPageTest {
    private static final String SETTINGS = """
        # Edge settings

        <!-- Generated from `EdgeSchema` by `EdgeSettingsPageTest`; edit those, then run the test with -Ddocs.update -->

        An [edge node](../guides/edge.md) reads its settings from a YAML file (`--config`), from variables such as `MERIDIAN_CACHE_SIZE` for `cache-size`,
        and from its [options](command-line.md). Each overrides the one before. Values are written [as for a node](settings.md), and a relative path in the file
        is resolved against the file's folder. `bin/meridian edge --check` only validates them.

        | Setting | Expects | Default | Description |
        |---|---|---|---|
        """;

    private static final String METRICS = """

        ## Metrics

        `/metrics` on `listen.admin` has these, and the JVM and process [metrics of a node](metrics.md).

        | Name | Meaning |
        |---|---|
        | `meridian_edge` | Always 1, with the labels `name` and `version`. |
        | `meridian_edge_origin_ready` | By `origin`: 1 if it is ready. |
        | `meridian_edge_origin_preferred` | By `origin`: 1 if new connections go to it. |
        | `meridian_certificate_end_seconds` | With TLS, the Unix time at which the edge's certificate expires. |
        | `meridian_edge_cache_limit_bytes` | The setting `cache-size`. |
        """;

    @Test
    void thePageListsEverySettingWithItsDefaultAndEveryMetric() throws IOException {
        StringBuilder expected = new StringBuilder(SETTINGS);
        EdgeSchema.ALL.forEach(setting -> expected.append(row(setting)));
        expected.append(METRICS);
        for (EdgeGauge gauge : EdgeGauge.values()) {
            expected.append(row(gauge.metric(), gauge.doc()));
        }
        for (EdgeEvent event : EdgeEvent.values()) {
            expected.append(row(event.metric() + ".total", event.doc()));
        }
        ReferencePage.check("edge-settings.md", expected.toString());
    }

    private static String row(Setting<?> setting) {
        String fallback =
                setting.defaultValue().map("`%s`"::formatted).orElse(setting.isRequired() ? "*required*" : "");
        return "| `" + setting.name() + "` | " + setting.type().expected() + " | " + fallback + " | " + setting.doc()
                + " |\n";
    }

    private static String row(String metric, String doc) {
        return "| `meridian_edge_" + metric.replace('.', '_') + "` | " + doc + " |\n";
    }
}
