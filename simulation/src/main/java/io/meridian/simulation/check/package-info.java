// SPDX-License-Identifier: Apache-2.0
/**
 * The invariants, and the record of a scenario that they are checked against.
 *
 * <p>{@link io.meridian.simulation.check.ReplicaWatch} checks each entry that a replica applies, and {@link
 * io.meridian.simulation.check.WriteCheck} checks what the databases hold at the end.
 */
@NullMarked
package io.meridian.simulation.check;

import org.jspecify.annotations.NullMarked;
