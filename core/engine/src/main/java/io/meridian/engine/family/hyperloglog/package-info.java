// SPDX-License-Identifier: Apache-2.0
/**
 * HyperLogLogs: strings that estimate the number of distinct elements added to them. Start with {@code HyperLogLog}.
 */
@NullMarked
package io.meridian.engine.family.hyperloglog;

import org.jspecify.annotations.NullMarked;
