// SPDX-License-Identifier: Apache-2.0
/**
 * The value interface, the string type, and the data structures that the collection types share.
 *
 * <p>It knows nothing about keys or commands. Start reading at {@link io.meridian.engine.value.Value}.
 */
@NullMarked
package io.meridian.engine.value;

import org.jspecify.annotations.NullMarked;
