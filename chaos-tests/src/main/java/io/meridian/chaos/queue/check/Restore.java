// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.queue.check;

/**
 * The times of a backup and of its restore. The restore point lies between the backup's start and its end.
 *
 * @param wasPaused whether the queue reported itself paused each time it was asked between the restore and the resume
 */
public record Restore(
        long backupStartMillis, long backupEndMillis, long restoreEndMillis, long resumeMillis, boolean wasPaused) {}
