// SPDX-License-Identifier: Apache-2.0
/**
 * The requests of typical applications. They are replayed, because the real clients would need more CPU time than the
 * servers.
 *
 * <p>Start reading at {@link io.meridian.bench.application.Application}.
 */
@NullMarked
package io.meridian.bench.application;

import org.jspecify.annotations.NullMarked;
