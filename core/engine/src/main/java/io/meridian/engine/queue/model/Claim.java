// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/** The right to make one attempt of a message. Its token fences out the results of earlier claims. */
public record Claim(long message, long token) {}
