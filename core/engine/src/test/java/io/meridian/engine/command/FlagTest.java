// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A command's flags are tested as bits of one long. */
final class FlagTest {
    @Test
    void eachFlagHasItsOwnBit() {
        assertThat(Flag.values()).extracting(Flag::bit).doesNotHaveDuplicates();
    }
}
