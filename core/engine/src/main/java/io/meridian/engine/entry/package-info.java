// SPDX-License-Identifier: Apache-2.0
/**
 * The encoding of log entries and command batches, and the interfaces through which other modules use a group.
 *
 * <p>Start reading at {@link io.meridian.engine.entry.CommandBatch} for the encoding, and at
 * {@link io.meridian.engine.entry.Replica} for the interfaces.
 */
@NullMarked
package io.meridian.engine.entry;

import org.jspecify.annotations.NullMarked;
