// SPDX-License-Identifier: Apache-2.0

/** Usage, billing and statistics in whole clusters. */
@NullMarked
package io.meridian.server.usage;

import org.jspecify.annotations.NullMarked;
