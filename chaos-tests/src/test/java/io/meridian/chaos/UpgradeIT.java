// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Upgrades from the last release, which is built unless {@code -Dupgrade.from=FILE} names its launcher. */
@Tag("long")
class UpgradeIT {
    /** Version 0.4.0. */
    private static final String LAST_RELEASE = "987a0bdd";

    @Test
    void keysMessagesAndRecordsSurviveAnUpgradeARollbackAndTheNewFeatureLevel() throws IOException {
        var _ = Prerequisites.found(Distribution.launcher(), "an upgrade: no distribution in server/target");
        String from = System.getProperty("upgrade.from", LAST_RELEASE);
        if (from.equals(LAST_RELEASE) && !Files.exists(Distribution.root().resolve(".git"))) {
            Prerequisites.missing("an upgrade: the last release cannot be built without the git history");
        }
        long seed = Long.getLong("seed", ThreadLocalRandom.current().nextLong(1, 1_000_000));
        Path out = OutFolder.fresh(Path.of("target", "chaos"), "upgrade").toAbsolutePath();

        int status = ChaosMain.execute("--upgrade-from=" + from, "--seed=" + seed, "--out=" + out);

        assertThat(out.resolve("report.txt"))
                .content()
                .as("seed %d", seed)
                .doesNotContain("BROKEN", "UNDECIDED")
                .contains("feature level", "queue delivery", "topic durability");
        assertThat(status).isZero();
    }
}
