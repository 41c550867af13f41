// SPDX-License-Identifier: Apache-2.0
/**
 * The content of the log: the bytes of an entry and of the bundles it is made of; and the ports to a group: to what a
 * node knows of it, and to a replica that takes bundles.
 *
 * <p>Start reading at {@link io.meridian.engine.entry.Bundle}.
 */
@NullMarked
package io.meridian.engine.entry;

import org.jspecify.annotations.NullMarked;
