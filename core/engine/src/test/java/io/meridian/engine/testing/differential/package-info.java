// SPDX-License-Identifier: Apache-2.0
/**
 * Differential tests: they send the same random commands to a real Redis and to Meridian, and report differences.
 *
 * <p>Each side is a {@link io.meridian.engine.testing.differential.Subject}; the generators, one per command family,
 * are independent of both. Start reading at {@link io.meridian.engine.testing.differential.Differential}.
 */
@NullMarked
package io.meridian.engine.testing.differential;

import org.jspecify.annotations.NullMarked;
