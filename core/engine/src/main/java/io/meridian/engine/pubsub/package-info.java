// SPDX-License-Identifier: Apache-2.0
/** The replicated table of pub/sub subscribers: start at {@link io.meridian.engine.pubsub.SubscriberTable}. */
@NullMarked
package io.meridian.engine.pubsub;

import org.jspecify.annotations.NullMarked;
