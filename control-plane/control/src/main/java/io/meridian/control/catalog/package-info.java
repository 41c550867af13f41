// SPDX-License-Identifier: Apache-2.0
/**
 * Databases that are created, changed and deleted at run time.
 *
 * <p>Start at {@link io.meridian.control.catalog.ManagedDatabases}.
 */
@NullMarked
package io.meridian.control.catalog;

import org.jspecify.annotations.NullMarked;
