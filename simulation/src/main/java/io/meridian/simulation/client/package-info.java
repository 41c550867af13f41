// SPDX-License-Identifier: Apache-2.0
/** Minimal RESP and HTTP on the simulated network. Nothing here retries, so each outcome is known exactly. */
@NullMarked
package io.meridian.simulation.client;

import org.jspecify.annotations.NullMarked;
