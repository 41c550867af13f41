// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.origin;

import io.meridian.edge.common.OriginAddress;
import io.netty.channel.group.ChannelGroup;
import java.net.InetAddress;

/**
 * An IP address at which an origin has answered a probe.
 *
 * @param connections those dialed to it; once the group has been closed, it also closes each one that is added
 */
record Endpoint(OriginAddress origin, InetAddress address, ChannelGroup connections) {}
