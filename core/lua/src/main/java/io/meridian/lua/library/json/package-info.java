// SPDX-License-Identifier: Apache-2.0
/** The {@code cjson} library. */
@NullMarked
package io.meridian.lua.library.json;

import org.jspecify.annotations.NullMarked;
