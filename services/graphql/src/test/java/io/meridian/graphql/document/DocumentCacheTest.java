// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.document;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class DocumentCacheTest {
    private static final Optional<CompiledDocument> DOCUMENT = Optional.of(new CompiledDocument(List.of(), 1));

    // A database has room for two short documents, and the cache for five.
    private final DocumentCache cache = new DocumentCache(4_500, 2_000);
    private int loads;

    private boolean isHit(int database, String text) {
        int before = loads;
        assertThat(get(database, text, CompletableFuture.completedFuture(DOCUMENT)))
                .isCompletedWithValue(DOCUMENT);
        return loads == before;
    }

    private CompletableFuture<Optional<CompiledDocument>> get(
            int database, String text, CompletableFuture<Optional<CompiledDocument>> load) {
        return cache.get(database, text, () -> {
            loads++;
            return load;
        });
    }

    @Test
    void databasesNeitherShareNorDisplaceEntries() {
        assertThat(isHit(1, "a")).isFalse();
        assertThat(isHit(2, "a")).isFalse();
        for (int i = 0; i < 100; i++) {
            assertThat(isHit(2, "n" + i)).isFalse();
        }
        assertThat(isHit(2, "n99")).isTrue();
        assertThat(isHit(2, "a")).isFalse();
        assertThat(isHit(1, "a")).isTrue();
    }

    @Test
    void theLeastRecentlyUsedDatabaseIsDropped() {
        for (int database = 1; database <= 5; database++) {
            assertThat(isHit(database, "a")).isFalse();
        }
        assertThat(isHit(1, "a")).isTrue();
        assertThat(isHit(6, "a")).isFalse();
        assertThat(isHit(1, "a")).isTrue();
        assertThat(isHit(2, "a")).isFalse();
    }

    @Test
    void aDocumentAboveTheLimitIsNotKept() {
        assertThat(isHit(1, "a")).isFalse();
        assertThat(isHit(1, "x".repeat(100))).isFalse();
        assertThat(isHit(1, "x".repeat(100))).isFalse();
        assertThat(isHit(1, "a")).isTrue();
    }

    @Test
    void concurrentMissesShareALoadAndAFailureIsNotKept() {
        CompletableFuture<Optional<CompiledDocument>> load = new CompletableFuture<>();
        var first = get(1, "a", load);
        var second = get(1, "a", load);
        assertThat(loads).isEqualTo(1);
        load.completeExceptionally(new IllegalStateException());
        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedExceptionally();
        assertThat(isHit(1, "a")).isFalse();
    }
}
