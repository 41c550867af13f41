// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EarlierVersionTest {
    /** A launcher that builds a fake distribution, whose own launcher is the commit's file {@code version}. */
    private static final String LAUNCHER =
            "#!/bin/sh\nmkdir -p server/target/meridian/bin && cp version server/target/meridian/bin/meridian\n";

    @TempDir
    Path root;

    @Test
    void theLastTagBeforeHeadOrAnyCommitIsBuiltByItsOwnLauncher() throws Exception {
        Program.require("git", "apt install git");
        Files.writeString(Files.createDirectory(root.resolve("bin")).resolve("meridian"), LAUNCHER);
        shell("chmod +x bin/meridian; git init -q; git config user.name a; git config user.email a@example.com;"
                + " for v in 1 2 3; do echo $v > version; git add .; git commit -qm $v; done; git tag v3");

        assertThatThrownBy(() -> EarlierVersion.launcher(root, "last-tag")).hasMessageContaining("there is no tag");
        assertThatThrownBy(() -> EarlierVersion.launcher(root, "v0")).hasMessage("v0 is neither a file nor a commit");

        shell("git tag v1 HEAD~2");
        Path tagged = EarlierVersion.launcher(root, "last-tag");

        assertThat(tagged).hasContent("1");
        assertThat(EarlierVersion.launcher(root, "HEAD^")).hasContent("2");
        assertThat(EarlierVersion.launcher(root, "v1")).isEqualTo(tagged);
        assertThat(EarlierVersion.launcher(root, tagged.toString())).isEqualTo(tagged);
    }

    private void shell(String line) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", line).directory(root.toFile());
        builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        assertThat(builder.start().waitFor()).as(line).isZero();
    }
}
