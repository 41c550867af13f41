// SPDX-License-Identifier: Apache-2.0
/** Pub/sub: PUBLISH, SUBSCRIBE and related commands. */
@NullMarked
package io.meridian.engine.family.pubsub;

import org.jspecify.annotations.NullMarked;
