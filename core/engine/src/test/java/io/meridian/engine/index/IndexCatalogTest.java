// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.EntryContext;
import io.meridian.engine.Glob;
import io.meridian.engine.keyspace.Keyspace;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.testing.RedisCli;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IndexCatalogTest {
    private static IndexDefinition indexOf(String name, String... prefixes) {
        return new IndexDefinition(
                IndexDefinition.Api.REDIS,
                Bytes.of(name),
                IndexDefinition.Source.HASH,
                Stream.of(prefixes).map(Bytes::of).toList(),
                Bytes.EMPTY);
    }

    @Test
    void anIndexIsWholeOnlyIfNoKeyWithItsPrefixesCanBeElsewhere() {
        Layout layout = Layout.first("us/0").moved(Bytes.of("book:eu:"), "eu/0");

        assertThat(IndexCatalog.hasAll(layout, "us/0", indexOf("i", "film:", "book:us")))
                .isTrue();
        assertThat(Stream.of("", "book:", "book:eu:", "book:eu:de:"))
                .noneMatch(prefix -> IndexCatalog.hasAll(layout, "us/0", indexOf("i", "film:", prefix)));
    }

    @Test
    void aPatternCoversAPrefixOnlyIfItEndsWithAStar() {
        Predicate<String> coversBooks = pattern -> Glob.of(Bytes.of(pattern)).matchesAllWith(Bytes.of("book:"));

        assertThat(List.of("*", "book*", "book:*", "b*k:*", "boo?:**")).allMatch(coversBooks);
        assertThat(List.of("book:", "book:1*", "book:?*", "*:", "book:\\*", "film:*"))
                .noneMatch(coversBooks);
    }

    @Test
    void binaryNamesAreListedAndFlushed() {
        RedisCli redis = new RedisCli();
        Keyspace keys = redis.state().keyspace(0, 0, new EntryContext(1, redis.nowMillis(), 1));
        for (byte first : new byte[] {0, 'a', -1}) {
            IndexCatalog.put(
                    keys,
                    new IndexDefinition(
                            IndexDefinition.Api.REDIS,
                            Bytes.of(new byte[] {first, -1}),
                            IndexDefinition.Source.HASH,
                            List.of(),
                            Bytes.EMPTY));
        }
        assertThat(IndexCatalog.list(keys, IndexCatalog.DEFINITIONS, IndexDefinition.Api.REDIS))
                .hasSize(3);
        assertThat(IndexCatalog.list(keys, IndexCatalog.DEFINITIONS, IndexDefinition.Api.UPSTASH))
                .isEmpty();

        redis.run("SELECT 1");
        redis.run("FLUSHDB");
        assertThat(keys.part(IndexCatalog.class).databases()).containsExactly(0);
        redis.run("FLUSHALL");
        assertThat(keys.part(IndexCatalog.class).databases()).isEmpty();
    }
}
