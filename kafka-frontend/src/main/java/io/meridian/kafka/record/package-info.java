// SPDX-License-Identifier: Apache-2.0
/**
 * Reads and checks the records inside batches, with bounded memory and for every codec.
 *
 * <p>Start reading at {@link io.meridian.kafka.record.RecordCursor}.
 */
@NullMarked
package io.meridian.kafka.record;

import org.jspecify.annotations.NullMarked;
