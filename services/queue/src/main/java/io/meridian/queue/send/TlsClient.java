// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import io.meridian.queue.destination.Destination;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Creates TLS handlers that verify the destination's certificate and name. Loads the trust store at first use. */
final class TlsClient {
    private static final int CACHED_SESSIONS_MAX = 1_024;

    private final List<X509Certificate> authorities;
    private @Nullable SslContext context;

    TlsClient(List<X509Certificate> authorities) {
        this.authorities = authorities;
    }

    SslHandler newHandler(ByteBufAllocator allocator, Destination destination) {
        return context().newHandler(allocator, destination.name(), destination.port());
    }

    private synchronized SslContext context() {
        if (context == null) {
            try {
                SslContextBuilder builder = SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .endpointIdentificationAlgorithm("HTTPS")
                        .sessionCacheSize(CACHED_SESSIONS_MAX);
                context = (authorities.isEmpty() ? builder : builder.trustManager(allAuthorities())).build();
            } catch (SSLException | GeneralSecurityException failed) {
                throw new IllegalStateException("the trust store cannot be loaded", failed);
            }
        }
        return context;
    }

    private List<X509Certificate> allAuthorities() throws GeneralSecurityException {
        TrustManagerFactory system = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        system.init((KeyStore) null);
        List<X509Certificate> all = new ArrayList<>(authorities);
        for (TrustManager each : system.getTrustManagers()) {
            if (each instanceof X509TrustManager trust) {
                all.addAll(List.of(trust.getAcceptedIssuers()));
            }
        }
        return all;
    }
}
