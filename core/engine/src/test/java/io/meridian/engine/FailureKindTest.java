// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** An error's kind can be derived from its bytes, which are all that another node receives. */
class FailureKindTest {
    @ParameterizedTest
    @EnumSource(FailureKind.class)
    void noKindIsShadowedByAnEarlierPrefix(FailureKind kind) {
        Reply.Failure received =
                new Reply.Failure(kind.failure("détail").bytes().copy());

        assertThat(received.kind()).isEqualTo(kind);
        assertThat(received.detail()).isEqualTo("détail");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "BUSY | BUSY | ''",
                "BUS | OTHER | BUS",
                "BUSYKEY Target key name already exists. | OTHER | BUSYKEY Target key name already exists.",
                "UNKNOWN applied, but | UNKNOWN | applied, but",
                "'' | OTHER | ''"
            })
    void aCodeIsAWholeWord(String line, FailureKind kind, String detail) {
        Reply.Failure failure = new Reply.Failure(line);

        assertThat(failure.kind()).isEqualTo(kind);
        assertThat(failure.detail()).isEqualTo(detail);
    }
}
