// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/** Where the result of an attempt is sent, and after which delay. */
public record Callback(Target target, long delayMillis) {}
