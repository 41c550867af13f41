// SPDX-License-Identifier: Apache-2.0
/**
 * Serialized values: DUMP and RESTORE, RDB import and export, and the internal commands that move keys between groups.
 *
 * <p>{@link io.meridian.engine.rdb} implements the format, and {@link io.meridian.engine.family.dump.RdbValues}
 * converts it to and from values.
 */
@NullMarked
package io.meridian.engine.family.dump;

import org.jspecify.annotations.NullMarked;
