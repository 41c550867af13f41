// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.placement.KeyOwnership;
import io.meridian.engine.placement.KeyOwnership.Stage;
import io.meridian.engine.placement.Layout;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which copy keys fall back to when failovers have left each group at a different step of a move. */
final class KeyCopiesTest {
    private static final Layout IN_A = Layout.first("a/0");
    private static final Layout IN_B = IN_A.moved(Bytes.EMPTY, "b/0");
    private static final Layout IN_C = IN_B.moved(Bytes.EMPTY, "c/0");
    private static final Layout BACK_IN_A = IN_B.moved(Bytes.EMPTY, "a/0");

    @Test
    void nothingIsMissingAfterAMoveOrInTheMiddleOfASwitch() {
        assertThat(copies(IN_B, left("a/0", IN_A, IN_B), settled("b/0", IN_B)).gaps())
                .isEmpty();
        assertThat(copies(IN_B, settled("a/0", IN_A), settled("b/0", IN_B)).gaps())
                .isEmpty();
        assertThat(copies(IN_A, left("a/0", IN_A, IN_B), settled("b/0", IN_A)).gaps())
                .isEmpty();
    }

    @Test
    void theNewestOfSeveralOldCopiesIsChosen() {
        Layout next = copies(IN_C, settled("a/0", IN_A), left("b/0", IN_B, IN_C), settled("c/0", IN_A))
                .fallback(owner -> owner);

        assertThat(next.main()).isEqualTo("b/0");
        assertThat(next.generation()).isEqualTo(3);
    }

    @Test
    void aStateFromBeforeTheKeysLeftIsNotMistakenForTheirReturn() {
        KeyCopies copies = copies(BACK_IN_A, settled("a/0", IN_A), left("b/0", IN_B, BACK_IN_A));

        assertThat(copies.fallback(owner -> owner).main()).isEqualTo("b/0");
    }

    @Test
    void onlyTheMissingPrefixFallsBack() {
        Layout one = IN_A.moved(Bytes.of("p:"), "b/0");
        Layout two = one.moved(Bytes.of("p:q:"), "c/0");

        Layout next = copies(two, left("a/0", IN_A, one), settled("b/0", IN_A), settled("c/0", two))
                .fallback(owner -> owner);

        assertThat(Stream.of("k", "p:k", "p:q:k").map(key -> next.groupOf(Bytes.of(key))))
                .containsExactly("a/0", "a/0", "c/0");
    }

    @Test
    void keysWithoutACopyStayWithTheirOwner() {
        KeyCopies copies = copies(IN_A, settled("a/0", IN_B), settled("b/0", IN_A));

        assertThat(copies.gaps()).containsExactly(new KeyCopies.Gap(Bytes.EMPTY, "b/0", Optional.empty()));
        assertThat(copies.fallback(owner -> owner)).isEqualTo(IN_B);
    }

    private static KeyCopies copies(Layout known, KeyOwnership... ownerships) {
        return new KeyCopies(known, Stream.of(ownerships).collect(Collectors.toMap(KeyOwnership::group, one -> one)));
    }

    private static KeyOwnership settled(String group, Layout layout) {
        return new KeyOwnership(group, layout, layout, Stage.SETTLED, 1, 0);
    }

    private static KeyOwnership left(String group, Layout layout, Layout next) {
        return new KeyOwnership(group, layout, next, Stage.LEFT, 2, 0);
    }
}
