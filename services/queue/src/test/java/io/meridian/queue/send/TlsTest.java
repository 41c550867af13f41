// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import static io.meridian.queue.send.ScriptedReceiver.OK;
import static io.meridian.queue.send.ScriptedReceiver.always;
import static io.meridian.queue.send.SenderFixture.message;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Attempt.Outcome;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(120)
final class TlsTest {
    private static final String PASSWORD = "of-a-test";

    private static SSLContext server;
    private static X509Certificate certificate;

    @RegisterExtension
    final SenderFixture fixture = new SenderFixture();

    @BeforeAll
    static void generateCertificate(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("receiver.p12");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair -alias own -keyalg EC -dname CN=test -ext san=dns:hooks.test".split(" ")));
        command.addAll(List.of("-storepass", PASSWORD, "-keystore", file.toString()));
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();

        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        certificate = (X509Certificate) store.getCertificate("own");
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, PASSWORD.toCharArray());
        server = SSLContext.getInstance("TLS");
        server.init(keys.getKeyManagers(), null, null);
    }

    @BeforeEach
    void nameTheReceiver() {
        fixture.rules = List.of("*.test", "127.0.0.1", "no-public");
        fixture.authorities = List.of(certificate);
        for (String name : List.of("hooks.test", "hooks.test.", "other.test", "under_score.test")) {
            fixture.names.put(name, List.of(ScriptedReceiver.ADDRESS));
        }
    }

    @Test
    void aTrustedReceiverIsToldItsNameAndKeepsItsConnection() throws Exception {
        List<SNIServerName> names = new CopyOnWriteArrayList<>();
        ScriptedReceiver receiver = fixture.receiver(server.getServerSocketFactory(), peer -> {
            names.addAll(((ExtendedSSLSession) ((SSLSocket) peer.socket).getSession()).getRequestedServerNames());
            always(OK).run(peer);
        });
        String url = "https://hooks.test:" + receiver.port();
        assertThat(fixture.send(message(url).withBody(Bytes.of(new byte[5 << 20])))
                        .outcome())
                .isEqualTo(Outcome.DELIVERED);
        assertThat(receiver.requests.take().body.length).isEqualTo(5 << 20);
        assertThat(fixture.send(url).response().body()).hasToString("ok");
        assertThat(names).containsExactly(new SNIHostName("hooks.test"));

        assertThat(fixture.send("https://hooks.test.:" + receiver.port()).outcome())
                .isEqualTo(Outcome.DELIVERED);
    }

    @Test
    void aBodyThatEndsWithTheConnectionIsRead() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(
                server.getServerSocketFactory(), peer -> peer.read().write("HTTP/1.1 200 OK\r\n\r\nok"));
        assertThat(fixture.send("https://hooks.test:" + receiver.port())
                        .response()
                        .body())
                .hasToString("ok");
    }

    @Test
    void aCertificateForAnotherNameIsRefused() throws Exception {
        for (String host : List.of("other.test", "127.0.0.1", "under_score.test")) {
            assertThat(errorAt(host)).endsWith("its certificate is not valid for this host name");
        }
    }

    @Test
    void anUnknownAuthorityIsRefused() throws Exception {
        fixture.authorities = List.of();
        assertThat(errorAt("hooks.test")).endsWith("its certificate is not trusted");
    }

    @Test
    void aPlainPortIsNamedAsSuch() throws Exception {
        ScriptedReceiver receiver = fixture.receiver(
                peer -> peer.write("HTTP/1.1 400 Bad Request\r\n\r\n").awaitClose());
        assertThat(fixture.send("https://hooks.test:" + receiver.port())
                        .response()
                        .error())
                .containsAnyOf("the port does not use TLS", "closed before the request");
    }

    private String errorAt(String host) throws Exception {
        ScriptedReceiver receiver = fixture.receiver(server.getServerSocketFactory(), always(OK));
        Attempt attempt = fixture.send("https://" + host + ":" + receiver.port());
        assertThat(attempt.outcome()).isEqualTo(Outcome.RETRYABLE);
        assertThat(receiver.requests).isEmpty();
        return attempt.response().error();
    }
}
