// SPDX-License-Identifier: Apache-2.0
/**
 * A transactional store of small records, replicated in the metadata group and cached on every node (ADR 0076). It
 * holds databases, teams, API keys, usage and lists of backups.
 *
 * <p>Start at {@link io.meridian.control.records.RecordStore}.
 */
@NullMarked
package io.meridian.control.records;

import org.jspecify.annotations.NullMarked;
