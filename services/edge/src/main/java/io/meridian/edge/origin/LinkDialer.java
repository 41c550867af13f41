// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.origin;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;

/** The part of {@link Origins} that links use, so that a simulation can replace the network. Safe for any thread. */
public interface LinkDialer {
    Future<Channel> dial(EventLoop loop);

    Future<Channel> dialOther(EventLoop loop, Channel current, int attempt);

    boolean isPreferred(Channel channel);

    void reportFailure(Channel channel);

    boolean isAvailable();

    String outageReason();
}
