// SPDX-License-Identifier: Apache-2.0
/** The names by which clients know regions, and the addresses at which they reach a database. */
@NullMarked
package io.meridian.management.region;

import org.jspecify.annotations.NullMarked;
