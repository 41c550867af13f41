// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class AclUsersTest {
    private static final Bytes BOB = Bytes.of("bob");

    /**
     * Configuration is rolled out node by node, so a deletion must also hold on nodes that still have the user
     * configured.
     */
    @Test
    void aDeletedConfiguredUserStaysDeletedOnAllNodes() {
        Map<Bytes, AclUser> configured = Map.of(BOB, AclUser.NEW.with(List.of(Bytes.of("on"))));
        AclUsers users = new AclUsers();
        users.put(BOB, AclUser.NEW, configured);

        assertThat(users.remove(BOB, Map.of())).isTrue();
        assertThat(AclUsers.readFrom(new ByteReader(users.encoded())).all(configured))
                .isEmpty();

        users.put(BOB, AclUser.NEW.createdAt(7), Map.of());
        assertThat(users.remove(BOB, Map.of())).isTrue();
        assertThat(users.all(configured)).isEmpty();
    }

    @Test
    void deletingAnUnconfiguredUserLeavesNoTombstone() {
        AclUsers users = new AclUsers();
        users.put(BOB, AclUser.NEW.createdAt(7), Map.of());

        assertThat(users.remove(BOB, Map.of())).isTrue();
        assertThat(users.remove(BOB, Map.of())).isFalse();
        assertThat(users.isEmpty()).isTrue();
    }
}
