// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.DatabaseMap;
import io.meridian.metadata.Names;
import io.meridian.proto.DatabaseRecord;
import io.meridian.proto.UserRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordRulesTest {
    private static DatabaseRecord record(long revision, String label, long tokenGeneration) {
        return DatabaseRecord.newBuilder()
                .setRevision(revision)
                .setLabel(label)
                .setTokenGeneration(tokenGeneration)
                .addUsers(UserRecord.newBuilder().setTokenSha256("token " + tokenGeneration))
                .build();
    }

    @Test
    void anyLabelYieldsAValidName() {
        assertThat(RecordRules.nameOf("My Redis!", 70_000)).isEqualTo("my-redis-70000");
        assertThat(RecordRules.nameOf("日本語", 70_000)).isEqualTo("db-70000");
        for (String label : List.of("-", "a".repeat(100), "a".repeat(39) + " b", "../..", "İß", "a+b/c")) {
            assertThat(RecordRules.nameOf(label, DatabaseMap.IDS_MAX - 1)).matches(Names::isName);
        }
    }

    @Test
    void theHigherRevisionWins() {
        assertThat(RecordRules.merge(record(3, "a", 1), record(4, "b", 2))).isEqualTo(record(4, "b", 2));
        assertThat(RecordRules.merge(record(4, "a", 2), record(3, "b", 1))).isEqualTo(record(4, "a", 2));
        assertThat(RecordRules.merge(record(4, "a", 2), record(4, "a", 2))).isEqualTo(record(4, "a", 2));
    }

    @Test
    void divergedVersionsKeepTheLaterTokensAndSupersedeBoth() {
        assertThat(RecordRules.merge(record(5, "a", 1), record(3, "b", 2))).isEqualTo(record(6, "a", 2));
        assertThat(RecordRules.merge(record(3, "a", 9), record(5, "b", 2))).isEqualTo(record(6, "b", 9));
        assertThat(RecordRules.merge(record(3, "a", 1), record(3, "b", 1))).isEqualTo(record(4, "a", 1));
    }
}
