// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Replays the fuzzer's seeds and findings, without the fuzzer. */
final class CorpusTest {
    @ParameterizedTest
    @FieldSource("io.meridian.index.fuzz.Target#ALL")
    void seedsSucceedAndFindingsCauseNoFault(String name) {
        try (Target target = Target.named(name)) {
            List<Executable> checks = new ArrayList<>();
            for (byte[] seed : target.seeds()) {
                String line = target.lineOf(seed);
                checks.add(() -> assertNull(assertDoesNotThrow(() -> target.run(seed), line), line));
            }
            for (String line : Corpus.named(name).findings()) {
                checks.add(() -> assertDoesNotThrow(() -> target.run(target.inputOf(line)), line));
            }
            assertAll(checks);
        }
    }
}
