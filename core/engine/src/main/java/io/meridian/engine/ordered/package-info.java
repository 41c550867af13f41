// SPDX-License-Identifier: Apache-2.0
/**
 * The hidden keyspace: an ordered key-value store in each database, in which services such as the queue keep their
 * state (ADR 0086). Its keys are saved, compared, moved and woken like others, but no Redis command sees them.
 *
 * <p>Start reading at {@link io.meridian.engine.ordered.Tables}.
 */
@NullMarked
package io.meridian.engine.ordered;

import org.jspecify.annotations.NullMarked;
