// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

final class LayoutTest {
    private static final Layout MOVED = Layout.first("a/0").moved(Bytes.EMPTY, "b/0");

    @Test
    void fencesKeepTheirEpochs() {
        Layout layout = MOVED.with(new Layout.Fence("a/0", -7, 300, 1_798_000_000_000_000L))
                .with(new Layout.Fence("b/0", 8, 2, 0));

        assertThat(Layout.decoded(Bytes.of(layout.encoded()))).isEqualTo(layout);
    }

    /** Existing logs and snapshots contain these bytes, from before fences had epochs. */
    @Test
    void epochZeroIsNotEncoded() {
        byte[] encoded = MOVED.with(new Layout.Fence("a/0", -1, 5, 0)).encoded();

        assertThat(HexFormat.of().formatHex(encoded)).isEqualTo("0103622f30" + "00" + "0103612f30ffffffffffffffff05");
    }

    @Test
    void withinAGenerationTheLaterFenceEpochWins() {
        Layout switched = MOVED.with(new Layout.Fence("a/0", 1, 300, 0));
        Layout fixed = MOVED.with(new Layout.Fence("a/0", 1, 200, 9));

        assertThat(fixed.supersedes(switched)).isTrue();
        assertThat(switched.supersedes(fixed)).isFalse();
        assertThat(fixed.supersedes(fixed)).isFalse();
        assertThat(switched.moved(Bytes.EMPTY, "c/0").supersedes(fixed)).isTrue();
    }

    @Test
    void aNonNumericEpochIsRejected() {
        byte[] encoded = MOVED.with(new Layout.Fence("a/0@x", 1, 5, 0)).encoded();

        assertThatThrownBy(() -> Layout.decoded(Bytes.of(encoded))).isInstanceOf(CorruptBytesException.class);
    }
}
