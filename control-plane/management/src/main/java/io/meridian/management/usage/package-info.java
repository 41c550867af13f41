// SPDX-License-Identifier: Apache-2.0
/**
 * The routes for statistics, daily usage and statements. They only format what {@code io.meridian.control.usage}
 * collects. Start at {@link io.meridian.management.usage.BillingEndpoints}.
 */
@NullMarked
package io.meridian.management.usage;

import org.jspecify.annotations.NullMarked;
