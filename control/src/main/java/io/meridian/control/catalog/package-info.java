// SPDX-License-Identifier: Apache-2.0
/**
 * Databases that are created, changed and deleted at run time, and the replicated record store that holds them.
 *
 * <p>Start at {@link io.meridian.control.catalog.ManagedDatabases} for the lifecycle, and at
 * {@link io.meridian.control.catalog.RecordStore} to keep another kind of record.
 */
@NullMarked
package io.meridian.control.catalog;

import org.jspecify.annotations.NullMarked;
