// SPDX-License-Identifier: Apache-2.0
/**
 * What a database and its clients may use: memory, requests, connections and time.
 *
 * <p>Start reading at {@link io.meridian.metadata.limit.Limit}.
 */
@NullMarked
package io.meridian.metadata.limit;

import org.jspecify.annotations.NullMarked;
