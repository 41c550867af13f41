// SPDX-License-Identifier: Apache-2.0
/** The string commands. The value type is {@link io.meridian.engine.value.StringValue}. */
@NullMarked
package io.meridian.engine.family.string;

import org.jspecify.annotations.NullMarked;
