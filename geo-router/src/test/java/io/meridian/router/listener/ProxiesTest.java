// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.meridian.metadata.AddressList;
import io.meridian.router.common.ClientOrigin;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxiesTest {
    private static final AddressList TRUSTED = AddressList.parse("10.0.0.0/8");
    private static final Proxies TCP = new Proxies(Proxies.Mode.PROXY_PROTOCOL, TRUSTED);
    private static final Proxies HTTP = new Proxies(Proxies.Mode.X_FORWARDED_FOR, TRUSTED);
    private static final InetSocketAddress PROXY = new InetSocketAddress(InetAddress.ofLiteral("10.0.0.1"), 7);
    private static final InetSocketAddress STRANGER = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.9"), 7);
    private static final String V1 = "PROXY TCP4 192.0.2.7 10.0.0.2 4242 6379\r\n";

    /** Records what the protocol's handlers see: the client when the channel becomes active, and then the input. */
    private static final class Accepted extends EmbeddedChannel {
        final StringBuilder seen = new StringBuilder();
        private final InetSocketAddress peer;

        Accepted(InetSocketAddress peer) throws Exception {
            super(false, false);
            this.peer = peer;
            TCP.install(this);
            pipeline().addLast(new SimpleChannelInboundHandler<ByteBuf>() {
                @Override
                public void channelActive(ChannelHandlerContext ctx) {
                    seen.append(ClientPort.clientText(ctx.channel())).append(' ');
                }

                @Override
                protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
                    seen.append(bytes.toString(ISO_8859_1));
                }
            });
            register();
        }

        @Override
        protected SocketAddress remoteAddress0() {
            return peer;
        }

        void receive(String text) {
            pipeline().fireChannelRead(Unpooled.copiedBuffer(text, ISO_8859_1)).fireChannelReadComplete();
        }
    }

    private static String v2(String hex) {
        return "\r\n\r\n\0\r\nQUIT\n" + new String(HexFormat.of().parseHex(hex.replace(" ", "")), ISO_8859_1);
    }

    @Test
    void aHeaderNamesTheClientAtEverySplit() throws Exception {
        Map<String, String> clients = Map.of(
                V1,
                "192.0.2.7:4242",
                "PROXY TCP6 2001:db8::7 ::1 4242 6379\r\n",
                "[2001:db8::7]:4242",
                "PROXY UNKNOWN\r\n",
                "10.0.0.1:7",
                v2("21 11 000c c0000207 0a000002 1092 18eb"),
                "192.0.2.7:4242",
                v2("21 11 0011 c0000207 0a000002 1092 18eb 01 0002 6832"),
                "192.0.2.7:4242",
                v2("21 21 0024 00000000000000000000ffffc0000207 00000000000000000000000000000001 1092 18eb"),
                "192.0.2.7:4242",
                v2("20 00 0000"),
                "10.0.0.1:7");
        for (Map.Entry<String, String> each : clients.entrySet()) {
            String input = each.getKey() + "PING\r\n";
            for (int split = 0; split < input.length(); split++) {
                Accepted channel = new Accepted(PROXY);
                channel.receive(input.substring(0, split));
                channel.receive(input.substring(split));
                assertThat(channel.seen).as("split at %d", split).hasToString(each.getValue() + " PING\r\n");
                channel.advanceTimeBy(ProxyHeader.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
                channel.runPendingTasks();
                assertThat(channel.isOpen()).isTrue();
                channel.finishAndReleaseAll();
            }
        }
    }

    @Test
    void onlyTheFirstHeaderOfATrustedPeerCounts() throws Exception {
        Accepted stranger = new Accepted(STRANGER);
        stranger.receive(V1);
        assertThat(stranger.seen).hasToString("192.0.2.9:7 " + V1);

        Accepted proxy = new Accepted(PROXY);
        proxy.receive(V1 + "PROXY UNKNOWN\r\n");
        assertThat(proxy.seen).hasToString("192.0.2.7:4242 PROXY UNKNOWN\r\n");
    }

    @Test
    void anInvalidHeaderClosesTheConnection() throws Exception {
        for (String input : List.of(
                "AUTH a-long-password\r\n",
                "x".repeat(200),
                "PROXY TCP4 example.com 10.0.0.2 4242 6379\r\n",
                "PROXY TCP4 192.0.2.7 10.0.0.2 99999 6379\r\n",
                v2("21 12 000c c0000207 0a000002 1092 18eb"),
                v2("21 11 0004 c0000207"),
                v2("21 11 ffff") + "x".repeat(0xffff))) {
            Accepted channel = new Accepted(PROXY);
            channel.receive(input + V1 + "PING\r\n");
            assertThat(channel.isOpen()).as(input).isFalse();
            assertThat(channel.seen).isEmpty();
        }
    }

    @Test
    void anIncompleteHeaderTimesOut() throws Exception {
        Accepted channel = new Accepted(PROXY);
        channel.receive("PROXY TCP4 192.0.2.7");
        assertThat(channel.isOpen()).isTrue();
        channel.advanceTimeBy(ProxyHeader.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
    }

    /** A semicolon separates header lines. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            192.0.2.7                          | 192.0.2.7:0
            198.51.100.1, 192.0.2.7            | 192.0.2.7:0
            garbage,, 192.0.2.7,10.0.0.3       | 192.0.2.7:0
            198.51.100.1;192.0.2.7;10.0.0.3    | 192.0.2.7:0
            10.0.0.4, 10.0.0.3                 | 10.0.0.4:0
            192.0.2.7:4242                     | 192.0.2.7:4242
            2001:db8::7                        | [2001:db8::7]:0
            [2001:db8::7]                      | [2001:db8::7]:0
            [2001:db8::7]:4242                 | [2001:db8::7]:4242
            192.0.2.7, ::ffff:10.0.0.3         | 192.0.2.7:0
            """)
    void theRightmostUntrustedAddressIsTheClient(String lines, String client) {
        assertThat(ClientPort.text(HTTP.clientOf(PROXY, List.of(lines.split(";")))))
                .isEqualTo(client);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "unknown", "localhost", "192.0.2.7,", ",10.0.0.3", "192.0.2.7:65536", "[::1", "x, 10.0.0.3"})
    void garbageFromATrustedProxyIsRefused(String line) {
        assertThatIllegalArgumentException().isThrownBy(() -> HTTP.clientOf(PROXY, List.of(line)));
    }

    @Test
    void theHeaderIsIgnoredFromOtherPeersAndInOtherModes() {
        assertThat(HTTP.clientOf(STRANGER, List.of("10.0.0.3"))).isEqualTo(STRANGER);
        assertThat(TCP.clientOf(PROXY, List.of("192.0.2.7"))).isEqualTo(PROXY);
        assertThat(HTTP.clientOf(PROXY, List.of())).isEqualTo(PROXY);
    }

    @Test
    void onlyANameDirectlyBelowTheDomainIsAnEndpoint() {
        ClientOrigins origins = new ClientOrigins(Proxies.NONE, Optional.of("db.example"));
        List<String> hosts = List.of(
                "Shop.DB.example:443",
                "blog.db.example.",
                "db.example",
                "a.b.db.example",
                "a.db.example.org",
                "[::1]:80",
                "");
        assertThat(origins.ofRequest(ClientOrigin.at(STRANGER), List.of(), hosts)
                        .endpoints())
                .containsExactly("shop", "blog");
    }
}
