// SPDX-License-Identifier: Apache-2.0
/** Command tests, one package per family. Each reads like a redis-cli session. */
@NullMarked
package io.meridian.engine.family;

import org.jspecify.annotations.NullMarked;
