// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.patch;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JdkPatchTest {
    @TempDir
    Path javaBase;

    @TempDir
    Path out;

    @Test
    void aJdkThatLacksAClassIsRefused() {
        assertThatThrownBy(() -> JdkPatch.generate(javaBase, out))
                .isInstanceOf(UnknownJdkException.class)
                .hasMessageContainingAll("does not support this JDK", "java/lang/VirtualThread", "Use JDK 25");
    }

    @Test
    void aJdkThatLacksAMethodIsRefused() throws IOException {
        Files.write(
                Files.createDirectories(javaBase.resolve("java/lang")).resolve("Math.class"),
                ClassFile.of().build(ClassDesc.of("java.lang.Math"), _ -> {}));

        assertThatThrownBy(() -> JdkPatch.generate(javaBase, out))
                .isInstanceOf(UnknownJdkException.class)
                .hasMessageContaining("java/lang/Math does not have exactly one method random(");
    }
}
