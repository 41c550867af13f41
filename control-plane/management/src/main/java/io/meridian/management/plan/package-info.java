// SPDX-License-Identifier: Apache-2.0
/** Named sets of limits, and the rules for limits that differ from a database's plan. */
@NullMarked
package io.meridian.management.plan;

import org.jspecify.annotations.NullMarked;
