// SPDX-License-Identifier: Apache-2.0
/**
 * Backups of one managed database, and their restore into a running cluster (ADR 0084). {@code DatabaseBackups} records
 * the requests, and {@code BackupJobs} carries them out on the leaders of the databases' groups.
 */
@NullMarked
package io.meridian.control.backup.database;

import org.jspecify.annotations.NullMarked;
