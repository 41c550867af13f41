// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.DatabaseCursor;
import io.meridian.engine.family.dump.RdbImport.Contents;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.rdb.Crc64;
import io.meridian.engine.rdb.Payload;
import io.meridian.engine.rdb.RdbFile;
import io.meridian.engine.rdb.RdbType;
import io.meridian.engine.rdb.RdbWriter;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.RedisCli;
import io.meridian.engine.testing.differential.Payloads;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Reading and writing RDB files. {@code MigrationIT} exchanges them with a real Redis. */
class RdbFilesTest {
    private static final int LINE_BYTES = 1 << 20;
    private static final Bytes KEY = Bytes.of("k");

    private final RedisCli redis = new RedisCli();
    private final List<String> commands = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private int imports;

    private Contents read(byte[] file, int lineBytesMax) throws IOException {
        RdbImport.Receiver receiver = new RdbImport.Receiver() {
            @Override
            public void line(int number, List<Bytes> arguments) {
                assertThat(ImportBatch.bytesOf(arguments)).isLessThanOrEqualTo(lineBytesMax);
                commands.add(arguments.getFirst().toString());
                if (arguments.getFirst().isWord("RESTORE") && ValueParts.lengthIn(arguments.get(3)) > 0) {
                    assertThat(imported(number, arguments)).isEqualTo(Reply.Int.of(1));
                    return;
                }
                redis.run("SELECT " + number);
                assertThat(redis.reply(arguments)).isNotInstanceOf(Reply.Failure.class);
                redis.run("SELECT 0");
            }

            @Override
            public void skipped(long number, Bytes key, String reason) {
                skipped.add(number + " " + key + ": " + reason);
            }
        };
        return new RdbImport(new ByteArrayInputStream(file), lineBytesMax, receiver).read();
    }

    /** Runs one command as an import of its own. */
    private Reply imported(int number, List<Bytes> arguments) {
        ByteWriter batch = new ByteWriter(64);
        ImportBatch.write(batch, number, arguments);
        String id = Integer.toString(++imports);
        redis.run("MERIDIAN IMPORT-BEGIN " + id + " MERGE").is(Reply.OK);
        Reply reply = redis.reply(
                List.of(Bytes.of("MERIDIAN"), Bytes.of("IMPORT"), Bytes.of(id), Bytes.of("0"), batch.toBytes()));
        redis.run("MERIDIAN IMPORT-END " + id);
        return reply;
    }

    /** A file with this header and these records, without a checksum. */
    private static byte[] file(String head, BiConsumer<ByteWriter, RdbWriter> records) {
        ByteWriter out = new ByteWriter(64);
        RdbWriter rdb = new RdbWriter(out);
        rdb.raw(Bytes.of(head));
        records.accept(out, rdb);
        out.u8(RdbFile.EOF);
        out.i64(0);
        return out.toArray();
    }

    private static byte[] fileOf(Bytes payload) {
        Bytes value = Payload.open(payload).orElseThrow();
        return file("REDIS0012", (out, rdb) -> {
            out.u8(value.at(0));
            rdb.string(KEY);
            rdb.raw(value.slice(1, value.length()));
        });
    }

    /** @param meanwhile runs before each batch of keys is read */
    private static byte[] export(RedisCli from, Runnable meanwhile) {
        DatabaseCursor cursor = from.state().beginWalk(0);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        RdbExport export = new RdbExport(Layout.first("us/0"), 100);
        export.write(
                "us/0",
                cursor,
                () -> {
                    meanwhile.run();
                    return cursor.take();
                },
                piece -> body.writeBytes(piece.toArray()));
        cursor.close();
        ByteWriter out = new ByteWriter(64);
        new RdbWriter(out).raw(RdbFile.head(export.version()));
        out.raw(body.toByteArray(), 0, body.size());
        out.i64(Long.reverseBytes(Crc64.of(0, out.toBytes())));
        return out.toArray();
    }

    private static Object contentOf(RedisCli of, String key) {
        return switch (((Reply.Status) of.run("TYPE " + key).reply()).text()) {
            case "list" -> of.run("LRANGE " + key + " 0 -1").items();
            case "set" -> Set.copyOf(of.run("SMEMBERS " + key).items());
            case "zset" -> of.run("ZRANGE " + key + " 0 -1 WITHSCORES").items();
            case "hash" ->
                of.run("HKEYS " + key).items().stream()
                        .map(field -> CommandLine.show(((Reply.Bulk) field).bytes()))
                        .collect(Collectors.toMap(
                                field -> field,
                                field -> List.of(
                                        of.run("HGET " + key + " " + field).reply(),
                                        of.run("HPEXPIRETIME " + key + " FIELDS 1 " + field)
                                                .reply())));
            default -> of.run("DUMP " + key).reply();
        };
    }

