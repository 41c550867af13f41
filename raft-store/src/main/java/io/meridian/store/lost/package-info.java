// SPDX-License-Identifier: Apache-2.0
/**
 * The files that preserve writes lost in a failover; see ADR 0072. {@code LostWriter} writes a folder, and
 * {@code LostFolder} reads it. {@code SetAsideFolder} erases deleted databases from it.
 *
 * <pre>
 * writes                   the {@code WritesFile}: every write as the log had it, with its rights and idempotency key
 * database-0.resp          the {@code PipeFiles}: those that are safe to pipe into redis-cli
 * database-0-watched.resp  the same for transactions with WATCH
 * database-0.held          those that are never replayed, for reading
 * baselines                the {@code Baselines}: each database's last restore and token generation in the old group
 * moves                    the {@code MovesFile}: which writes a move has copied, and so are not lost
 * refused                  the {@code Refusals}: which commands the old group refused, and so are not lost
 * coverage                 whether the log still had all lost writes, and if not, whether the old state is exported
 * database-0-old-*         that export: keys, messages and records
 * replayed, skipped        the {@code ReplayProgress} of {@code admin replay-lost}
 * failed                   its record of the replayed writes that got an error
 * </pre>
 */
@NullMarked
package io.meridian.store.lost;

import org.jspecify.annotations.NullMarked;
