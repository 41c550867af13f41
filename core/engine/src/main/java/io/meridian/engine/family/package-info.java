// SPDX-License-Identifier: Apache-2.0
/**
 * The Redis commands, one package per family. {@link io.meridian.engine.family.AllCommands} combines them.
 */
@NullMarked
package io.meridian.engine.family;

import org.jspecify.annotations.NullMarked;
