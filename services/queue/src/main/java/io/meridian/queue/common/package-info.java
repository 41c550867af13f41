// SPDX-License-Identifier: Apache-2.0
/**
 * What the queue's API and its dispatcher both need to know about a database.
 *
 * <p>Start reading at {@link io.meridian.queue.common.QueuePolicy}.
 */
@NullMarked
package io.meridian.queue.common;

import org.jspecify.annotations.NullMarked;
