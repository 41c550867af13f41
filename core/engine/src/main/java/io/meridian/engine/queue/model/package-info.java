// SPDX-License-Identifier: Apache-2.0
/**
 * The queue's immutable records, and the parsers that both the HTTP API and Redis commands use.
 *
 * <p>The records are stored and logged through {@link io.meridian.engine.codec.Codec}, so their declarations are a
 * format. Times are milliseconds of the agreed wall clock; 0 and the empty string mean "not set". The parsers of
 * QUEUE.PUBLISH run on every replica, so changing what they accept needs a feature level. Start reading at
 * {@link io.meridian.engine.queue.model.MessageSpec}.
 */
@NullMarked
package io.meridian.engine.queue.model;

import org.jspecify.annotations.NullMarked;
