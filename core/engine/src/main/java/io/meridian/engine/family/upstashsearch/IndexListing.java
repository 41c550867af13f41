// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.upstashsearch;

import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Glob;
import io.meridian.engine.Recomputed;
import io.meridian.engine.Reply;
import io.meridian.engine.index.IndexDefinition;
import io.meridian.engine.keyspace.KeyspaceView;
import io.meridian.engine.lock.LockPause;
import io.meridian.engine.option.ArgReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The options of SEARCH.LISTINDEXES. It scans the keys, because any generic command may create or remove an index.
 *
 * @param limit 0 for all
 */
record IndexListing(@Nullable Recomputed<Glob> match, long limit, long offset) {
    /** How many keys are visited before writes may pass. */
    private static final int SLICE_KEYS = 256;

    static IndexListing parse(ArgReader reader) {
        Recomputed<Glob> pattern = null;
        long limit = 0;
        long offset = 0;
        while (reader.hasNext()) {
            if (reader.take("MATCH", 1)) {
                pattern = Glob.ofArgument(reader.next());
            } else if (reader.take("LIMIT", 1)) {
                limit = reader.nextLong();
            } else if (reader.take("OFFSET", 1)) {
                offset = reader.nextLong();
            } else {
                throw Errors.syntax();
            }
        }
        if (limit < 0 || offset < 0) {
            throw new CommandException(Errors.NOT_POSITIVE);
        }
        return new IndexListing(pattern, limit, offset);
    }

    Reply reply(KeyspaceView keys, Predicate<Bytes> isReadable) {
        keys.chargeWork(keys.size());
        Glob pattern = match == null ? null : match.get(keys::expectParsed);
        Map<Bytes, IndexDefinition.Source> found = new TreeMap<>();
        List<Bytes> slice = new ArrayList<>();
        LockPause pause = keys.pause();
        long cursor = 0;
        do {
            cursor = keys.scan(
                    cursor, SLICE_KEYS, (key, type) -> type.equals(SearchIndexValue.TYPE) && slice.add(key.copy()));
            for (Bytes key : slice) {
                keys.chargeWork(pattern == null ? 0 : pattern.workUnits(key));
                if ((pattern == null || pattern.matches(key))
                        && isReadable.test(key)
                        && keys.peek(key).orElse(null) instanceof SearchIndexValue index) {
                    keys.chargeWork(index.scanWorkUnits());
                    found.put(key, index.definitionAt(key).source());
                    Reply.checkItems(found.size());
                }
            }
            slice.clear();
            if (pause != null && cursor != 0) {
                pause.letWritesPass();
            }
        } while (cursor != 0);
        return new Reply.Array(found.entrySet().stream()
                .skip(offset)
                .limit(limit == 0 ? Long.MAX_VALUE : limit)
                .<Reply>map(index -> new Reply.Pairs(List.of(
                        Reply.Bulk.of("name"),
                        new Reply.Bulk(index.getKey()),
                        Reply.Bulk.of("type"),
                        Reply.Bulk.of(index.getValue().name()))))
                .toList());
    }
}
