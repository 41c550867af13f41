// SPDX-License-Identifier: Apache-2.0
/**
 * The building blocks of Redis' RDB format: numbers, strings, checksums and the compact encodings of small collections.
 *
 * <p>It knows no value types; {@link io.meridian.engine.family.dump.RdbValues} builds values from what is read here.
 * Start reading at {@link io.meridian.engine.rdb.RdbReader}.
 */
@NullMarked
package io.meridian.engine.rdb;

import org.jspecify.annotations.NullMarked;
