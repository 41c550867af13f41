// SPDX-License-Identifier: Apache-2.0
/**
 * What clients learn of brokers, topics and their leaders. That only steers them: any node serves any request.
 *
 * <p>Start reading at {@link io.meridian.kafka.cluster.Brokers}.
 */
@NullMarked
package io.meridian.kafka.cluster;

import org.jspecify.annotations.NullMarked;
