// SPDX-License-Identifier: Apache-2.0
/**
 * TCP in memory, with latency, backpressure and partitions, behind the JDK's {@code SelectorProvider}.
 *
 * <p>Start reading at {@link io.meridian.simulation.network.Network}.
 */
@NullMarked
package io.meridian.simulation.network;

import org.jspecify.annotations.NullMarked;
