// SPDX-License-Identifier: Apache-2.0
/**
 * Collects what applied entries did, for keyspace notifications, client tracking, pub/sub and blocked clients.
 *
 * <p>Nothing here is replicated. Start reading at {@link io.meridian.engine.notify.Effects}.
 */
@NullMarked
package io.meridian.engine.notify;

import org.jspecify.annotations.NullMarked;
