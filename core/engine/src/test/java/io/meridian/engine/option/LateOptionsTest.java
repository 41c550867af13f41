// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import org.junit.jupiter.api.Test;

class LateOptionsTest {
    private static final int LEVEL = 7;

    private static LateOptions<String> options(Args args) {
        return LateOptions.of(() -> {
            ArgReader words = new ArgReader(args, 2);
            if (!words.take("NEW")) {
                throw Errors.syntax();
            }
            words.needs(LEVEL);
            return "new";
        });
    }

    @Test
    void theFeatureLevelIsKnownBeforeTheOptionsAreUsed() {
        Args args = Args.of("ANY", "key", "NEW");

        LateOptions<String> options = options(args);

        assertThat(args.featureLevel()).isEqualTo(LEVEL);
        assertThat(options.checked()).isEqualTo("new");
    }

    @Test
    void malformedOptionsThrowOnEveryUse() {
        LateOptions<String> options = options(Args.of("ANY", "key", "OTHER"));

        assertThatThrownBy(options::checked).isInstanceOf(CommandException.class);
        assertThatThrownBy(options::checked).isInstanceOf(CommandException.class);
    }
}
