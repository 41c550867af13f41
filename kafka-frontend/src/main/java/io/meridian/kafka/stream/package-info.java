// SPDX-License-Identifier: Apache-2.0
/**
 * Lets Redis clients read partitions with the stream commands.
 *
 * <p>Start reading at {@link io.meridian.kafka.stream.PartitionStreams}.
 */
@NullMarked
package io.meridian.kafka.stream;

import org.jspecify.annotations.NullMarked;
