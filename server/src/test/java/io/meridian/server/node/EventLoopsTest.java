// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.resp.ClientTransport;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.IoHandlerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The client event loops use the preferred transport, or a slower one if that does not work. */
final class EventLoopsTest {
    @ParameterizedTest
    @EnumSource(ClientTransport.class)
    void preferredTransportIsUsedIfItIsAvailable(ClientTransport preferred) throws Exception {
        try (EventLoops loops = EventLoops.start(1, preferred)) {
            assertThat(loops.transport() == preferred).isEqualTo(preferred.isAvailable());
            assertThat(loops.transport()).isGreaterThanOrEqualTo(preferred);
            assertAcceptsItsChannels(loops);
        }
    }

    @Test
    void loopsFallBackIfTheirRingsCannotBeCreated() throws Exception {
        IoHandlerFactory failing = _ -> {
            throw new ChannelException("failed to allocate memory for io_uring ring");
        };
        try (EventLoops loops = EventLoops.start(
                2,
                ClientTransport.IO_URING,
                transport -> transport == ClientTransport.IO_URING ? failing : transport.handlers())) {
            assertThat(loops.transport()).isEqualTo(ClientTransport.EPOLL.orFallback());
            assertAcceptsItsChannels(loops);
        }
    }

    private static void assertAcceptsItsChannels(EventLoops loops) throws Exception {
        Channel channel = loops.channelType().getConstructor().newInstance();
        assertThat(loops.group().register(channel).sync().channel().isRegistered())
                .isTrue();
        channel.close().sync();
    }
}
