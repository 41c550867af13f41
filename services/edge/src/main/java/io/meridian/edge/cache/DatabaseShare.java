// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;

/** The links of one database, and the bytes that their entries take. Safe for any thread. */
final class DatabaseShare {
    private final Set<LinkState> links = new CopyOnWriteArraySet<>();
    private final AtomicLong bytes = new AtomicLong();

    Set<LinkState> links() {
        return links;
    }

    AtomicLong bytes() {
        return bytes;
    }

    Optional<KeyIndex> largestIndex() {
        return links.stream().map(LinkState::index).max(Comparator.comparingLong(KeyIndex::storedBytes));
    }
}
