// SPDX-License-Identifier: Apache-2.0
/**
 * The leader's scheduler for time-driven work, such as retention.
 *
 * <p>Start reading at {@link io.meridian.kafka.maintenance.Maintenance}.
 */
@NullMarked
package io.meridian.kafka.maintenance;

import org.jspecify.annotations.NullMarked;
