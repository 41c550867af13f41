// SPDX-License-Identifier: Apache-2.0
/**
 * Backups of groups, their log archive, and point-in-time recovery from both (ADR 0053); start at {@code GroupBackups}
 * for writing and at {@code Recovery} for reading. {@code SharedFiles} has the protocol by which backups share files.
 */
@NullMarked
package io.meridian.store.backup;

import org.jspecify.annotations.NullMarked;
