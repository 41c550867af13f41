// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.tls;

import io.grpc.netty.GrpcSslContexts;
import io.meridian.router.listener.ClientTls;
import io.meridian.server.config.TlsSettings;
import io.meridian.store.peer.PeerAddresses;
import io.meridian.store.peer.PeerConnections;
import io.meridian.store.peer.PeerTls;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's certificate and trusted CAs, reloaded when the files change. Thread-safe.
 *
 * <p>Open client connections are unaffected by a reload. Peer connections stay open as long as the peer's certificate
 * is valid.
 */
public final class Certificates {
    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);
    /** A certificate that expires within two weeks is logged once a day. */
    private static final long SOON_MILLIS = TimeUnit.DAYS.toMillis(14);

    private static final long WARNED_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final TlsSettings settings;
    private final Optional<Certificates> ofClientPorts;
    private final PeerConnections peers = new PeerConnections();
    private volatile Contexts newest;
    // Used only by reload.
    private String lastProblem = "";
    private long warnedMillis;

    /** The TLS contexts built from one version of the files. */
    private record Contexts(
            PemFiles files, SslContext forResp, SslContext forHttp, SslContext fromNodes, SslContext toNodes) {}

    private Certificates(TlsSettings settings, Contexts first, Optional<Certificates> ofClientPorts) {
        this.ofClientPorts = ofClientPorts;
        this.settings = settings;
        this.newest = first;
    }

    /** Loads the files; the exception says in one line what is wrong with them. */
    public static Certificates open(TlsSettings settings) throws IOException {
        Optional<Certificates> ofClientPorts = Optional.empty();
        if (settings.ofClientPorts().isPresent()) {
            TlsSettings.Pair pair = settings.ofClientPorts().get();
            ofClientPorts = Optional.of(open(new TlsSettings(
                    pair.certificate(), pair.key(), settings.authorities(), settings.clients(), false)));
        }
        return new Certificates(settings, contextsOf(read(settings)), ofClientPorts);
    }

    /** Reads a PEM file of CA certificates; the exception says in one line what is wrong with it. */
    public static List<X509Certificate> authoritiesIn(Path file) throws IOException {
        return PemFiles.certificatesIn(file);
    }

    private static PemFiles read(TlsSettings settings) throws IOException {
        return PemFiles.read(settings.certificate(), settings.key(), settings.authorities());
    }

    private static Contexts contextsOf(PemFiles files) throws IOException {
        return new Contexts(
                files,
                server(files).build(),
                server(files)
                        .applicationProtocolConfig(new ApplicationProtocolConfig(
                                Protocol.ALPN,
                                SelectorFailureBehavior.NO_ADVERTISE,
                                SelectedListenerFailureBehavior.ACCEPT,
                                ApplicationProtocolNames.HTTP_2,
                                ApplicationProtocolNames.HTTP_1_1))
                        .build(),
                GrpcSslContexts.configure(server(files))
                        .trustManager(files.authorities())
                        .clientAuth(ClientAuth.REQUIRE)
                        .build(),
                GrpcSslContexts.configure(SslContextBuilder.forClient())
                        .keyManager(files.key(), files.chain())
                        .trustManager(files.authorities())
                        .build());
    }

    private static SslContextBuilder server(PemFiles files) {
        return SslContextBuilder.forServer(files.key(), files.chain());
    }

    /** The real time, with which peers and clients compare a certificate whatever the node's clock says. */
    public static Instant realTime() {
        return Instant.now();
    }

    /** Like {@link #reload(long)}, at the real time. */
    public void reload() {
        reload(realTime().toEpochMilli());
    }

    /**
     * Reloads the files if they have changed, and closes connections to peers that are no longer trusted. If the files
     * are inconsistent, as when only one was replaced, the current certificates stay in use.
     */
    public synchronized void reload(long nowMillis) {
        ofClientPorts.ifPresent(other -> other.reload(nowMillis));
        try {
            PemFiles files = read(settings);
            if (!files.hasSameContent(newest.files())) {
                requireNoWorse(files);
                newest = contextsOf(files);
                LOG.info("loaded the new certificate in {}", settings.certificate());
            }
            lastProblem = "";
        } catch (IOException failed) {
            String problem = String.valueOf(failed.getMessage());
            if (!problem.equals(lastProblem)) {
                lastProblem = problem;
                LOG.warn("keeping the current certificates: {}", problem);
            }
        }
        disconnectUntrusted();
        long left = newest.files().expiryMillis() - nowMillis;
        if (left < SOON_MILLIS && nowMillis - warnedMillis > WARNED_MILLIS) {
            warnedMillis = nowMillis;
            LOG.warn(
                    "the certificate in {}, or the CA that signed it, {}",
                    settings.certificate(),
                    left < 0 ? "has expired" : "expires in " + TimeUnit.MILLISECONDS.toHours(left) + " hours");
        }
    }

    /** Rejects invalid files while the current ones are still valid. */
    private void requireNoWorse(PemFiles files) throws IOException {
        Optional<String> problem = ownProblem(files);
        if (problem.isPresent() && ownProblem(newest.files()).isEmpty()) {
            throw new IOException("the certificate in " + settings.certificate() + " is not valid: " + problem.get());
        }
    }

    /** Without TLS between nodes only the dates are checked: clients may trust other CAs than the configured ones. */
    private Optional<String> ownProblem(PemFiles files) {
        List<X509Certificate> chain = List.of(files.chain());
        return settings.betweenNodes() ? files.problemWith(chain) : PemFiles.problemWithDates(chain.getFirst());
    }

    private void disconnectUntrusted() {
        PemFiles files = newest.files();
        List<Channel> untrusted = new ArrayList<>();
        peers.byChain()
                .forEach((chain, connections) -> files.problemWith(chain).ifPresent(problem -> {
                    LOG.warn(
                            "closing the connections to the node at {}, whose certificate is no " + "longer valid: {}",
                            connections.getFirst().remoteAddress(),
                            problem);
                    untrusted.addAll(connections);
                }));
        if (untrusted.isEmpty()) {
            return;
        }
        try {
            // New contexts drop the cached TLS sessions, which could be resumed without a certificate check.
            newest = contextsOf(files);
        } catch (IOException failed) {
            LOG.error(
                    "cannot rebuild the TLS contexts, so an untrusted node may be able to reconnect for a " + "while",
                    failed);
        }
        for (Channel connection : untrusted) {
            // Bypasses gRPC's handlers, which would wait for open calls to finish.
            var _ = Objects.requireNonNullElse(connection.pipeline().firstContext(), connection)
                    .close();
        }
    }

    /** When the first of the node's certificates or its CA expires, in Unix milliseconds. */
    public long expiryMillis() {
        return Math.min(newest.files().expiryMillis(), shownToClients().files().expiryMillis());
    }

    private Contexts shownToClients() {
        return ofClientPorts.orElse(this).newest;
    }

    /** Whether the certificate of the client ports is valid for a host name or address. */
    public boolean showsClients(String host) {
        return shownToClients().files().names(host);
    }

    /** The configured CAs as PEM, if they sign what clients are shown, and the JDK's do not. */
    public Optional<String> privateCa() {
        return shownToClients().files().privateCa();
    }

    /** Whether this is the key in use. */
    boolean usesKey(PrivateKey key) {
        return newest.files().key().equals(key);
    }

    public ClientTls forResp() {
        return forClients(new ReloadedContext(() -> shownToClients().forResp()));
    }

    /** For HTTP, with ALPN to negotiate the version. */
    public ClientTls forHttp() {
        return forClients(new ReloadedContext(() -> shownToClients().forHttp()));
    }

    /** For the admin port, which supports only HTTP/1.1 and always allows plaintext too. */
    public ClientTls forAdmin() {
        return ClientTls.offered(new ReloadedContext(() -> newest.forResp()));
    }

    /** Like {@link #forAdmin}, with the certificate of the client ports. */
    public ClientTls forConsole() {
        return ofClientPorts.orElse(this).forAdmin();
    }

    private ClientTls forClients(SslContext context) {
        return switch (settings.clients()) {
            case OFFERED -> ClientTls.offered(context);
            case REQUIRED -> ClientTls.required(context);
        };
    }

    /** For peer connections to these addresses; empty if TLS between nodes is off. */
    public Optional<PeerTls> betweenNodes(PeerAddresses addresses) {
        return settings.betweenNodes()
                ? Optional.of(new PeerTls(
                        new ReloadedContext(() -> newest.toNodes()),
                        new ReloadedContext(() -> newest.fromNodes()),
                        addresses,
                        peers))
                : Optional.empty();
    }
}
