// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.DatabaseCursor;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.rdb.Payload;
import io.meridian.engine.rdb.RdbType;
import io.meridian.engine.rdb.RdbWriter;
import io.meridian.engine.testing.RedisCli;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A database's backup restores the largest values that clients can store. */
@Tag("long")
class LargeValueBackupTest {
    private static final int MIB = 1 << 20;
    private static final int COMMAND_BYTES_MAX = RdbExport.BACKUP_COMMAND_BYTES_MAX;
    private static final int LZF_REPEAT_BYTES = 264;
    private static final int REPEATS = 34 * MIB / LZF_REPEAT_BYTES;

    private final RedisCli redis = new RedisCli();

    @TempDir
    private Path folder;

    private static Bytes filled(int length, int with) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) with);
        return Bytes.of(bytes);
    }

    private Reply run(Object... words) {
        Reply reply = redis.reply(Arrays.stream(words)
                .map(word -> word instanceof Bytes bytes ? bytes : Bytes.of(word.toString()))
                .toList());
        assertThat(reply).isNotInstanceOf(Reply.Failure.class);
        return reply;
    }

    private void backUpAndEmpty() throws IOException {
        DatabaseCursor cursor = redis.state().beginWalk(0);
        try (OutputStream out = Files.newOutputStream(folder.resolve("backup"))) {
            new RdbExport(Layout.first("us/0"), MIB).writeFile("us/0", cursor, cursor::take, chunk -> {
                try {
                    out.write(chunk.array(), chunk.offset(), chunk.length());
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            });
        }
        cursor.close();
        run("FLUSHALL");
    }

    /** Returns why keys were skipped. */
    private List<String> read(int level, BiConsumer<Integer, List<Bytes>> lines) throws IOException {
        List<String> skipped = new ArrayList<>();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(folder.resolve("backup")))) {
            var _ = new RdbImport(
                            in, COMMAND_BYTES_MAX, new ValueCheck(level, Long.MAX_VALUE), new RdbImport.Receiver() {
                                @Override
                                public void line(int number, List<Bytes> args) {
                                    assertThat(ImportBatch.bytesOf(args)).isLessThanOrEqualTo(COMMAND_BYTES_MAX);
                                    lines.accept(number, args);
                                }

                                @Override
                                public void skipped(long number, Bytes key, String reason) {
                                    skipped.add(reason);
                                }
                            })
                    .read();
        }
        return skipped;
    }

    private void restore() throws IOException {
        long[] applied = {0};
        run("MERIDIAN", "IMPORT-BEGIN", 1, "MERGE");
        assertThat(read(FeatureLevels.LEVEL_4, (number, args) -> {
                    ByteWriter batch = new ByteWriter(64);
                    ImportBatch.write(batch, number, args);
                    run("MERIDIAN", "IMPORT", 1, applied[0]++, batch.toBytes());
                }))
                .isEmpty();
        run("MERIDIAN", "IMPORT-END", 1);
    }

    /** A payload within the request limit, whose field and value both expand to this run of one byte. */
    private static Bytes compressedHashOf(Bytes run) {
        ByteWriter out = new ByteWriter(64);
        RdbWriter rdb = new RdbWriter(out);
        rdb.type(RdbType.HASH);
        rdb.number(1);
        for (int string = 0; string < 2; string++) {
            out.u8(0xC3);
            rdb.number(2 + 3 * REPEATS);
            rdb.number(run.length());
            rdb.raw(Bytes.of(new byte[] {0, 'h'}));
            for (int i = 0; i < REPEATS; i++) {
                rdb.raw(Bytes.of(new byte[] {(byte) 0xE0, (byte) 0xFF, 0}));
            }
        }
        Payload.seal(out, 12);
        return out.toBytes();
    }

    @Test
    void aHashOrStreamEntryMayExceedTheCommandLimit() throws IOException {
        Bytes half = filled(1 + REPEATS * LZF_REPEAT_BYTES, 'h');
        run("RESTORE", "hash", 0, compressedHashOf(half));
        run("HSET", "hash", "small", "v");
        run("HPEXPIRE", "hash", 100_000, "FIELDS", 1, "small");
        run("XADD", "stream", "1-0", half, half);
        run("PEXPIRE", "hash", 200_000);
        backUpAndEmpty();

        restore();

        assertThat(run("HSTRLEN", "hash", half)).isEqualTo(Reply.Int.of(half.length()));
        assertThat(run("HPTTL", "hash", "FIELDS", 1, "small").toString()).contains("100000");
        redis.run("PTTL hash").is(200_000);
        redis.run("XLEN stream").is(1);
        assertThat(read(FeatureLevels.LEVEL_3, (_, _) -> {})).hasSize(2);
    }

    @Test
    void theLongestElementFitsAfterOtherElementsUnderTheLongestKey() throws IOException {
        Bytes key = filled(MIB, 'k');
        run("RPUSH", key, filled(MIB - 50, 'a'));
        run("RPUSH", key, filled(64 * MIB, 'b'));
        backUpAndEmpty();

        restore();

        assertThat(run("LLEN", key)).isEqualTo(Reply.Int.of(2));
    }

    /** Stores strings of 1 MiB, each of which takes 6 MiB as text, and checks them after a restore. */
    private void restoresADocumentWithStrings(int count) throws IOException {
        String rest = "{\"n\":[1,-2.5,true,null,\"\u00e9\",{}],\"long\":[" + "7,".repeat(5_000) + "8]}";
        String string = "\"" + "\\u0001".repeat(MIB) + "\"";
        run("JSON.SET", "doc", "$", "{\"strings\":[],\"rest\":" + rest + "}");
        for (int i = 0; i < count; i++) {
            run("JSON.ARRAPPEND", "doc", ".strings", string);
        }
        backUpAndEmpty();

        restore();

        redis.run("JSON.ARRLEN doc .strings").is(count);
        assertThat(run("JSON.GET", "doc", ".rest")).isEqualTo(new Reply.Bulk(Bytes.of(rest)));
        assertThat(run("JSON.GET", "doc", ".strings[-1]").equals(new Reply.Bulk(Bytes.of(string))))
                .isTrue();
        assertThat(read(FeatureLevels.LEVEL_3, (_, _) -> {})).hasSize(1);
    }

    @Test
    void theTextOfADocumentMayExceedTheCommandLimit() throws IOException {
        restoresADocumentWithStrings(12);
    }

    @Test
    void theTextOfADocumentMayExceed2GiB() throws IOException {
        restoresADocumentWithStrings(345);
    }
}
