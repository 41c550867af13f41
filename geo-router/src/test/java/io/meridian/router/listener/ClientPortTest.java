// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.family.AllCommands;
import io.meridian.router.common.Environment;
import io.meridian.router.stats.Counters;
import io.meridian.time.NodeClock;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ClientPortTest {
    /** Otherwise a blocked client whose machine has vanished would stay connected forever. */
    @Test
    void acceptedConnectionsUseTcpKeepalive() throws Exception {
        CompletableFuture<Channel> accepted = new CompletableFuture<>();
        MultiThreadIoEventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        ClientPort.Protocol protocol = new ClientPort.Protocol("test", accepted::complete, _ -> {}, () -> {
            throw new AssertionError("TLS is not required");
        });
        try (ClientPort port = new ClientPort(
                        new ServerBootstrap().group(loops).channel(NioServerSocketChannel.class),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        ClientTls.NONE,
                        Proxies.NONE,
                        () -> 10,
                        new Counters(AllCommands.TABLE, Environment.of(NodeClock.ofSystem())),
                        protocol,
                        NodeClock.ofSystem());
                Socket _ =
                        new Socket(port.address().getAddress(), port.address().getPort())) {
            assertThat(accepted.get().config().getOption(ChannelOption.SO_KEEPALIVE))
                    .isTrue();
        } finally {
            loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }
}
