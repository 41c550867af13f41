// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests the alert rules against synthetic series. */
class AlertsIT {
    private static final Path CASES = Path.of("src", "test", "resources", "alerts-test.yaml");
    private static final Path CASES_OF_DAYS = CASES.resolveSibling("alerts-test-days.yaml");
    private static final Pattern ANCHOR = Pattern.compile("(?m)^## (.+)$|<a id=\"([a-z-]+)\">");

    @Test
    void alertsFireOnlyInTheExpectedCases() throws Exception {
        assertThat(Tools.output(Tools.promtool(), "check", "rules", "--lint-fatal", Chart.ALERTS))
                .contains("SUCCESS");
        assertThat(Tools.output(Tools.promtool(), "test", "rules", CASES, CASES_OF_DAYS))
                .contains("SUCCESS");
    }

    @Test
    void eachLinksToARunbook() throws IOException {
        assertAlertsLinkToAnchorsOf("docs/runbooks.md");
    }

    /** The chart's runbookUrl may point to a copy of this page too. */
    @Test
    void theOperationsPageHasTheSameAnchors() throws IOException {
        assertAlertsLinkToAnchorsOf("docs/operations.md");
    }

    private static void assertAlertsLinkToAnchorsOf(String page) throws IOException {
        List<String> links = ANCHOR.matcher(Files.readString(SourceTree.ROOT.resolve(page)))
                .results()
                .map(anchor -> anchor.group(1) != null ? anchor.group(1) : anchor.group(2))
                .map(name -> "docs/runbooks.md#" + name.toLowerCase(Locale.ROOT).replace(' ', '-'))
                .toList();

        assertThat(Chart.alerts())
                .extracting(rule -> rule.path("annotations").path("runbook_url").asText())
                .isSubsetOf(links);
    }

    @Test
    void everyAlertHasAFiringAndASilentCase() throws IOException {
        Set<String> firing = new TreeSet<>();
        Set<String> silent = new TreeSet<>();
        for (Path file : List.of(CASES, CASES_OF_DAYS)) {
            for (JsonNode one : Tools.tree(Files.readString(file)).findParents("alertname")) {
                (one.path("exp_alerts").isEmpty() ? silent : firing)
                        .add(one.path("alertname").asText());
            }
        }

        assertThat(Chart.alerts())
                .extracting(rule -> rule.path("alert").asText())
                .containsExactlyInAnyOrderElementsOf(firing)
                .containsExactlyInAnyOrderElementsOf(silent);
    }
}
