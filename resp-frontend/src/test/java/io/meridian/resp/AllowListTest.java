// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.metadata.AccessPolicy;
import io.meridian.metadata.AddressList;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.router.listener.ClientTls;
import io.meridian.router.listener.Proxies;
import io.meridian.router.testing.SelfSignedTls;
import io.meridian.router.testing.SingleNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The allow-list, the PROXY protocol and the wildcard domain over RESP. */
class AllowListTest {
    private static final ClientOrigins PROXIED = new ClientOrigins(
            new Proxies(Proxies.Mode.PROXY_PROTOCOL, AddressList.parse("127.0.0.0/8, ::1")), Optional.of("db.example"));
    private static final AccessPolicy OFFICE = new AccessPolicy(List.of("192.0.2.0/24"), false);
    private static final String INSIDE = "PROXY TCP4 192.0.2.7 127.0.0.1 4242 6379";
    private static final String OUTSIDE = "PROXY TCP6 2001:db8::7 ::1 4242 6379";
    private static final String WRONG_PASS = "-" + RouterErrors.WRONG_PASS.line();
    private static final String NO_AUTH = "-" + RouterErrors.NO_AUTH.line();

    private static RespFixture proxied(SingleNode node, ClientTls tls) {
        return new RespFixture(node, RespFixture.LIMITS, tls, PROXIED);
    }

    private static String ask(RawClient client, String line) {
        client.lines(line);
        return client.readLine();
    }

    private static RawClient connect(RespFixture resp, String proxyHeader) {
        RawClient client = resp.connect();
        client.lines(proxyHeader);
        return client;
    }

    @Test
    void anOutsiderGetsInByNoLoginAndLearnsNothingAboutItsToken() {
        try (RespFixture resp = proxied(SingleNode.open(), ClientTls.NONE)) {
            resp.node().restrict(OFFICE);
            try (RawClient outsider = connect(resp, OUTSIDE);
                    RawClient insider = connect(resp, INSIDE)) {
                assertThat(ask(outsider, "GET k")).isEqualTo(NO_AUTH);
                for (String login :
                        List.of("AUTH", "AUTH main/default", "AUTH default+nonsense", "HELLO 2 AUTH default")) {
                    assertThat(ask(outsider, login + " " + SingleNode.TOKEN)).isEqualTo(WRONG_PASS);
                }
                assertThat(ask(outsider, "AUTH " + SingleNode.OTHER_TOKEN)).isEqualTo("+OK");
                assertThat(ask(outsider, "RESET")).isEqualTo("+RESET");
                assertThat(ask(outsider, "GET k")).isEqualTo(NO_AUTH);
                assertThat(resp.node().denials()).contains("main default [2001:db8::7] address not allowed");

                assertThat(ask(insider, "SET k v")).isEqualTo("+OK");
                assertThat(ask(insider, "AUTH " + SingleNode.TOKEN)).isEqualTo("+OK");
                assertThat(ask(insider, "CLIENT LIST")).startsWith("$");
                assertThat(insider.readLine()).contains(" addr=192.0.2.7:4242 ");
            }
        }
    }

    @Test
    void aChangedListDisconnectsExactlyTheClientsThatItExcludes() {
        try (RespFixture resp = proxied(SingleNode.open(), ClientTls.NONE);
                RawClient idle = connect(resp, OUTSIDE);
                RawClient subscriber = connect(resp, OUTSIDE);
                RawClient blocked = connect(resp, OUTSIDE);
                RawClient neighbour = connect(resp, OUTSIDE);
                RawClient insider = connect(resp, INSIDE)) {
            assertThat(ask(idle, "PING")).isEqualTo("+PONG");
            assertThat(ask(subscriber, "SUBSCRIBE c")).isEqualTo("*3");
            assertThat(ask(neighbour, "AUTH " + SingleNode.OTHER_TOKEN)).isEqualTo("+OK");
            assertThat(ask(blocked, "PING\r\nBLPOP jobs 0")).isEqualTo("+PONG");
            RespFixture.roundTrips(insider, 3);

            resp.node().restrict(OFFICE);

            assertThat(idle.readToEnd()).isEmpty();
            assertThat(subscriber.readToEnd()).endsWith(":1\r\n");
            assertThat(blocked.readToEnd()).isEmpty();
            assertThat(ask(neighbour, "PING")).isEqualTo("+PONG");
            assertThat(ask(insider, "RPUSH jobs one")).isEqualTo(":1");
            assertThat(ask(insider, "LLEN jobs")).isEqualTo(":1");
        }
    }

    @Test
    void aTrustedProxyMustSendAHeader() {
        try (RespFixture resp = proxied(SingleNode.open(), ClientTls.NONE);
                RawClient direct = resp.connect()) {
            direct.lines("SET a-long-enough-key v");
            assertThat(direct.readToEnd()).isEmpty();
        }
    }

    @Test
    void tlsFollowsTheHeaderAndItsServerNameSelectsOneDatabase(@TempDir Path folder) throws IOException {
        SelfSignedTls certificate = SelfSignedTls.in(folder);
        String commands = "SET k v\r\nAUTH " + SingleNode.TOKEN + "\r\nAUTH " + SingleNode.OTHER_TOKEN + "\r\nQUIT\r\n";
        for (ClientTls tls :
                List.of(ClientTls.offered(certificate.server()), ClientTls.required(certificate.server()))) {
            try (RespFixture resp = proxied(SingleNode.open(), tls)) {
                resp.node().restrict(OFFICE);
                InetSocketAddress address = resp.server().address();
                assertThat(overTls(certificate, address, "main.db.example", commands))
                        .containsExactly("+OK", "+OK", WRONG_PASS, "+OK");
                assertThat(overTls(certificate, address, "other.db.example", commands))
                        .containsExactly(NO_AUTH, WRONG_PASS, "+OK", "+OK");
                assertThat(overTls(certificate, address, "cache.example", commands))
                        .containsExactly("+OK", "+OK", "+OK", "+OK");
            }
        }
    }

    private static List<String> overTls(SelfSignedTls certificate, InetSocketAddress to, String name, String commands)
            throws IOException {
        try (Socket plain = new Socket(to.getAddress(), to.getPort())) {
            plain.setSoTimeout(20_000);
            plain.getOutputStream().write((INSIDE + "\r\n").getBytes(ISO_8859_1));
            SSLSocket tls =
                    (SSLSocket) certificate.client().getSocketFactory().createSocket(plain, name, to.getPort(), true);
            SSLParameters parameters = tls.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(name)));
            tls.setSSLParameters(parameters);
            tls.getOutputStream().write(commands.getBytes(ISO_8859_1));
            return new String(tls.getInputStream().readAllBytes(), ISO_8859_1)
                    .lines()
                    .toList();
        }
    }
}
