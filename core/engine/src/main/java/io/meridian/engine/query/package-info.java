// SPDX-License-Identifier: Apache-2.0
/**
 * What a query outside a log entry exchanges with the thread that runs it.
 *
 * <p>Start reading at {@link io.meridian.engine.query.ReadContext}.
 */
@NullMarked
package io.meridian.engine.query;

import org.jspecify.annotations.NullMarked;
