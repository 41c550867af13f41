// SPDX-License-Identifier: Apache-2.0
/** The binary serialization libraries {@code cmsgpack} and {@code struct}. */
@NullMarked
package io.meridian.lua.library.binary;

import org.jspecify.annotations.NullMarked;
