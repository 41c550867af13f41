// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos;

import io.meridian.chaos.cluster.Disks;
import io.meridian.chaos.cluster.Docker;
import io.meridian.chaos.cluster.DockerMissing;
import io.meridian.testkit.Prerequisites;
import io.meridian.testkit.Program;
import java.io.IOException;
import java.util.Optional;

/** Skips a test that needs mounts or containers, where this user or kernel cannot provide them. */
public final class Privileges {
    private Privileges() {}

    /** Returns the disks; skips the test if they cannot be mounted. */
    public static Disks disks(Optional<Disks> disks) {
        if (disks.isEmpty()) {
            Prerequisites.unsupported("full or lost disks: only root can mount them, on Linux");
        }
        return disks.orElseThrow();
    }

    /** Starts Docker if necessary. A machine may have it installed and still be unable to run it. */
    public static void docker() throws IOException {
        Program.require("docker", "apt install docker.io");
        try {
            Docker.ensure();
        } catch (DockerMissing e) {
            Prerequisites.unsupported("containers: " + e.getMessage());
        }
    }
}
