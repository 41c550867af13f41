// SPDX-License-Identifier: Apache-2.0
/**
 * The JSON of the queue's API: parsing request bodies, and the parts of responses that several endpoints share.
 *
 * <p>Start reading at {@link io.meridian.queue.json.Json}.
 */
@NullMarked
package io.meridian.queue.json;

import org.jspecify.annotations.NullMarked;
