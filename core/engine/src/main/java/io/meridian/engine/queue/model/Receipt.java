// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/**
 * The result of publishing to one URL. A duplicate has the id of the first message.
 *
 * @param url set only for an endpoint of a URL group, because every replica keeps the result of a write for a while
 */
public record Receipt(String messageId, String url, boolean isDuplicate) {}
