// SPDX-License-Identifier: Apache-2.0

/**
 * The history of a topic's clients, and its checks, which are pure functions.
 *
 * <p>Start with {@link io.meridian.chaos.topics.check.TopicChecks}.
 */
@NullMarked
package io.meridian.chaos.topics.check;

import org.jspecify.annotations.NullMarked;
