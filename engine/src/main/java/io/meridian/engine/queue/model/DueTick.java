// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/** A tick that is due. The dispatcher computes the next one, because time zone data differs between nodes. */
public record DueTick(String schedule, long revision, String cron, long dueMillis) {}
