// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Parser;
import io.meridian.proto.ApiKeyRecord;
import io.meridian.proto.AuditEntryRecord;
import io.meridian.proto.TeamRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The stored records as version 0.3.0 wrote them. */
final class StoredTest {
    private static <T> T parse(Parser<T> parser, String hex) {
        return Stored.parse(parser, ByteString.fromHex(hex));
    }

    @Test
    void aTeamKeepsItsMembersAndRoles() {
        TeamRecord team = parse(
                TeamRecord.parser(),
                "0a0174120573686f70731a0a0a016112056f776e65721a0c0a0162120766696e616e636520072801");

        assertThat(List.of(team.getId(), team.getName(), team.getCreatedMillis(), team.getCopyCc()))
                .containsExactly("t", "shops", 7L, true);
        assertThat(Teams.ownerOf(team)).isEqualTo("a");
        assertThat(Teams.roleOf(team, "b")).contains(TeamRole.FINANCE);
    }

    @Test
    void anApiKeyKeepsItsScope() {
        ApiKeyRecord key = parse(ApiKeyRecord.parser(), "0a016b120263691a01612201742a02616230013807");

        assertThat(List.of(key.getId(), key.getName(), key.getAccount(), key.getKeySha256()))
                .containsExactly("k", "ci", "a", "ab");
        assertThat(ApiKeys.ownerOf(key)).isEqualTo("team:t");
        assertThat(key.getReadOnly()).isTrue();
        assertThat(key.getCreatedMillis()).isEqualTo(7);
    }

    @Test
    void anAuditEntryKeepsItsFields() {
        AuditEntryRecord entry =
                parse(AuditEntryRecord.parser(), "0a013112016118072201622a0163320164380b4201654a0166520167");

        assertThat(entry)
                .isEqualTo(AuditEntryRecord.newBuilder()
                        .setId("1")
                        .setOwner("a")
                        .setTimeMillis(7)
                        .setActor("b")
                        .setSource("c")
                        .setAddress("d")
                        .setAction(11)
                        .setActionName("e")
                        .setEntity("f")
                        .setDetail("g")
                        .build());
    }
}
