// SPDX-License-Identifier: Apache-2.0
/**
 * The edge's RESP port: a proxy that answers cacheable reads from the cache, and passes all other commands through.
 *
 * <p>Start at {@code ProxySession}, which decides where each command goes. {@code ReplyRelay} matches an origin's
 * replies with the commands, and {@code ConnectionState} follows what they change.
 */
@NullMarked
package io.meridian.edge.resp;

import org.jspecify.annotations.NullMarked;
