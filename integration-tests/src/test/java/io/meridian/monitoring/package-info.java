// SPDX-License-Identifier: Apache-2.0
/** Health, metrics and the admin API. */
@NullMarked
package io.meridian.monitoring;

import org.jspecify.annotations.NullMarked;
