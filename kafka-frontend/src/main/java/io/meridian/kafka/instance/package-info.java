// SPDX-License-Identifier: Apache-2.0
/**
 * The consumer instances of the REST API. Each is a static member of a consumer group, which the leader of its database
 * runs between the client's calls, so that any node can take the next one.
 *
 * <p>Start reading at {@link io.meridian.kafka.instance.InstanceCalls}.
 */
@NullMarked
package io.meridian.kafka.instance;

import org.jspecify.annotations.NullMarked;
