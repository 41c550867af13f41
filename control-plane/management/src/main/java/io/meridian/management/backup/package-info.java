// SPDX-License-Identifier: Apache-2.0
/** The management API's endpoints for the backups of one database; start at {@code BackupEndpoints}. */
@NullMarked
package io.meridian.management.backup;

import org.jspecify.annotations.NullMarked;
