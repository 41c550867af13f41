// SPDX-License-Identifier: Apache-2.0
/**
 * The internal commands of the catalog: the metadata group's records, and the opening and dropping of managed
 * databases.
 *
 * <p>Start at {@link io.meridian.engine.family.catalog.CatalogCommands}.
 */
@NullMarked
package io.meridian.engine.family.catalog;

import org.jspecify.annotations.NullMarked;
