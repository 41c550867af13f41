// SPDX-License-Identifier: Apache-2.0
/**
 * Fixtures for command tests: a redis-cli-like driver, fakes and golden files.
 *
 * <p>Start reading at {@link io.meridian.engine.testing.RedisCli}.
 */
@NullMarked
package io.meridian.engine.testing;

import org.jspecify.annotations.NullMarked;
