// SPDX-License-Identifier: Apache-2.0
/**
 * Deterministic simulation of whole clusters: unchanged nodes, with the real JRaft, gRPC and Netty, on one thread and
 * in virtual time.
 *
 * <p>Start reading at {@link io.meridian.simulation.SimulateCommand}.
 */
@NullMarked
package io.meridian.simulation;

import org.jspecify.annotations.NullMarked;
