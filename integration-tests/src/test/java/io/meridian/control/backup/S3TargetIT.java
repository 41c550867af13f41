// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.meridian.cluster.S3Server;
import io.meridian.control.backup.BackupSettings.AddressingStyle;
import io.meridian.store.backup.Target;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

/** Checks the {@link Target} contract against a real S3 server. */
final class S3TargetIT {
    @TempDir
    private Path folder;

    private static Target target(S3Server server, String bucket, String secret) {
        return new S3Target(new BackupSettings.Bucket(
                bucket,
                Optional.of(server.endpoint()),
                "us-east-1",
                Optional.of(new BackupSettings.Key(S3Server.ACCESS_KEY, secret))));
    }

    private static BackupSettings.Bucket bucket(URI endpoint, String prefix, AddressingStyle addressing) {
        BackupSettings.Key key = new BackupSettings.Key(S3Server.ACCESS_KEY, S3Server.SECRET_KEY);
        return new BackupSettings.Bucket(
                S3Server.BUCKET, Optional.of(endpoint), "us-east-1", Optional.of(key), prefix, addressing);
    }

    @Test
    void aPrefixConfinesEveryOperation() throws IOException {
        try (S3Server server = S3Server.start(folder);
                Target root = target(server, S3Server.BUCKET, S3Server.SECRET_KEY);
                Target prefixed = new S3Target(bucket(server.endpoint(), "teams/a/", AddressingStyle.PATH))) {
            root.put("shop/x", new byte[] {1});
            prefixed.put("shop/x", new byte[] {2});
            prefixed.put("shop/y", new byte[] {3});

            assertThat(prefixed.list("shop/")).containsExactlyInAnyOrder("x", "y");
            assertThat(prefixed.get("shop/x")).containsExactly(2);
            prefixed.delete("shop/x");
            assertThat(root.list("")).containsExactlyInAnyOrder("shop/x", "teams/a/shop/y");
            assertThat(prefixed).hasToString("s3://backups/teams/a");
        }
    }

    /** Requests go through a local proxy, so that no host name has to resolve. */
    @Test
    void theAddressingStyleDecidesWhereTheBucketIsNamed() throws IOException {
        List<String> requested = new CopyOnWriteArrayList<>();
        HttpServer proxy =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
                    requested.add(exchange.getRequestURI().toString());
                    exchange.sendResponseHeaders(204, -1);
                    exchange.close();
                });
        proxy.start();
        try {
            ProxyConfiguration through = ProxyConfiguration.builder()
                    .useSystemPropertyValues(false)
                    .useEnvironmentVariablesValues(false)
                    .endpoint(
                            URI.create("http://127.0.0.1:" + proxy.getAddress().getPort()))
                    .build();
            for (AddressingStyle style : AddressingStyle.values()) {
                try (Target target = new S3Target(
                        bucket(URI.create("http://s3.test"), "", style),
                        UrlConnectionHttpClient.builder().proxyConfiguration(through))) {
                    target.delete("x");
                }
            }
        } finally {
            proxy.stop(0);
        }

        assertThat(requested)
                .containsExactly("http://s3.test/backups/x", "http://s3.test/backups/x", "http://backups.s3.test/x");
    }

    @Test
    void putsListsReadsAndDeletesFilesAndDistinguishesFailures() throws IOException {
        byte[] large = new byte[3 << 20];
        new Random(1).nextBytes(large);
        S3Server server = S3Server.start(folder);
        try (server;
                Target target = target(server, S3Server.BUCKET, S3Server.SECRET_KEY);
                Target wrongKey = target(server, S3Server.BUCKET, "wrong");
                Target missingBucket = target(server, "none", S3Server.SECRET_KEY)) {
            assertThat(target.list("shop/")).isEmpty();
            target.put("shop/us/0/a", new byte[] {1});
            target.put("shop/us/0/a", large);
            target.put("shop/b", new byte[] {2});
            target.put("shopping/c", new byte[] {3});

            assertThat(target.list("shop/")).containsExactlyInAnyOrder("us/0/a", "b");
            assertThat(Arrays.mismatch(target.get("shop/us/0/a"), large)).isEqualTo(-1);
            target.delete("shop/b");
            target.delete("shop/b");
            assertThatThrownBy(() -> target.get("shop/b")).isInstanceOf(NoSuchFileException.class);
            assertThatThrownBy(() -> wrongKey.get("shop/us/0/a")).isExactlyInstanceOf(IOException.class);
            assertThatThrownBy(() -> missingBucket.list("shop/")).isExactlyInstanceOf(IOException.class);

            server.close();
            assertThatThrownBy(() -> target.put("shop/b", new byte[] {2})).isExactlyInstanceOf(IOException.class);
        }
    }
}
