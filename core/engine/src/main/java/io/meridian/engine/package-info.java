// SPDX-License-Identifier: Apache-2.0
/**
 * The basic types of the engine: byte strings, command lines, replies, errors, number formats and hashes.
 *
 * <p>Imports only the JDK. Start reading at {@link io.meridian.engine.Args}.
 */
@NullMarked
package io.meridian.engine;

import org.jspecify.annotations.NullMarked;
