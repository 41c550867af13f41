// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/**
 * The limits that all messages with one key share.
 *
 * @param parallelism how many requests may be unanswered; 0 for no limit
 * @param rate how many requests may begin in each period; 0 for no limit
 */
public record FlowControl(String key, int parallelism, int rate, long periodMillis) {}