    static Set<String> payloads() {
        return Payloads.ALL.keySet();
    }

    /** With a small command size limit, collections are split, or skipped if one element is too large. */
    @ParameterizedTest
    @MethodSource("payloads")
    void everyEncodingImportsLikeRestore(String name) throws IOException {
        RedisCli restored = new RedisCli();
        restored.runArgs(List.of(Bytes.of("RESTORE"), KEY, Bytes.of("0"), Payloads.named(name)))
                .is(Reply.OK);

        for (int lineBytesMax : List.of(LINE_BYTES, 20_000, 1_000, 200)) {
            redis.run("DEL k");
            if (read(fileOf(Payloads.named(name)), lineBytesMax).keys() == 1) {
                assertThat(contentOf(redis, "k")).isEqualTo(contentOf(restored, "k"));
            } else {
                assertThat(lineBytesMax).isLessThan(LINE_BYTES);
                assertThat(skipped.getLast()).contains("the command limit of " + lineBytesMax);
                redis.run("EXISTS k").is(0);
            }
        }
    }

    @Test
    void anExportedSearchIndexIsImported() throws IOException {
        String create = "SEARCH.CREATE i EXISTSOK ON STREAM s SCHEMA t TEXT NOSTEM";
        RedisCli source = new RedisCli();
        source.run(create).is(1);

        read(export(source, () -> {}), LINE_BYTES);

        redis.run(create).is(0);
    }

    @Test
    void aStringStreamOrDocumentAboveTheCommandLimitGoesInParts() throws IOException {
        RedisCli from = new RedisCli();
        String text = "t".repeat(1_000);
        from.run("JSON.SET doc $ []");
        for (int i = 1; i <= 300; i++) {
            from.run("APPEND string " + text);
            from.run("XADD stream " + i + "-0 f " + text);
            from.run("JSON.ARRAPPEND doc $ '\"" + text + "\"'");
        }
        from.run("EXPIRE stream 100");
        redis.run("SET stream old");

        assertThat(read(export(from, () -> {}), 10_000).keys()).isEqualTo(3);

        for (String line : List.of("GET string", "XRANGE stream - +", "JSON.GET doc", "PEXPIRETIME stream")) {
            assertThat(redis.reply(CommandLine.split(line))).isEqualTo(from.reply(CommandLine.split(line)));
        }
    }

    @Test
    void partsAreDecodedOnlyInAnImportAndTheirLengthsAreChecked() {
        List<Bytes> restore = CommandLine.split("RESTORE k 0 '' REPLACE");
        Reply badFormat = new Reply.Failure("ERR Bad data format");
        assertThat(imported(0, restore)).isEqualTo(badFormat);
        // A string that claims 2 GiB.
        redis.runArgs(List.of(Bytes.of("RPUSH"), KEY, Bytes.of(HexFormat.of().parseHex("00807ffffff0"))));

        assertThat(imported(0, restore)).isEqualTo(badFormat);
        redis.runArgs(restore).failsWith(new Reply.Failure("ERR DUMP payload version or checksum are wrong"));
        redis.run("LLEN k").is(1);
    }

    @Test
    void largeCollectionsAreSplitAndReplaceTheOldValue() throws IOException {
        RedisCli from = new RedisCli();
        for (int i = 0; i < 500; i++) {
            from.run("RPUSH list e" + i);
            from.run("SADD set e" + i);
            from.run("ZADD zset " + (i == 0 ? "-inf" : i / 7.0) + " e" + i);
            from.run("HSET hash e" + i + " " + i);
            from.run("HSETEX ends " + (i % 2 == 0 ? "EX " + (100 + i) : "") + " FIELDS 1 e" + i + " " + i);
        }
        from.run("EXPIRE list 100");
        redis.run("RPUSH list old");

        assertThat(read(export(from, () -> {}), 1_000).keys()).isEqualTo(5);

        assertThat(commands).doesNotContain("RESTORE");
        for (String key : List.of("list", "set", "zset", "hash", "ends")) {
            assertThat(contentOf(redis, key)).as(key).isEqualTo(contentOf(from, key));
        }
        redis.run("TTL list").is(100);
    }

