// SPDX-License-Identifier: Apache-2.0
/** Hashes: the value type, field expiry, and the commands. */
@NullMarked
package io.meridian.engine.family.hash;

import org.jspecify.annotations.NullMarked;
