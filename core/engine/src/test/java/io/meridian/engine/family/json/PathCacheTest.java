// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.family.json.path.JsonPath;
import io.meridian.engine.family.json.path.PathParser;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class PathCacheTest {
    private final PathCache paths = new PathCache();

    @Test
    void pathIsParsedOnceAndOutlivesItsCommandBuffer() {
        byte[] arguments = Bytes.of("$.users.city").toArray();
        JsonPath first = paths.of(Bytes.of(arguments));
        Arrays.fill(arguments, (byte) 'x');

        assertThat(paths.of(Bytes.of("$.users.city")))
                .isSameAs(first)
                .isEqualTo(PathParser.parse(Bytes.of("$.users.city")));
    }

    @Test
    void pathsInTheSameSlotAreDistinguished() {
        for (int i = 0; i < 10_000; i++) {
            Bytes text = Bytes.of("$.a" + i % 1_000);
            assertThat(paths.of(text)).isEqualTo(PathParser.parse(text));
        }
    }

    @Test
    void longPathIsNotCached() {
        Bytes text = Bytes.of("$." + "a".repeat(1_000));

        assertThat(paths.of(text)).isNotSameAs(paths.of(text));
    }

    @Test
    void invalidUtf8IsRejectedEveryTime() {
        Bytes broken = Bytes.of(new byte[] {'$', '[', '"', -1, '"', ']'});
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> paths.of(broken))
                    .isInstanceOf(CommandException.class)
                    .hasMessageContaining("UTF-8");
        }
    }
}
