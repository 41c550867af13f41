// SPDX-License-Identifier: Apache-2.0
/**
 * Command logic that hashes, sets and sorted sets share: scanning, random picks and removal of members.
 *
 * <p>Start reading at {@link io.meridian.engine.collection.ScanOptions}.
 */
@NullMarked
package io.meridian.engine.collection;

import org.jspecify.annotations.NullMarked;
