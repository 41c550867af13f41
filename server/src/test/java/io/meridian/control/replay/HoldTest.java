// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.replay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Option;

final class HoldTest {
    @Test
    void theHelpOfIncludeListsEveryReason() throws ReflectiveOperationException {
        Option include = Class.forName("io.meridian.server.cli.ReplayCommand")
                .getDeclaredField("included")
                .getAnnotation(Option.class);

        assertThat(String.join(" ", include.description()))
                .contains(Arrays.stream(Hold.values()).map(Hold::toString).toList());
    }
}
