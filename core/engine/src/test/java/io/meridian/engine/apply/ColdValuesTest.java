// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Digest;
import io.meridian.engine.Reply;
import io.meridian.engine.cold.ColdStorage;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.engine.command.Command;
import io.meridian.engine.entry.Section;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.ColdValues;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.engine.keyspace.Spill;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.Golden;
import io.meridian.engine.testing.HeapStorage;
import io.meridian.engine.testing.RedisCli;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ColdValuesTest {
    private static final String VALUE = "v".repeat(1_000);

    private final RedisCli redis = new RedisCli();
    private final GroupState state = redis.state();
    private final ColdValues cold = state.coldValues();

    static byte[] saveLinked(GroupState state) {
        ByteWriter out = new ByteWriter(256);
        SnapshotCursor cursor = state.beginSnapshot();
        cursor.linkColdFiles();
        for (boolean more = true; more; ) {
            more = cursor.take(SnapshotCursor.BLOCK_BYTES);
            cursor.write(block -> out.raw(block.array(), block.offset(), block.length()));
        }
        cursor.close();
        return out.toArray();
    }

    static GroupState load(byte[] snapshot, ColdStorage storage) throws IOException {
        return SnapshotReader.read(
                new ByteArrayInputStream(snapshot), AllCommands.TABLE, Runnable::run, storage, _ -> {}, (_, _) -> {});
    }

    private Reply run(String line) {
        return redis.reply(CommandLine.split(line));
    }

    private void fill(int keys) {
        IntStream.range(0, keys).forEach(i -> run("SET k" + i + " " + VALUE));
    }

    private void spillAll() {
        spillAll(cold);
    }

    private static void spillAll(ColdValues cold) {
        while (cold.spillableBytes() > 0) {
            HeapStorage.complete(cold.beginSpill(Spill.BYTES_MAX.standard()).orElseThrow());
        }
    }

    @Test
    void onlyEligibleValuesGoColdAndNoReplicatedFigureChanges() {
        List.of(
                        "SET short v",
                        "SETRANGE huge 2000000 x",
                        "HSETEX expiring EX 100 FIELDS 1 f " + VALUE,
                        "HSET hash f " + VALUE,
                        "SETRANGE long 9000 x",
                        "SET packed " + VALUE + " EX 100")
                .forEach(this::run);
        Digest digest = state.digest();
        long bytes = state.memoryBytes();

        spillAll();

        assertThat(Stream.of("short", "huge", "expiring", "hash", "long", "packed")
                        .filter(key -> cold.stubOf(0, 0, Bytes.of(key)) != null))
                .containsExactly("hash", "long", "packed");
        assertThat(state.digest()).isEqualTo(digest);
        assertThat(state.memoryBytes()).isEqualTo(bytes);
        assertThat(state.residentBytes()).isLessThan(bytes - 10_900);
        run("FLUSHALL");
        assertThat(cold.coldBytes()).isZero();
        assertThat(cold.liveBytes()).isEmpty();
    }

    @Test
    void commandsThatIgnoreTheValueReadNoDisk() {
        fill(5);
        spillAll();

        for (String line : List.of(
                "EXISTS k0",
                "TOUCH k0",
                "TTL k0",
                "TYPE k0",
                "SCAN 0 TYPE string",
                "KEYS *",
                "RANDOMKEY",
                "MEMORY USAGE k0",
                "SET k1 v",
                "MSET k2 v",
                "DEL k3",
                "PEXPIRE k4 5")) {
            assertThat(run(line)).isNotInstanceOf(Reply.Failure.class);
            assertThat(redis.storage.reads).as(line).isZero();
        }
        redis.pass(10);
        redis.removeExpired();

        assertThat(state.size()).isEqualTo(3);
        assertThat(redis.storage.reads).isZero();
    }

    @Test
    void theLeastRecentlyUsedValuesGoFirst() {
        fill(100);
        state.useClock().seconds(60);
        IntStream.range(25, 100).forEach(i -> run("GET k" + i));

        HeapStorage.complete(cold.beginSpill(Spill.BYTES_MAX.standard()).orElseThrow());

        assertThat(IntStream.range(0, 100).filter(i -> cold.stubOf(0, 0, Bytes.of("k" + i)) != null))
                .hasSize(25)
                .allMatch(i -> i < 25);
    }

    @ParameterizedTest
    @ValueSource(strings = {"RPUSH k more", "DEL k", "FLUSHALL", "RENAME k other", "EXPIRE k 100"})
    void aValueThatChangesWhileItIsWrittenStays(String change) {
        run("RPUSH k " + VALUE);
        Spill spill = cold.beginSpill(1).orElseThrow();
        run(change);

        assertThat(HeapStorage.complete(spill)).isZero();
    }

    @Test
    void aShortQueryFindsAllItsMissesInOneRunWithoutTheDisk() {
        fill(3);
        spillAll();
        Args line = Args.of("MGET", "k0", "k1", "k2", "k0");
        Command.Query query =
                ((Command.Read) AllCommands.TABLE.require(line)).parser().parse(line);
        NumberedView first = state.view(0, 0, 0, 0);
        first.requireShort();
        var _ = query.on(first);
        assertThat(redis.storage.reads).isZero();

        requireNonNull(first.cacheMisses()).load(() -> {});

        NumberedView second = state.view(0, 0, 0, 0);
        second.requireShort();
        assertThat(((Reply.Array) query.on(second)).items()).containsOnly(new Reply.Bulk(Bytes.of(VALUE)));
        assertThat(second.cacheMisses()).isNull();
        assertThat(redis.storage.reads).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"APPEND k0 x", "EVAL \"pcall(redis.pcall, 'GET', 'k0') return redis.call('SET', 'a', 1)\" 0"})
    void anUnreadableValueFailsAQueryButNeverBecomesTheReplyOfAWrite(String write) {
        fill(1);
        spillAll();
        redis.storage.records.clear();

        assertThat(((Reply.Failure) run("GET k0")).line()).startsWith("MISCONF").contains("key \"k0\" of database 0");
        assertThatThrownBy(() -> run(write))
                .isInstanceOf(ColdValueException.class)
                .hasMessageContaining("key \"k0\" of database 0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLoadLimitRollsAScriptBackWhetherOrNotItsValuesAreCold(boolean areCold) {
        fill(4);
        if (areCold) {
            spillAll();
        }
        redis.precedeWrites(new Section.LoadLimit(0, 3_500));
        String script = "EVAL \"for i = 0, 99 do redis.call('APPEND', 'k' .. i % ARGV[1], 'x') end return 1\" 0 ";

        assertThat(run(script + 4).toString()).contains("too many cold values");
        assertThat(run("STRLEN k0")).isEqualTo(Reply.Int.of(1_000));
        assertThat(run(script + 3)).isEqualTo(Reply.ONE);
    }

    @Test
    void aLinkedSnapshotIsSmallAndExpandsToACompleteOne() throws IOException {
        fill(2_000);
        spillAll();
        assertThat(saveLinked(state).length).isLessThan(200_000);
        run("SETRANGE huge 20000000 x");
        byte[] linked = saveLinked(state);
        GroupState loaded = load(linked, redis.storage);
        assertThat(redis.storage.reads).isZero();

        byte[] expanded = new SnapshotExpansion(new ByteArrayInputStream(linked), redis.storage).readAllBytes();

        assertThat(load(expanded, ColdStorage.NONE).digest())
                .isEqualTo(loaded.digest())
                .isEqualTo(state.digest());
        linked[linked.length / 2] ^= 1;
        assertThatThrownBy(() -> new SnapshotExpansion(new ByteArrayInputStream(linked), redis.storage).readAllBytes())
                .isInstanceOf(IOException.class);
    }

    @Test
    void aStoredSnapshotOfFormat7Loads() throws IOException {
        RedisCli old = RedisCli.atLevel(4);
        var _ = old.run("SET string " + VALUE + " EX 100");
        var _ = old.run("HSET hash f " + VALUE);
        spillAll(old.state().coldValues());
        var _ = old.run("SET resident v");

        Golden.assertSame("snapshot-linked", Bytes.of(saveLinked(old.state())));
        assertThat(load(Golden.read("snapshot-linked"), old.storage).digest())
                .isEqualTo(old.state().digest());
    }

    @Test
    void aCompleteSnapshotLoadsWithinTheMemoryLimit() throws IOException {
        fill(5_000);
        HeapStorage small = new HeapStorage();
        small.limitBytes = 1_000_000;

        GroupState loaded = SnapshotReader.read(
                new ByteArrayInputStream(SnapshotTest.save(state).toArray()),
                AllCommands.TABLE,
                Runnable::run,
                small,
                bytes -> assertThat(bytes).isLessThan(1_300_000),
                (_, _) -> {});

        assertThat(loaded.digest()).isEqualTo(state.digest());
        assertThat(loaded.memoryBytes()).isEqualTo(state.memoryBytes());
    }
}
