// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of managed databases on running clusters.
 */
@NullMarked
package io.meridian.control.catalog;

import org.jspecify.annotations.NullMarked;
