// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.sleep;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.family.AllCommands;
import org.junit.jupiter.api.Test;

final class DecoderWarmUpTest {
    @Test
    void decodesEveryKeyOfItsDatabaseInEveryRound() {
        assertThat(DecoderWarmUp.run(AllCommands.TABLE, Runnable::run)).isEqualTo(50_000);
    }
}
