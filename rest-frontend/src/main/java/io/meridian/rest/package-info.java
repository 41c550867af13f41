// SPDX-License-Identifier: Apache-2.0
/**
 * Takes the same commands over HTTP, wire compatible with Upstash's REST API.
 *
 * <p>Beside {@code server}, the only module of a node that may use Netty's HTTP and Jackson. Start reading at
 * {@link io.meridian.rest.RestConnection}.
 */
@NullMarked
package io.meridian.rest;

import org.jspecify.annotations.NullMarked;
