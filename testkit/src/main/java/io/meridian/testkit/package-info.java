// SPDX-License-Identifier: Apache-2.0
/**
 * What tests, the chaos harness and the benchmarks share. It imports no product code, and is not in the distribution.
 *
 * <p>{@link io.meridian.testkit.Await} waits for conditions, and {@link io.meridian.testkit.Ports} allocates ports.
 * {@link io.meridian.testkit.Program} runs a program to completion, and {@link io.meridian.testkit.ServerProcess} runs
 * one in the background. {@link io.meridian.testkit.TcpProxy} delays, cuts or drops traffic.
 * {@link io.meridian.testkit.Prerequisites} decides what a missing tool means, and
 * {@link io.meridian.testkit.SourceTree} finds files of the project from any module.
 */
@NullMarked
package io.meridian.testkit;

import org.jspecify.annotations.NullMarked;
