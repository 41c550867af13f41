// SPDX-License-Identifier: Apache-2.0
/** Usage, billing and statistics. */
@NullMarked
package io.meridian.usage;

import org.jspecify.annotations.NullMarked;
