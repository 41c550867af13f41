// SPDX-License-Identifier: Apache-2.0
/**
 * How a long write or a long query yields the group's lock. The store implements both interfaces.
 *
 * <p>Start reading at {@link io.meridian.engine.lock.ReaderGate}.
 */
@NullMarked
package io.meridian.engine.lock;

import org.jspecify.annotations.NullMarked;
