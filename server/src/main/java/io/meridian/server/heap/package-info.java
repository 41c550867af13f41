// SPDX-License-Identifier: Apache-2.0
/**
 * Returns unused heap to the operating system, which the JVM's collectors are slow to do by themselves.
 *
 * <p>{@link io.meridian.server.heap.G1Trimmer} serves nodes, and {@link io.meridian.server.heap.SerialTrimmer} edges.
 */
@NullMarked
package io.meridian.server.heap;

import org.jspecify.annotations.NullMarked;
