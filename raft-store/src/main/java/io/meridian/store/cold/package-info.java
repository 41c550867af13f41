// SPDX-License-Identifier: Apache-2.0
/**
 * The files of cold values, for running replicas and for recoveries (ADR 0100).
 *
 * <p>Start reading at {@link io.meridian.store.cold.ColdFolder}.
 */
@NullMarked
package io.meridian.store.cold;

import org.jspecify.annotations.NullMarked;
