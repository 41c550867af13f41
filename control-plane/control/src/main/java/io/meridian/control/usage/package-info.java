// SPDX-License-Identifier: Apache-2.0
/**
 * Usage, billing and statistics by database (ADR 0083). {@link io.meridian.control.usage.UsageReader} collects the
 * daily usage that groups replicate, and {@link io.meridian.control.usage.Statements} prices it.
 * {@link io.meridian.control.usage.ActivityRecorder} keeps each node's short time series, and
 * {@link io.meridian.control.usage.ClusterStatistics} merges them.
 */
@NullMarked
package io.meridian.control.usage;

import org.jspecify.annotations.NullMarked;
