// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.destination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LookupsTest {
    private static final List<InetAddress> ADDRESSES = List.of(InetAddress.ofLiteral("192.0.2.1"));

    private final CompletableFuture<Boolean> recovered = new CompletableFuture<>();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final Resolver resolver = name -> {
        asked.add(name);
        if (name.startsWith("slow")) {
            recovered.join();
        }
        return ADDRESSES;
    };

    @AfterEach
    void releaseThreads() {
        recovered.complete(true);
    }

    @Test
    void slowNamesOfOneDatabaseDoNotDelayAnother() throws Exception {
        Lookups lookups = new Lookups(resolver, 60_000);
        List<CompletableFuture<List<InetAddress>>> slow = IntStream.range(0, 2 * Lookups.PER_NODE_MAX)
                .mapToObj(i -> lookups.resolve("a", "slow" + i))
                .toList();
        assertThat(lookups.resolve("b", "fast").get()).isEqualTo(ADDRESSES);
        assertThat(asked).hasSizeLessThanOrEqualTo(Lookups.PER_DATABASE_MAX + 1);

        recovered.complete(true);
        assertThat(slow).allMatch(result -> result.join().equals(ADDRESSES));
    }

    @Test
    void aLookupThatTimesOutWhileItWaitsIsNeverMade() throws Exception {
        Lookups lookups = new Lookups(resolver, 50);
        IntStream.range(0, Lookups.PER_DATABASE_MAX).forEach(i -> {
            var _ = lookups.resolve("a", "slow" + i);
        });
        assertThatThrownBy(lookups.resolve("a", "waiting")::get).hasCauseInstanceOf(TimeoutException.class);
        assertThatThrownBy(lookups.resolve("a", "slow0")::get).hasCauseInstanceOf(TimeoutException.class);
        assertThat(asked).doesNotContain("waiting").doesNotHaveDuplicates();
    }
}
