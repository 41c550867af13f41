// SPDX-License-Identifier: Apache-2.0
/**
 * Generates the bytecode that puts the JDK, the libraries and the product under the simulator's control.
 *
 * <p>{@link io.meridian.simulation.patch.JdkPatch} writes the changed classes of {@code java.base}, and {@link
 * io.meridian.simulation.patch.RewritingLoader} changes all others as it loads them.
 */
@NullMarked
package io.meridian.simulation.patch;

import org.jspecify.annotations.NullMarked;
