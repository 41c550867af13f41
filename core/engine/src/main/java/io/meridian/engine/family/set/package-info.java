// SPDX-License-Identifier: Apache-2.0
/** Sets: the value type and the commands. */
@NullMarked
package io.meridian.engine.family.set;

import org.jspecify.annotations.NullMarked;
