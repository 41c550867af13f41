// SPDX-License-Identifier: Apache-2.0
/**
 * Gets the segments that a replica lacks from other replicas: for a read at once, and for its own files in the
 * background. Also verifies the files, and tells which replicas are complete.
 *
 * <p>Start reading at {@link io.meridian.store.segment.repair.NodeRepair}.
 */
@NullMarked
package io.meridian.store.segment.repair;

import org.jspecify.annotations.NullMarked;
