// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.family.AllCommands;
import org.junit.jupiter.api.Test;

final class ReplayTest {
    @Test
    void everyWriteThatIsInternalOrNamesNoKeyDeclaresItsReplay() {
        assertThat(AllCommands.TABLE.commands().stream()
                        .map(Command::spec)
                        .filter(Spec::lacksReplay)
                        .map(Spec::name))
                .as("rows without onReplay(...)")
                .isEmpty();
    }
}
