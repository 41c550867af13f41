// SPDX-License-Identifier: Apache-2.0
package io.meridian.metadata.scram;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import org.junit.jupiter.api.Test;

class ScramKeysTest {
    private static final byte[] MESSAGE = {1, 2, 3};

    private static boolean accepts(ScramKeys keys, Scram scram, Bytes password, Bytes salt) {
        byte[] proof = scram.hmac(
                scram.saltedPassword(password.toArray(), salt),
                Bytes.of("Client Key").toArray());
        Scram.xorInto(proof, scram.hmac(scram.hash(proof), MESSAGE));
        return keys.verify(scram, salt, MESSAGE, proof).isPresent();
    }

    @Test
    void keysFitTheirOwnSaltAndTheCommonOneAndStartWithThoseOfTheOldFormat() {
        Bytes password = Bytes.of("secret");
        ScramKeys keys = ScramKeys.of(password);
        ScramKeys old = new ScramKeys(keys.encoded().slice(0, 192));

        assertThat(old.salt()).isEmpty();
        for (Scram scram : Scram.values()) {
            assertThat(accepts(keys, scram, password, keys.salt().orElseThrow()))
                    .isTrue();
            assertThat(accepts(keys, scram, password, Scram.SALT)).isTrue();
            assertThat(accepts(old, scram, password, Scram.SALT)).isTrue();
            assertThat(accepts(keys, scram, password, ScramKeys.newSalt())).isFalse();
            assertThat(accepts(keys, scram, Bytes.of("wrong"), keys.salt().orElseThrow()))
                    .isFalse();
        }
    }

    @Test
    void aLongPasswordHasKeysOnlyForSha512() {
        Bytes password = Bytes.of("x".repeat(65));
        ScramKeys keys = ScramKeys.of(password);

        for (Bytes salt : new Bytes[] {Scram.SALT, keys.salt().orElseThrow()}) {
            assertThat(accepts(keys, Scram.SHA_512, password, salt)).isTrue();
            assertThat(accepts(keys, Scram.SHA_256, password, salt)).isFalse();
        }
    }
}
