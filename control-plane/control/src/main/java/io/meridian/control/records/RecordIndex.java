// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.records;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parsed records with one prefix, by owner. It is current whenever the store's listeners are, as after {@link
 * RecordStore#sync}. Thread-safe; nothing here blocks.
 */
public final class RecordIndex<T> {
    private static final Logger LOG = LoggerFactory.getLogger(RecordIndex.class);

    private final String prefix;
    private final Function<ByteString, T> parser;
    private final Function<T, Collection<String>> ownersOf;
    private final Map<String, T> byKey = new ConcurrentSkipListMap<>();
    private final Map<String, Map<String, T>> byOwner = new ConcurrentHashMap<>();

    /** @param ownersOf the names under which a record is found */
    public RecordIndex(
            RecordStore store,
            String prefix,
            Function<ByteString, T> parser,
            Function<T, Collection<String>> ownersOf) {
        this.prefix = prefix;
        this.parser = parser;
        this.ownersOf = ownersOf;
        store.onChange(changes -> changes.forEach(this::follow));
    }

    /** In order of key. */
    public Stream<T> all() {
        return byKey.values().stream();
    }

    /** In order of key. */
    public Stream<T> of(String owner) {
        return byOwner.getOrDefault(owner, Map.of()).values().stream();
    }

    private void follow(RecordStore.Change change) {
        String key = change.key();
        if (!key.startsWith(prefix)) {
            return;
        }
        T now = change.after().flatMap(this::parse).orElse(null);
        T before = now == null ? byKey.remove(key) : byKey.put(key, now);
        Collection<String> owners = now == null ? List.of() : ownersOf.apply(now);
        for (String owner : owners) {
            byOwner.computeIfAbsent(owner, _ -> new ConcurrentSkipListMap<>()).put(key, Objects.requireNonNull(now));
        }
        if (before != null) {
            ownersOf.apply(before).stream()
                    .filter(owner -> !owners.contains(owner))
                    .forEach(owner -> remove(owner, key));
        }
    }

    private void remove(String owner, String key) {
        byOwner.computeIfPresent(owner, (_, records) -> {
            records.remove(key);
            return records.isEmpty() ? null : records;
        });
    }

    private Optional<T> parse(StoredRecord stored) {
        try {
            return Optional.of(parser.apply(stored.value()));
        } catch (IllegalStateException damaged) {
            // The key is not logged, because it may be the digest of a secret.
            LOG.error("a record under {} is unreadable, and is ignored", prefix, damaged);
            return Optional.empty();
        }
    }
}
