// SPDX-License-Identifier: Apache-2.0
/**
 * Backup and restore. {@code Backups} takes backups and archives the log on a running node; {@code BackupReader} lists,
 * checks and restores them offline. {@code RestoreDrills} runs that check on a schedule.
 *
 * <p>A group's files are in {@code CLUSTER/GROUP/INCARNATION} of the target. Besides each interval, a leader takes a
 * backup when the configured databases change, after a gap in the archive, and after a move has brought in topics,
 * whose records do not pass through its log. A clock that jumps ahead causes no extra pruning, unless it is still wrong
 * at the next backup.
 *
 * <p>A restore follows the history of the last failover that was not abandoned, for which leaders record their topology
 * version beside the archive. To find later moves, it reads every group's archive since its last backup, and the
 * metadata group's since the restore point. It rolls back a move that the new group had not completed.
 */
@NullMarked
package io.meridian.control.backup;

import org.jspecify.annotations.NullMarked;
