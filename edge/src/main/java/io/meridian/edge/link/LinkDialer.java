// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.link;

import io.meridian.edge.origin.Origins;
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

    static LinkDialer of(Origins origins) {
        return new LinkDialer() {
            @Override
            public Future<Channel> dial(EventLoop loop) {
                return origins.dial(loop);
            }

            @Override
            public Future<Channel> dialOther(EventLoop loop, Channel current, int attempt) {
                return origins.dialOther(loop, current, attempt);
            }

            @Override
            public boolean isPreferred(Channel channel) {
                return origins.isPreferred(channel);
            }

            @Override
            public void reportFailure(Channel channel) {
                origins.reportFailure(channel);
            }

            @Override
            public boolean isAvailable() {
                return origins.isAvailable();
            }

            @Override
            public String outageReason() {
                return origins.outageReason();
            }
        };
    }
}
