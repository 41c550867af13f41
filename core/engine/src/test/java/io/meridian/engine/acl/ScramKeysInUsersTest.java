// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.command.Command;
import io.meridian.engine.family.AllCommands;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ScramKeysInUsersTest {
    private static final Bytes NAME = Bytes.of("app");

    private static AclUser withPassword(AclUser user, String password) {
        return user.with(List.of(Bytes.of(">" + password)))
                .withScramKeys(Map.of(AclUser.digestOf(Bytes.of(password)), Bytes.of(new byte[] {0, -1, '\n'})));
    }

    @Test
    void keysAreEncodedButNotShown() {
        AclUser user = withPassword(AclUser.NEW, "secret");
        assertThat(user.scramKeys()).hasSize(1);
        assertThat(AclUsers.configuredIn(AclUsers.encoded(Map.of(NAME, user)))).isEqualTo(Map.of(NAME, user));
        assertThat(user.text())
                .isEqualTo(AclUser.NEW.with(List.of(Bytes.of(">secret"))).text());
    }

    @Test
    void keysGoWithTheirPassword() {
        AclUser user = withPassword(AclUser.NEW, "secret");
        for (String rule : List.of("<secret", "resetpass", "nopass", "reset")) {
            assertThat(user.with(List.of(Bytes.of(rule))).scramKeys()).as(rule).isEmpty();
        }
        assertThat(user.with(List.of(Bytes.of("off"), Bytes.of("+get"))).scramKeys())
                .isEqualTo(user.scramKeys());
    }

    @Test
    void onlyTheNewestPasswordsKeepTheirKeys() {
        AclUser user = AclUser.NEW;
        for (int i = 0; i <= AclUser.SCRAM_PASSWORDS_MAX; i++) {
            user = withPassword(user, "secret-" + i);
        }
        assertThat(user.scramKeys())
                .hasSize(AclUser.SCRAM_PASSWORDS_MAX)
                .doesNotContainKey(user.passwords().getFirst());
    }

    @Test
    void aCommandWithKeysNeedsLevelThree() {
        Args line = Args.of("ACL", "SETUSER", "app", "on");
        Command.Write command = (Command.Write) AllCommands.TABLE.require(line);
        Bytes configured = AclUsers.encoded(Map.of(NAME, AclUser.NEW));
        line.attach(configured);
        var _ = command.parser().parse(line);
        assertThat(line.featureLevel()).isLessThan(FeatureLevels.LEVEL_3);

        line.attach(AclUsers.withScramKeys(
                configured, withPassword(AclUser.NEW, "secret").scramKeys()));
        var _ = command.parser().parse(line);
        assertThat(line.featureLevel()).isEqualTo(FeatureLevels.LEVEL_3);
    }
}
