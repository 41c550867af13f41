// SPDX-License-Identifier: Apache-2.0
/**
 * The endpoints below {@code /v2/redis}. Start at {@link io.meridian.management.redis.DatabaseEndpoints}; every change
 * goes through {@link io.meridian.management.redis.DatabaseChanges}.
 */
@NullMarked
package io.meridian.management.redis;

import org.jspecify.annotations.NullMarked;
