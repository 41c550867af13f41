// SPDX-License-Identifier: Apache-2.0
/**
 * Read indexes, regional quorums, and the staleness probes behind bounded reads; start at {@code ReplicaVisibility}.
 */
@NullMarked
package io.meridian.store.read;

import org.jspecify.annotations.NullMarked;
