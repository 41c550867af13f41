// SPDX-License-Identifier: Apache-2.0
/**
 * The endpoints that accept messages, and those of the signing keys.
 *
 * <p>Start reading at {@link io.meridian.queue.publish.PublishEndpoints}.
 */
@NullMarked
package io.meridian.queue.publish;

import org.jspecify.annotations.NullMarked;
