// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the topics' rows outside a group: in a backup, or in a copy that a move or a failover has left behind.
 *
 * <p>Each class takes all hidden keys of a database with their values, and ignores those of other parts. Start reading
 * at {@link io.meridian.engine.topic.saved.SavedTopics}.
 */
@NullMarked
package io.meridian.engine.topic.saved;

import org.jspecify.annotations.NullMarked;
