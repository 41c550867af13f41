// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.Errors;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.keyspace.Flushes;
import io.meridian.engine.keyspace.NumberedView;
import io.meridian.engine.keyspace.Residency;
import io.meridian.engine.testing.Golden;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SleepFileTest {
    private final Entries entries = new Entries();
    private final SleepingReplica replica =
            new SleepingReplica(GroupState.initialized(AllCommands.TABLE, 5, 1, FeatureLevels.LEVEL_3), false);

    @BeforeEach
    void fill() {
        run("SET a 1 PX 5000", "HSET h f v g w", "HPEXPIRE h 9000 FIELDS 1 f", "RPUSH l x y", "SET b 2", "MOVE b 3");
    }

    private Reply run(String... lines) {
        return Entries.apply(replica.state, entries.entry(1_000, entries.batch(lines)))
                .getLast();
    }

    private SleepingKeys sleep() {
        assertThat(replica.sleep(0)).isTrue();
        return Objects.requireNonNull(replica.state.residency().stubOf(0));
    }

    private byte[] fileOf(SleepingKeys stub) {
        return Objects.requireNonNull(replica.files.get(stub.fileName()));
    }

    @Test
    void theFileKeepsItsFormat() {
        Golden.assertSame("sleep-file-1", Bytes.of(fileOf(sleep())));
    }

    @Test
    void aStoredSnapshotWithAStubOpensAndWakes() throws IOException {
        sleep();
        if (System.getProperty("golden.update") != null) {
            Golden.assertSame("snapshot-6", SnapshotTest.save(replica.state).toBytes());
        }
        GroupState loaded = SnapshotTest.load(Golden.read("snapshot-6"));
        SleepFile.wakeFrom(loaded, _ -> new ByteArrayInputStream(Golden.read("sleep-file-1")));

        assertThat(loaded.residency().sleepers())
                .isEqualTo(replica.state.residency().sleepers());
        assertThat(Entries.apply(loaded, entries.entry(1_000, entries.batch("RPUSH l z"))))
                .containsExactly(Reply.Int.of(3));
    }

    @Test
    void aSnapshotWithoutSleepersKeepsFormat5() {
        assertThat(SnapshotTest.save(replica.state).toBytes().at(8)).isEqualTo((byte) 5);
    }

    @Test
    void everyFlippedByteAndEveryTruncationIsDetected() {
        SleepingKeys stub = sleep();
        byte[] intact = fileOf(stub);
        for (int at = 0; at < intact.length; at++) {
            byte[] flipped = intact.clone();
            flipped[at] ^= 0x10;
            assertRefused(flipped, stub);
            assertRefused(Arrays.copyOf(intact, at), stub);
        }
    }

    @Test
    void anIntactFileOfOtherKeysIsRefused() {
        byte[] older = fileOf(sleep());
        run("SET a 2 KEEPTTL");

        assertRefused(older, sleep());
    }

    private void assertRefused(byte[] file, SleepingKeys stub) {
        assertThatThrownBy(() -> SleepFile.check(new ByteArrayInputStream(file), stub))
                .isInstanceOf(CorruptBytesException.class);
        assertThatThrownBy(() -> SleepFile.read(
                        new ByteArrayInputStream(file),
                        stub,
                        replica.state.residency(),
                        AllCommands.TABLE.values(),
                        Runnable::run))
                .isInstanceOf(CorruptBytesException.class);
    }

    @Test
    void anEntryThatCannotWakeItsDatabaseFailsEvenIfTheErrorIsCaught() {
        fileOf(sleep())[20] ^= 1;

        assertThatThrownBy(() -> run("EVAL return(redis.pcall('GET','a')) 0"))
                .isInstanceOf(CorruptBytesException.class);
        assertThat(replica.state.isInsideEntry()).isTrue();
    }

    @Test
    void aQueryNeverSeesASleepingDatabaseAsEmpty() {
        sleep();
        for (String line :
                new String[] {"GET a", "KEYS *", "SCAN 0", "RANDOMKEY", "EXISTS a", "TTL a", "MEMORY USAGE a"}) {
            NumberedView view = replica.state.view(0, 0, 1_000, 0);
            assertThat(query(line).answer(view)).as(line).isEqualTo(Errors.ASLEEP);
            assertThat(view.sawSleeper()).isTrue();
        }
        NumberedView script = replica.state.view(0, 0, 1_000, 0);
        query("EVAL_RO redis.pcall('GET','a') 0").answer(script);
        assertThat(script.sawSleeper()).isTrue();
    }

    @Test
    void countersAndCommandsWithoutKeysWakeNothing() {
        sleep();

        NumberedView view = replica.state.view(0, 0, 1_000, 0);
        assertThat(new long[] {
                    view.size(),
                    view.expiringSize(),
                    view.fieldExpiringSize(),
                    view.meanTtlMillis(),
                    view.numbered(3).size()
                })
                .containsExactly(3, 1, 1, 5_000, 1);
        run("PUBLISH c m", "SCRIPT LOAD return(1)");
        assertThat(replica.wakes).isZero();
    }

    @Test
    void aChangeWhileTheFileIsWrittenKeepsTheDatabaseAwake() {
        Residency residency = replica.state.residency();
        Residency.Departure departure = Objects.requireNonNull(residency.beginSleep(0));
        SleepingKeys stub =
                SleepFile.write(departure, step -> step.getAsBoolean(), _ -> {}).orElseThrow();

        run("SWAPDB 0 3");

        assertThat(residency.finishSleep(departure, stub)).isFalse();
    }

    @Test
    void aSnapshotThatIsRunningStillGetsTheKeysOfADatabaseThatFallsAsleep() throws IOException {
        var digest = replica.state.digest();
        SnapshotCursor cursor = replica.state.beginSnapshot();
        sleep();
        run("DEL a l");

        var file = new ByteWriter(256);
        boolean hasMore = true;
        while (hasMore) {
            hasMore = cursor.take(SnapshotCursor.BLOCK_BYTES);
            cursor.write(block -> file.raw(block.array(), block.offset(), block.length()));
        }
        assertThat(SnapshotTest.load(file).digest()).isEqualTo(digest);
    }

    @Test
    void aSleepingDatabaseIsDroppedWithoutWaking() {
        sleep();

        new Flushes(replica.state.keys()).dropDatabase(0);

        assertThat(new long[] {
                    replica.wakes,
                    replica.state.size(),
                    replica.state.memoryBytes(),
                    replica.state.residentBytes(),
                    replica.state.residency().sleepingCount()
                })
                .containsOnly(0);
    }

    private static Command.Query query(String line) {
        Args args = Args.of(line.split(" "));
        return ((Command.Read) AllCommands.TABLE.require(args)).parser().parse(args);
    }
}
