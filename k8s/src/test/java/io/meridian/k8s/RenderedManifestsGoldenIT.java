// SPDX-License-Identifier: Apache-2.0
package io.meridian.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the output of kubectl kustomize with the golden files. {@code -Dgolden.update} rewrites them. */
class RenderedManifestsGoldenIT {
    static Stream<Path> sources() {
        return Manifests.SOURCES.stream();
    }

    @ParameterizedTest
    @MethodSource("sources")
    void matchesTheGoldenFile(Path source) throws IOException, InterruptedException {
        Program.Result result =
                Program.run(List.of(Tools.kubectl().toString(), "kustomize", source.toString()), Map.of());

        assertThat(result.status()).as(result.output()).isZero();
        Path golden = Manifests.golden(source);
        if (System.getProperty("golden.update") != null) {
            Files.createDirectories(golden.getParent());
            Files.writeString(golden, result.output());
        }
        assertThat(result.output()).isEqualTo(Files.readString(golden));
    }

    @Test
    void requiredFieldsArePresentAndCorrectlyTyped() throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(Tools.script("validate.mjs"));
        Manifests.names()
                .forEach(name -> command.add(Manifests.golden(Path.of(name)).toString()));

        Program.Result result = Program.run(command, Map.of());

        assertThat(result.output().strip().lines().reduce("", (_, last) -> last))
                .isEqualTo("48 of 48 objects are valid");
        assertThat(result.status()).isZero();
    }
}