    @Test
    void collectionWithAnOversizedElementLeavesNothingBehind() throws IOException {
        RedisCli from = new RedisCli();
        from.run("RPUSH list " + "a".repeat(300) + " " + "b".repeat(2_000) + " c");
        from.run("SET other v");

        assertThat(read(export(from, () -> {}), 1_000).keys()).isEqualTo(1);

        assertThat(commands).contains("RPUSH");
        assertThat(skipped)
                .containsExactly("0 list: 2002 bytes that cannot be split exceed the command limit of 1000 bytes");
        redis.run("KEYS *").isArray("other");
    }

    @Test
    void exportIsASnapshotDespiteConcurrentWrites() throws IOException {
        RedisCli from = new RedisCli();
        for (int i = 0; i < 100; i++) {
            from.run("RPUSH l" + i + " " + "x".repeat(10_000));
        }
        from.run("JSON.SET doc $ '{\"a\":[1]}'");
        from.run("XADD stream 1-1 f v");
        from.run("XGROUP CREATE stream g 0");
        from.run("SET ended v PX 1");
        from.pass(5);
        from.run("SET ends v PX 100");

        byte[] file = export(from, () -> {
            IntStream.range(0, 100).forEach(i -> from.run("RPUSH l" + i + " later"));
            from.run("JSON.ARRAPPEND doc $.a 2");
            from.run("XREADGROUP GROUP g ada STREAMS stream >");
            from.run("SET new v");
            from.run("DEL ends");
        });

        assertThat(read(file, LINE_BYTES).keys()).isEqualTo(103);
        IntStream.range(0, 100).forEach(i -> redis.run("LLEN l" + i).is(1));
        redis.run("JSON.GET doc").is("{\"a\":[1]}");
        redis.run("XPENDING stream g - + 10").isArray();
        redis.run("PEXPIRETIME ends").is(RedisCli.START_MILLIS + 105);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"SET k v; REDIS0009", "XADD k 1-1 f v; REDIS0011", "HSETEX k EX 9 FIELDS 1 f v; REDIS0012"})
    void exportUsesTheLowestSufficientRdbVersion(String line, String head) {
        redis.run(line);

        assertThat(Bytes.of(export(redis, () -> {}), 0, RdbFile.HEAD_BYTES)).hasToString(head);
    }

    @Test
    void truncatedChangedOrExtendedFileIsRejected() {
        RedisCli from = new RedisCli();
        from.run("SET a 1 EX 100");
        from.run("ZADD z 1 a");
        from.run("XADD s 1-1 f v");
        byte[] file = export(from, () -> {});
        RdbImport.Receiver nobody = new RdbImport.Receiver() {
            @Override
            public void line(int number, List<Bytes> arguments) {}

            @Override
            public void skipped(long number, Bytes key, String reason) {}
        };

        for (int at = 0; at < file.length; at++) {
            byte[] changed = file.clone();
            changed[at] ^= (byte) 0x81;
            for (byte[] damaged : List.of(changed, Arrays.copyOf(file, at), Arrays.copyOf(file, file.length + 1))) {
                assertThatThrownBy(() -> new RdbImport(new ByteArrayInputStream(damaged), LINE_BYTES, nobody).read())
                        .as("at %d", at)
                        .isInstanceOf(CorruptBytesException.class);
            }
        }
    }

    @Test
    void timeSeriesKeepTheirRulesEvenIfTheyAreImportedInParts() throws IOException {
        RedisCli from = new RedisCli();
        from.run("TS.CREATE raw");
        from.run("TS.CREATE count");
        from.run("TS.CREATERULE raw count AGGREGATION count 10000");
        for (int time = 0; time < 1_000; time++) {
            from.run("TS.ADD raw " + time + " 1");
        }

        assertThat(read(export(from, () -> {}), 4_096).keys()).isEqualTo(2);

        redis.run("TS.ADD raw 10000 1");
        redis.run("TS.GET count").isArray(0, new Reply.Real(1_000));
        redis.run("TS.RANGE raw 0 999").is(from.run("TS.RANGE raw - +").reply());
    }

    @Test
    void onlyADisklessSyncMarkerMayFollowTheChecksum() throws IOException {
        redis.run("SET k v");
        byte[] file = export(redis, () -> {});
        String mark = "0123456789abcdef".repeat(3).substring(0, 40);

        assertThat(read(followedBy(file, mark), LINE_BYTES).keys()).isEqualTo(1);
        String command = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$13\r\n0123456789abc\r\n";
        for (String rest : List.of(mark.substring(1), mark + "0", command)) {
            assertThatThrownBy(() -> read(followedBy(file, rest), LINE_BYTES))
                    .hasMessageContaining("after the end marker");
        }
    }

    private static byte[] followedBy(byte[] file, String rest) {
        byte[] longer = Arrays.copyOf(file, file.length + rest.length());
        Bytes.of(rest).copyTo(longer, file.length);
        return longer;
    }

    /** The receiver in {@link #read} fails on any command that the engine rejects. */
    @ParameterizedTest
    @MethodSource("payloads")
    void corruptValueIsDetectedAndNeverSent(String name) throws IOException {
        Bytes payload = Payloads.named(name);
        long seed = Long.getLong("damage.seed", 1);
        System.out.println("-Ddamage.seed=" + seed);
        Random random = new Random(seed);
        for (int round = 0; round < 20; round++) {
            byte[] file = fileOf(payload);
            // After the header, type and key, and before the end marker and checksum.
            int from = RdbFile.HEAD_BYTES + 3;
            file[random.nextInt(from, file.length - 9)] = (byte) random.nextInt();
            try {
                var _ = read(file, round % 2 == 0 ? LINE_BYTES : 1_000);
            } catch (CorruptBytesException _) {
                // The corruption hit the framing, so the whole file is rejected.
            }
        }
    }

    @Test
    void nanScoreIsDetectedInALargeSortedSet() throws IOException {
        byte[] file = file("REDIS0009", (_, rdb) -> {
            rdb.nextKey(KEY);
            rdb.type(RdbType.SORTED_SET);
            rdb.number(100);
            for (int i = 0; i < 100; i++) {
                rdb.string(Bytes.of("member" + i));
                rdb.score(i == 90 ? Double.NaN : i);
            }
        });

        assertThat(read(file, LINE_BYTES).keys()).isZero();
        assertThat(read(file, 1_000).keys()).isZero();
        assertThat(skipped).hasSize(2).allMatch(message -> message.startsWith("0 k: its value cannot be read"));
        redis.run("EXISTS k").is(0);
    }

    @Test
    void aStreamOfRedis88NeedsLevel2() {
        // As Redis 8.8.0 dumps it after XADD a 1-1 f v.
        Bytes payload = Bytes.of(HexFormat.of()
                .parseHex("1b011000000000000000010000000000000001" + "1d1d0000000a00010100010101816602000102010001"
                        + "00018176020401ff0101010101000001004064406400" + "00000e00577306f12d036ad7"));
        List<Bytes> restore = List.of(Bytes.of("RESTORE"), KEY, Bytes.of("0"), payload);
        Bytes content = Payload.open(payload).orElseThrow();

        assertThat(RedisCli.atLevel(1).reply(restore)).isEqualTo(new Reply.Failure("ERR Bad data format"));
        assertThat(new ValueCheck(1, Long.MAX_VALUE).error(content))
                .get()
                .asString()
                .contains("needs feature level 2");
        redis.runArgs(restore).is(Reply.OK);
        redis.run("XLEN k").is(1);
    }

    @Test
    void unsupportedValuesAreReported() throws IOException {
        // MBbloom--, in version 4.
        long bloom = 0x3016_E5A2_89BE_F804L;
        byte[] file = file("REDIS0009", (out, rdb) -> {
            out.u8(RdbFile.MODULE_AUX);
            List.of(bloom, 2L, 2L, 0L).forEach(rdb::number);
            rdb.nextKey(Bytes.of("filter"));
            rdb.type(RdbType.MODULE);
            List.of(bloom, 1L, 77L, 4L).forEach(rdb::number);
            rdb.score(0.5);
            rdb.number(0);
            out.u8(RdbFile.SELECT);
            rdb.number(16);
            rdb.nextKey(KEY);
            rdb.type(RdbType.STRING);
            rdb.string(KEY);
        });

        assertThat(read(file, LINE_BYTES)).isEqualTo(new Contents(0, 0, List.of("MBbloom--"), 0));
        assertThat(skipped)
                .containsExactly(
                        "0 filter: it is a value of the module MBbloom--",
                        "16 k: there are only 16 numbered databases");
        assertThat(commands).isEmpty();
    }

    @Test
    void valkeyFieldExpiryEncodingIsRead() throws IOException {
        byte[] file = file("VALKEY080", (_, rdb) -> {
            rdb.nextKey(KEY);
            rdb.type(RdbType.OLD_HASH_WITH_EXPIRIES);
            rdb.number(2);
            for (long end : List.of(-1L, RedisCli.START_MILLIS + 50)) {
                rdb.string(Bytes.of(end < 0 ? "stays" : "ends"));
                rdb.string(KEY);
                rdb.millis(end);
            }
        });

        assertThat(read(file, LINE_BYTES).keys()).isEqualTo(1);
        redis.run("HPTTL k FIELDS 2 stays ends").isArray(-1, 50);
    }
}
