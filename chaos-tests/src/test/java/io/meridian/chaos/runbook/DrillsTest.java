// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.runbook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DrillsTest {
    private final String page = Files.readString(SourceTree.ROOT.resolve("docs/runbooks.md"));

    DrillsTest() throws IOException {}

    @Test
    void eachRunbookHasADrillThatUsesAllItsCommandsAndMetrics() {
        assertThat(Drills.of(page)).containsKeys("lost-node", "lost-region", "certificate-that-ends", "runaway-client");
    }

    @Test
    void runbookWithoutADrillIsDetected() {
        assertThatThrownBy(() -> Drills.of(page + "\n## A wet cable\n\nDry it.\n"))
                .hasMessage("these runbooks have no drill: [wet-cable]");
    }

    @Test
    void drillWithoutARunbookIsDetected() {
        assertThatThrownBy(() -> Drills.of(page.replace("## A hot key", "## Hot keys")))
                .hasMessage("the drill hot-key has no runbook");
    }

    @Test
    void commandOrMetricOmittedByTheDrillIsDetected() {
        String more = "## A hot key\n1. See `meridian_heat`.\n\n   ```sh\n   redis-cli COOL   # at once\n   ```\n";

        assertThatThrownBy(() -> Drills.of(page.replace("## A hot key\n", more)))
                .hasMessage("the drill hot-key omits [redis-cli COOL, meridian_heat]");
    }

    @Test
    void outdatedQuotationIsDetected() {
        assertThatThrownBy(() -> Drills.of(page.replace("`disk-full`", "`no-room`")))
                .hasMessage("the runbook full-disk does not mention `disk-full`");
        assertThatThrownBy(() -> Drills.of(page.replace("10.0.7.12:50412", "ADDRESS")))
                .hasMessageContaining("has no command 'redis-cli CLIENT KILL ADDR'");
    }

    @Test
    void commandReplacesExamplesWithValues() {
        Runbook runbook = Runbook.allIn("## A test\n```sh\nping -c 3 10.0.0.1   # a node\n```\n")
                .getFirst();

        assertThat(runbook.command("ping", "10.0.0.1").line("::1")).isEqualTo("ping -c 3 ::1");
    }

    @Test
    void drillsRunInTableOrderRegardlessOfArgumentOrder() {
        Map<String, Drill> all = Drills.of(page);

        assertThat(Drills.named(all, List.of("lost-node", "lost-disk")).keySet())
                .containsExactly("lost-disk", "lost-node");
        assertThat(Drills.named(all, List.of("all"))).isEqualTo(all);
        assertThatThrownBy(() -> Drills.named(all, List.of("lost"))).hasMessageContaining("lost-node");
    }
}
