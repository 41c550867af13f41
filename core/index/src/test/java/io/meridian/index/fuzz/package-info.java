// SPDX-License-Identifier: Apache-2.0
/**
 * Bad input for the parsers and evaluators of the engine and the indexes. Start at
 * {@link io.meridian.index.fuzz.Target}.
 */
@NullMarked
package io.meridian.index.fuzz;

import org.jspecify.annotations.NullMarked;
