// SPDX-License-Identifier: Apache-2.0
/** Every kind of file in a data directory under every kind of damage. Start at {@code DamageMatrixIT}. */
@NullMarked
package io.meridian.damage;

import org.jspecify.annotations.NullMarked;
