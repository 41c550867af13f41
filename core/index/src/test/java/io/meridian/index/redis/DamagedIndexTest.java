// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Errors;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Queries on an index whose files change while it is open. */
class DamagedIndexTest extends SearchFixture {
    private static final int DOCUMENTS = 200;
    private static final int PLACES = 24;
    private static final String RETRY = shown(Errors.KEYS_MOVING);

    /** Together they read stored fields, postings, positions, points, doc values and vectors. */
    private final List<Supplier<String>> queries = List.of(
            () -> search("*", "SORTBY n LIMIT 0 1000"),
            () -> keys("@body:\"word3 common\""),
            () -> keys("@tag:{t*} @n:[10 150]"),
            () -> aggregate("*", "GROUPBY 1 @tag REDUCE SUM 1 @n AS sum SORTBY 2 @tag ASC"),
            () -> search("*=>[KNN 200 @v $q AS d]", "PARAMS 2 q", floats(-1, 0), "SORTBY d LIMIT 0 200 DIALECT 2"));

    private Path folder;
    private List<String> right;

    @Override
    @BeforeEach
    void start(@TempDir Path temporary) {
        super.start(temporary);
        folder = temporary;
        given("FT.CREATE i SCHEMA body TEXT tag TAG n NUMERIC SORTABLE"
                + " v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2");
        for (int i = 0; i < DOCUMENTS; i++) {
            given("HSET d%d body \"word%d common\" tag t%d n %d".formatted(i, i % 7, i % 5, i));
            var _ = redis.reply(List.of(Bytes.of("HSET"), Bytes.of("d" + i), Bytes.of("v"), floats(i, 1)));
        }
        right = queries.stream().map(Supplier::get).toList();
        assertThat(right).noneMatch(answer -> answer.isEmpty() || answer.startsWith("-"));
    }

    @Test
    void aChangedBitNeverChangesAnAnswer() throws IOException {
        for (int place = 0; place < PLACES; place++) {
            try (RandomAccessFile file = largestFile()) {
                long at = file.length() * place / PLACES;
                file.seek(at);
                int changed = file.read() ^ 1;
                file.seek(at);
                file.write(changed);
            }
            assertRightAfterOneRetry();
            // Opening finds a change that no query has read.
            indexes.restart();
            assertRightAfterOneRetry();
        }
    }

    @Test
    void aTruncatedFileIsBuiltAgain() throws IOException {
        for (int quarters = 0; quarters < 4; quarters++) {
            try (RandomAccessFile file = largestFile()) {
                file.setLength(file.length() * quarters / 4);
            }
            assertRightAfterOneRetry();
            indexes.restart();
            assertRightAfterOneRetry();
        }
    }

    @Test
    void damageThatIndexingFindsIsRepairedToo() throws IOException {
        try (RandomAccessFile file = largestFile()) {
            file.setLength(0);
        }
        given("HSET other body x", "HSET d1 n 0", "HSET d1 n 1", "DEL other");
        assertRightAfterOneRetry();
    }

    private void assertRightAfterOneRetry() {
        for (int i = 0; i < queries.size(); i++) {
            String answer = queries.get(i).get();
            if (answer.equals(RETRY)) {
                indexes.work();
                answer = queries.get(i).get();
            }
            assertThat(answer).isEqualTo(right.get(i));
        }
    }

    private RandomAccessFile largestFile() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            Path largest = files.filter(Files::isRegularFile)
                    .max((one, other) ->
                            Long.compare(one.toFile().length(), other.toFile().length()))
                    .orElseThrow();
            return new RandomAccessFile(largest.toFile(), "rw");
        }
    }
}
