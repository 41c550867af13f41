// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

/** The keys that sign deliveries. Rotation makes the next one current. */
public record SigningKeys(String current, String next) {}
