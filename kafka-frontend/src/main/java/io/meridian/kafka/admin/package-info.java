// SPDX-License-Identifier: Apache-2.0
/**
 * The requests that create, configure, describe and delete topics.
 *
 * <p>Start reading at {@link io.meridian.kafka.admin.TopicAdmin}.
 */
@NullMarked
package io.meridian.kafka.admin;

import org.jspecify.annotations.NullMarked;
