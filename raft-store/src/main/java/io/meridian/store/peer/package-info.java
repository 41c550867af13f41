// SPDX-License-Identifier: Apache-2.0
/**
 * Connections between nodes: addresses, identity checks, TLS, threads and the peer port; start at {@code PeerServer} or
 * {@code PeerChannels}. {@code FileFetcher} fetches files over them.
 */
@NullMarked
package io.meridian.store.peer;

import org.jspecify.annotations.NullMarked;
