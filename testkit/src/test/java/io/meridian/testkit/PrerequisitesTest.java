// SPDX-License-Identifier: Apache-2.0
package io.meridian.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

final class PrerequisitesTest {
    @Test
    void inCiOnlyWhatCannotBeInstalledSkipsATest() {
        assertThat(outcomes("", "")).containsExactly("missing skips", "unsupported skips");
        assertThat(outcomes("true", "")).containsExactly("missing fails", "unsupported skips");
        assertThat(outcomes("", "true")).containsExactly("missing fails", "unsupported fails");
    }

    /** Uses another JVM, because one cannot change its own environment. */
    private static List<String> outcomes(String ci, String failIfUnsupported) {
        Program java = new Program(Path.of(System.getProperty("java.home"), "bin", "java"));
        Map<String, String> environment = Map.of("CI", ci, "FAIL_IF_UNSUPPORTED", failIfUnsupported);
        return java.run(environment, "", "-cp", System.getProperty("java.class.path"), Probe.class.getName())
                .output()
                .lines()
                .filter(line -> line.endsWith(" skips") || line.endsWith(" fails"))
                .toList();
    }

    static final class Probe {
        private Probe() {}

        public static void main(String[] arguments) {
            report("missing", () -> Program.require("no-such-program", "nowhere"));
            report("unsupported", () -> Prerequisites.unsupported("a privilege"));
        }

        private static void report(String name, Runnable check) {
            try {
                check.run();
            } catch (TestAbortedException | AssertionError thrown) {
                System.out.println(name + (thrown instanceof AssertionError ? " fails" : " skips"));
            }
        }
    }
}
