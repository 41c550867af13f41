// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.testing;

import io.meridian.metadata.Catalog;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;

/** A source of managed databases whose refreshes the test completes. */
public record ManualCatalogSource(BlockingQueue<CompletableFuture<Boolean>> refreshes, Set<Integer> deleted)
        implements Catalog.Source {
    public static ManualCatalogSource of(Catalog catalog) {
        ManualCatalogSource source =
                new ManualCatalogSource(new LinkedBlockingQueue<>(), ConcurrentHashMap.newKeySet());
        catalog.source(source);
        return source;
    }

    @Override
    public CompletableFuture<Boolean> refresh() {
        CompletableFuture<Boolean> refresh = new CompletableFuture<>();
        refreshes.add(refresh);
        return refresh;
    }

    @Override
    public boolean isDeleted(int id) {
        return deleted.contains(id);
    }
}
