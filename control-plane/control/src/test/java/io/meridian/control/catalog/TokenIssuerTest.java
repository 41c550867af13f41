// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.metadata.AccessToken;
import io.meridian.metadata.DatabaseToken;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.UserRecord;
import io.meridian.time.NodeClock;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TokenIssuerTest {
    private static final TokenIssuer KEYED = new TokenIssuer(Optional.of(AccessToken.of("key")), NodeClock.ofSystem());

    private final DatabaseRecord.Builder record = DatabaseRecord.newBuilder()
            .setId(70_000)
            .setUuid("uuid")
            .addUsers(UserRecord.newBuilder().setName("default"))
            .addUsers(UserRecord.newBuilder().setName("default_ro"));

    /** If the derivation changed, nodes could no longer show the tokens of existing databases. */
    @Test
    void theDerivationDoesNotChange() {
        record.setTokenGeneration(Long.MAX_VALUE - 1);

        assertThat(KEYED.issue(record).standard()).hasValue("mdb_70000_tWyVgfmr_qrHTlBHyRcUhXU6JzPlReI0bk2YSzZY13M");
    }

    @Test
    void onlyANodeWithTheSameKeyShowsTokensAgain() {
        DatabaseTokens issued = KEYED.issue(record);

        assertThat(KEYED.recover(record.build())).isEqualTo(issued);
        assertThat(new TokenIssuer(Optional.of(AccessToken.of("other")), NodeClock.ofSystem())
                        .recover(record.build())
                        .byUser())
                .isEmpty();
        assertThat(new TokenIssuer(Optional.empty(), NodeClock.ofSystem())
                        .recover(record.build())
                        .byUser())
                .isEmpty();
        assertThat(record.build() + " " + issued).doesNotContain(issued.byUser().values());
    }

    @Test
    void everyTokenIsNewAndNamesItsDatabase() {
        List<String> tokens = Stream.of(KEYED, KEYED, new TokenIssuer(Optional.empty(), NodeClock.ofSystem()))
                .flatMap(issuer -> issuer.issue(record).byUser().values().stream())
                .toList();

        assertThat(tokens).hasSize(6).doesNotHaveDuplicates();
        tokens.forEach(token -> assertThat(DatabaseToken.idOf(Bytes.of(token))).hasValue(70_000));
        assertThat(DatabaseToken.idOf(Bytes.of(tokens.getFirst() + "x"))).isEmpty();
        assertThat(KEYED.recover(record.build()).byUser()).isEmpty();
    }
}
