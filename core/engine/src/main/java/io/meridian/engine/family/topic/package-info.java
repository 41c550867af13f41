// SPDX-License-Identifier: Apache-2.0
/**
 * The commands of topics, and the list of the operations that the internal ones carry.
 *
 * <p>Start reading at {@link io.meridian.engine.family.topic.TopicCommands}.
 */
@NullMarked
package io.meridian.engine.family.topic;

import org.jspecify.annotations.NullMarked;
