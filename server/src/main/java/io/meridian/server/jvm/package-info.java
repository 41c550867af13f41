// SPDX-License-Identifier: Apache-2.0
/**
 * Tunes the running JVM: returns unused heap to the operating system, and watches the JIT compiler's warm-up.
 *
 * <p>{@link io.meridian.server.jvm.G1Trimmer} serves nodes, and {@link io.meridian.server.jvm.SerialTrimmer} edges.
 */
@NullMarked
package io.meridian.server.jvm;

import org.jspecify.annotations.NullMarked;
