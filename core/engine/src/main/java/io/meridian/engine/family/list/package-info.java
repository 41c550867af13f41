// SPDX-License-Identifier: Apache-2.0
/** Lists: the value type and the commands. */
@NullMarked
package io.meridian.engine.family.list;

import org.jspecify.annotations.NullMarked;
