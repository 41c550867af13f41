// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.entry.Replica;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Uses stand-in replicas, because test clusters have all groups at the same feature level. */
final class MoveAttemptTest {
    @Test
    void keysDoNotMoveToAGroupWithALowerFeatureLevel() {
        assertThatThrownBy(() -> MoveAttempt.requireLevel(at("us/0", 2), at("eu/1", 1)))
                .hasMessage(
                        "group eu/1 is at feature level 1, and us/0 at 2: to upgrade it is waiting for ap-1 (not connected)");
        assertThatCode(() -> {
                    MoveAttempt.requireLevel(at("us/0", 2), at("eu/1", 2));
                    MoveAttempt.requireLevel(at("us/0", 1), at("eu/1", 2));
                })
                .doesNotThrowAnyException();
    }

    private static Replica at(String group, int level) {
        return (Replica) Proxy.newProxyInstance(
                Replica.class.getClassLoader(),
                new Class<?>[] {Replica.class},
                (_, method, _) -> switch (method.getName()) {
                    case "group" -> group;
                    case "featureLevel" -> level;
                    case "nodesBelowLevel" -> List.of("ap-1 (not connected)");
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }
}
