// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MutantsTest {
    @Test
    void everyMutantStillFitsTheSources() throws IOException {
        Path folder = SourceTree.ROOT.resolve("simulation/mutants");
        assertThat(Mutant.namesIn(folder)).isNotEmpty();

        for (String name : Mutant.namesIn(folder)) {
            Mutant mutant = Mutant.read(folder, name);
            Map<String, String> changed = mutant.applyTo(SourceTree.ROOT);

            assertThat(mutant.description().contains("\nSurvives: "))
                    .as(name + " has a plan, or says why it survives")
                    .isNotEqualTo(Files.exists(folder.resolve(name + ".json")));
            assertThat(changed).as(name).isNotEmpty();
            for (Map.Entry<String, String> source : changed.entrySet()) {
                assertThat(source.getValue()).isNotEqualTo(Files.readString(SourceTree.ROOT.resolve(source.getKey())));
            }
        }
    }
}
