// SPDX-License-Identifier: Apache-2.0
/**
 * Replicated records that a database keeps besides its keys: idempotency keys, daily usage and import progress.
 *
 * <p>The metadata group's document and records are here too, each group's copies of those records, and the removal
 * history for WATCH. Start reading at {@link io.meridian.engine.database.IdempotencyTable}.
 */
@NullMarked
package io.meridian.engine.database;

import org.jspecify.annotations.NullMarked;
