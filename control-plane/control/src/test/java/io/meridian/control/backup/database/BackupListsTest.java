// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.proto.BackupListRecord;
import io.meridian.proto.BackupPartRecord;
import io.meridian.proto.BackupRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The expiry of daily backups. */
class BackupListsTest {
    /** The days whose backups remain if two are kept, given the bytes of records that each day's backup lacks. */
    private static List<String> keptOf(long... lostBytes) {
        BackupListRecord.Builder list = BackupListRecord.newBuilder();
        for (int day = 0; day < lostBytes.length; day++) {
            list.addBackups(BackupRecord.newBuilder()
                    .setId("" + day)
                    .setIsDaily(true)
                    .setState(BackupRecord.State.COMPLETED)
                    .addParts(BackupPartRecord.newBuilder().setLostBytes(lostBytes[day])));
        }
        return BackupLists.in(BackupLists.withoutExpired(list.build(), 2), BackupRecord.State.COMPLETED)
                .map(BackupRecord::getId)
                .toList();
    }

    @Test
    void aDailyBackupThatAFailoverInterruptedExpiresLikeACompletedOne() {
        BackupRecord.Builder daily = BackupRecord.newBuilder().setIsDaily(true);
        BackupListRecord list = BackupLists.failed(
                BackupListRecord.newBuilder()
                        .addBackups(daily.setId("old"))
                        .addBackups(daily.setId("new").setCreatedMillis(1).setState(BackupRecord.State.COMPLETED))
                        .build(),
                "old",
                BackupLists.FAILED_OVER);

        assertThat(BackupLists.withoutExpired(list, 2)).isEqualTo(list);
        assertThat(BackupLists.in(BackupLists.withoutExpired(list, 1), BackupRecord.State.DELETING))
                .map(BackupRecord::getId)
                .containsExactly("old");
    }

    @Test
    void theLastBackupThatLacksFewerRecordsDoesNotExpire() {
        assertThat(keptOf(0, 0, 0, 0)).containsExactly("2", "3");
        assertThat(keptOf(0, 0, 0, 9)).containsExactly("2", "3");
        assertThat(keptOf(0, 0, 9, 9, 9)).containsExactly("1", "3", "4");
        assertThat(keptOf(0, 9, 9, 0)).containsExactly("2", "3");
    }
}
