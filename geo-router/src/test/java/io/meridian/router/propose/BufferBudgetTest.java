// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.metadata.Consistency;
import io.meridian.router.RouterSession;
import io.meridian.router.Routers;
import io.meridian.router.common.Frontend;
import io.meridian.router.testing.RemoteLeaderFixture;
import io.meridian.router.testing.SilentConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The heap held by unanswered commands is bounded, even when a group has no leader and all commands wait. */
class BufferBudgetTest extends RemoteLeaderFixture {
    private final class Reader extends SilentConnection {
        final RouterSession session =
                Routers.loopContextOf(BufferBudgetTest.this.session).open(Frontend.RESP, this);
        int resumed;
        int answered;

        Reader() {
            session.consistencyControl().level(Consistency.LINEARIZABLE);
        }

        boolean offer(Args line) {
            return session.execute(line, _ -> answered++);
        }

        @Override
        public void resume() {
            resumed++;
        }
    }

    private List<Reader> readers(int count) {
        return Stream.generate(Reader::new).limit(count).toList();
    }

    /** A command with this many keys of 1,000 bytes. */
    private static Args line(String command, int keys) {
        List<Bytes> words = new ArrayList<>(Collections.nCopies(keys + 1, Bytes.of("k".repeat(1_000))));
        words.set(0, Bytes.of(command));
        return Args.of(words);
    }

    @Test
    void pendingReadsOfManyClientsAreBoundedInBytes() {
        replica.follow("home");
        List<Reader> readers = readers(20);

        assertThat(readers.stream().filter(reader -> reader.offer(line("MGET", 3_000))))
                .hasSize(3);
        assertThat(readers).allMatch(reader -> reader.resumed == 0);

        leaderReads.get(0).answer("v", 1);
        time.settle();
        assertThat(readers.get(3).resumed).as("there is little room yet").isZero();
        leaderReads.get(1).answer("v", 1);
        time.settle();
        assertThat(readers.get(3).resumed).isEqualTo(1);
        assertThat(readers.get(3).offer(line("MGET", 3_000))).isTrue();
        assertThat(readers.get(4).offer(line("MGET", 3_000))).isTrue();
        assertThat(readers.get(5).offer(line("MGET", 3_000))).isFalse();
        readers.get(3).session.close();
        readers.get(4).session.close();
        assertThat(readers.get(5).resumed).isEqualTo(2);
    }

    @Test
    void singleReadMayExceedTheBudget() {
        replica.follow("home");
        Reader reader = new Reader();
        Reader next = new Reader();

        assertThat(reader.offer(line("MGET", 20_000))).isTrue();
        assertThat(next.offer(line("MGET", 1))).isFalse();
        leaderReads.getFirst().answer("v", 1);
        time.settle();

        assertThat(reader.answered).isEqualTo(1);
        assertThat(next.offer(line("MGET", 1))).isTrue();
    }

    @Test
    void pendingShortReadsAreBoundedInNumber() {
        replica.follow("home");
        Args line = Args.of("GET", "k");

        readers(5_000).forEach(reader -> {
            while (reader.offer(line)) {}
        });

        assertThat(leaderReads).hasSize(65_536);
    }

    /** They are sent to the leader together with the write, and their replies hold a copy for each key. */
    @Test
    void piggybackedReadsCountWithTheirHeapSizeAndTheirCopies() {
        acceptsWrites = true;
        replica.follow("home");
        Args line = Args.of(("MGET" + " k".repeat(8_000)).split(" "));
        assertThat(send("SET k v")).isTrue();

        int taken = 0;
        while (session.execute(line, _ -> {})) {
            taken++;
        }

        assertThat(taken).isEqualTo(4);
    }

    @Test
    void pendingWritesOfManyClientsAreBoundedInBytes() {
        replica.hold();
        List<Reader> writers = readers(20);

        assertThat(writers.stream().filter(writer -> writer.offer(line("DEL", 3_000))))
                .hasSize(3);
        assertThat(writers.get(3).offer(line("GET", 1))).as("a read").isTrue();
        time.settle();
        assertThat(writers).allMatch(writer -> writer.resumed == 0);

        replica.release();
        time.settle();
        assertThat(writers.stream().filter(writer -> writer.resumed == 1)).hasSize(17);
        assertThat(writers.get(4).offer(line("DEL", 3_000))).isTrue();
    }

    /** Each command takes many times its wire size on the heap. */
    @ParameterizedTest
    @ValueSource(strings = {"GET k", "DEL k"})
    @Tag("long")
    void transactionsOfManyShortCommandsCountWithTheirHeapSize(String command) {
        replica.follow("home");
        List<Reader> readers = readers(20);
        for (Reader reader : readers) {
            reader.offer(Args.of("MULTI"));
            for (int i = 0; i < 10_000; i++) {
                reader.offer(Args.of(command.split(" ")));
            }
        }

        assertThat(readers.stream().filter(reader -> reader.offer(Args.of("EXEC"))))
                .hasSizeBetween(5, 13);
    }

    @Test
    void readOnlyTransactionsAreBoundedInBytes() {
        List<Reader> readers = readers(20);
        for (Reader reader : readers) {
            reader.offer(Args.of("MULTI"));
            reader.offer(line("MGET", 1_000));
        }

        List<Reader> stalled = readers.stream()
                .filter(reader -> !reader.offer(Args.of("EXEC")))
                .toList();
        assertThat(stalled).hasSizeBetween(8, 16);

        for (Reader reader : stalled) {
            time.settle();
            assertThat(reader.resumed).isPositive();
            assertThat(reader.offer(Args.of("EXEC"))).isTrue();
        }
        time.settle();
        assertThat(readers).allMatch(reader -> reader.answered == 3);
    }

    /** The frontend requests budget for them. */
    @Test
    void keysOfAPendingWatchCountAsQueuedBytes() {
        replica.follow("home");
        claimIndex(4);
        Args line = Args.of(Stream.concat(
                        Stream.of("WATCH"), IntStream.range(0, 500).mapToObj(i -> i + "k".repeat(1_000)))
                .map(Bytes::of)
                .toList());

        session.execute(line, _ -> {});
        assertThat(session.queuedBytes()).isGreaterThan(500_000);

        time.pass(TIMEOUT_MILLIS);
        assertThat(session.queuedBytes()).as("given up").isZero();
    }
}
