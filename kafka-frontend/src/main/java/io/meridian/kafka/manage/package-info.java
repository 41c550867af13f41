// SPDX-License-Identifier: Apache-2.0
/**
 * What the management API does with a database's topics, records and consumer groups. Its public types and exceptions
 * include none of Kafka's.
 *
 * <p>Start reading at {@link io.meridian.kafka.manage.TopicManagement}.
 */
@NullMarked
package io.meridian.kafka.manage;

import org.jspecify.annotations.NullMarked;
