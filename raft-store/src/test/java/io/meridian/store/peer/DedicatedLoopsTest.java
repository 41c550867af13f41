// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.store.transport.TestPeers;
import io.meridian.testkit.Await;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DedicatedLoopsTest {
    @Test
    void aLoopIsReusedOnlyOnceItIsNoLongerBlocked() throws Exception {
        CompletableFuture<Boolean> diskWorks = new CompletableFuture<>();
        try (DedicatedLoops loops = new DedicatedLoops(1)) {
            EventLoop only = loops.acquire().orElseThrow();
            only.execute(diskWorks::join);
            loops.release(only);

            assertThat(loops.acquire()).isEmpty();

            diskWorks.complete(true);
            Await.until("it is free", () -> loops.acquire().isPresent());
            assertThat(loops.acquire()).isEmpty();
        } finally {
            diskWorks.complete(true);
        }
    }

    @Test
    void nodesShareLoopsWhenNoneIsLeftAndAnUnauthenticatedClientReleasesItsOwn() throws Exception {
        PeerAddresses addresses = new PeerAddresses();
        try (TransportThreads threads = TransportThreads.start(1);
                TestPeers a = TestPeers.start("test", "a", addresses, threads);
                TestPeers b = TestPeers.start("test", "b", addresses, threads)) {
            try (Socket unauthenticated = new Socket(InetAddress.getLoopbackAddress(), b.port())) {
                assertThat(unauthenticated.getInputStream().read())
                        .as("the server's first byte")
                        .isNotNegative();
                assertThat(Stream.generate(threads.dedicated()::acquire)
                                .takeWhile(loop -> loop.isPresent())
                                .count())
                        .isEqualTo(63);

                addresses.put("b", "127.0.0.1", b.port());

                Await.until("a is connected", () -> a.transport().isReady("b"));
            }
            Await.until(
                    "the unauthenticated client's loop is free",
                    () -> threads.dedicated().acquire().isPresent());
        }
    }
}
