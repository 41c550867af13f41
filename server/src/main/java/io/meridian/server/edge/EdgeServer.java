// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.edge;

import io.meridian.edge.EdgeNode;
import io.meridian.metadata.HostPort;
import io.meridian.resp.ClientTransport;
import io.meridian.router.listener.ClientOrigins;
import io.meridian.router.listener.ClientTls;
import io.meridian.router.listener.Proxies;
import io.meridian.server.node.EventLoops;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.StartException;
import io.meridian.server.tls.Certificates;
import io.meridian.time.NodeClock;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A running edge, with its event loops, certificates and admin port. */
public final class EdgeServer implements AutoCloseable {
    private static final long RELOAD_SECONDS = 5;

    /** The rest of the heap is for requests, connections and the garbage collector. */
    private static final int CACHE_HEAP_PERCENT_MAX = 75;

    private final EventLoops loops;
    private final EdgeNode node;
    private final EdgeAdmin admin;
    // It starts its thread only if there is a certificate.
    private final ScheduledExecutorService reloading =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("certificates", true));

    private EdgeServer(EventLoops loops, EdgeNode node, EdgeAdmin admin) {
        this.loops = loops;
        this.node = node;
        this.admin = admin;
    }

    /** Starts an edge, whether or not an origin answers. */
    public static EdgeServer start(EdgeConfig config) throws StartException {
        requireHeapFor(config.settings().cacheBytes());
        List<X509Certificate> authorities = originAuthorities(config);
        Optional<Certificates> certificates = certificates(config);
        EdgeNode.Port resp =
                port(config.listen().resp(), certificates.map(Certificates::forResp), config.respProxies());
        EdgeNode.Port rest =
                port(config.listen().rest(), certificates.map(Certificates::forHttp), config.restProxies());
        // The connections to the origins share these loops, and support only epoll and NIO.
        EventLoops loops = EventLoops.start(config.eventLoops(), ClientTransport.EPOLL);
        EdgeNode node = null;
        try {
            node = EdgeNode.start(
                    config.settings(),
                    authorities,
                    new EdgeNode.Ports(resp, rest, loops.group(), loops.channelType()),
                    NodeClock.ofSystem());
            EdgeServer server = new EdgeServer(
                    loops, node, new EdgeAdmin(config.listen().admin(), config.settings(), node, certificates));
            certificates.ifPresent(server::keepReloading);
            return server;
        } catch (IOException failed) {
            if (node != null) {
                node.close();
            }
            loops.close();
            throw new StartException(
                    ExitCode.UNAVAILABLE,
                    failed.getMessage() + "; --resp-port, --rest-port and --admin-port select other ports",
                    failed);
        }
    }

    /** Throws like {@link #start} if the configuration's files are unusable, or the heap is too small. */
    public static void check(EdgeConfig config) throws StartException {
        requireHeapFor(config.settings().cacheBytes());
        var _ = originAuthorities(config);
        var _ = certificates(config);
    }

    private static void requireHeapFor(long cacheBytes) throws StartException {
        long heapBytes = Runtime.getRuntime().maxMemory();
        if (cacheBytes > heapBytes / 100 * CACHE_HEAP_PERCENT_MAX) {
            throw new StartException(
                    ExitCode.CONFIG,
                    "a cache of " + (cacheBytes >> 20) + " MiB needs more than " + CACHE_HEAP_PERCENT_MAX
                            + " % of the heap of " + (heapBytes >> 20) + " MiB: lower --cache-size, or give the "
                            + "process more memory");
        }
    }

    private static List<X509Certificate> originAuthorities(EdgeConfig config) throws StartException {
        try {
            return config.originAuthorities().isEmpty()
                    ? List.of()
                    : Certificates.authoritiesIn(config.originAuthorities().get());
        } catch (IOException unusable) {
            throw new StartException(ExitCode.CONFIG, "origin-ca-file: " + unusable.getMessage(), unusable);
        }
    }

    private static Optional<Certificates> certificates(EdgeConfig config) throws StartException {
        try {
            return config.tls().isEmpty()
                    ? Optional.empty()
                    : Optional.of(Certificates.open(config.tls().get()));
        } catch (IOException unusable) {
            throw new StartException(ExitCode.CONFIG, "tls: " + unusable.getMessage(), unusable);
        }
    }

    private static EdgeNode.Port port(HostPort address, Optional<ClientTls> tls, Proxies proxies)
            throws StartException {
        InetSocketAddress resolved = new InetSocketAddress(address.host(), address.port());
        if (resolved.isUnresolved()) {
            throw new StartException(ExitCode.CONFIG, "cannot listen on " + address + ": there is no such host");
        }
        return new EdgeNode.Port(resolved, tls.orElse(ClientTls.NONE), new ClientOrigins(proxies, Optional.empty()));
    }

    private void keepReloading(Certificates certificates) {
        var _ = reloading.scheduleWithFixedDelay(certificates::reload, 0, RELOAD_SECONDS, TimeUnit.SECONDS);
    }

    public EdgeNode node() {
        return node;
    }

    public InetSocketAddress adminAddress() {
        return admin.address();
    }

    /** Lets the requests in flight finish for a few seconds, and stops. */
    @Override
    public void close() {
        node.close();
        admin.close();
        reloading.close();
        loops.close();
    }
}
