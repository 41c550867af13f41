// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.edge;

import io.meridian.router.acl.Credentials;
import io.meridian.router.edge.registry.Edges;
import io.meridian.router.feed.RemoteReplicas;
import io.meridian.router.route.RouteTable;
import io.meridian.router.token.SessionTokens;

/** The node-wide collaborators of {@link EdgeCommands}. */
public record EdgeContext(
        Edges edges,
        CacheLinks links,
        Credentials credentials,
        SessionTokens tokens,
        RouteTable routeTable,
        RemoteReplicas remotes) {}
