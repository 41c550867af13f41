// SPDX-License-Identifier: Apache-2.0
/**
 * What a setting is, independently of any particular one: its name and type, its given value, and the problems found in
 * it. Start at {@link io.meridian.server.config.schema.Setting}.
 */
@NullMarked
package io.meridian.server.config.schema;

import org.jspecify.annotations.NullMarked;
