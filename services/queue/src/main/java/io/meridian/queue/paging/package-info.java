// SPDX-License-Identifier: Apache-2.0
/**
 * What all lists and bulk operations share: their parameters, pages and cursors.
 *
 * <p>Start reading at {@link io.meridian.queue.paging.Parameters} and {@link io.meridian.queue.paging.Page}.
 */
@NullMarked
package io.meridian.queue.paging;

import org.jspecify.annotations.NullMarked;
