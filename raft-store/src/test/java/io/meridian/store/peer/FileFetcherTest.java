// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.store.peer.FileFetcher.ChunkLostException;
import io.meridian.store.peer.FileFetcher.Range;
import io.meridian.time.NodeClock;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FileFetcherTest {
    private static final int CHUNK_BYTES = 1_000;

    private long nanos;
    private final NodeClock clock = new NodeClock(() -> nanos, InstantSource.system());
    private final List<Range> requested = new ArrayList<>();
    private final List<Range> accepted = new ArrayList<>();
    private int inFlightPeak;

    private CompletableFuture<Range> answer(Range chunk) {
        requested.add(chunk);
        inFlightPeak = Math.max(inFlightPeak, requested.size() - accepted.size());
        return CompletableFuture.completedFuture(chunk);
    }

    private FileFetcher<Range> pipelined() {
        return FileFetcher.pipelined(clock, CHUNK_BYTES, this::answer);
    }

    @Test
    void eachByteOfTheRangesIsRequestedOnce() throws Exception {
        pipelined()
                .fetch(
                        List.of(
                                new Range("a", 0, 999),
                                new Range("b", 0, 0),
                                new Range("c", 0, 1_000),
                                new Range("d", 5_000, 1_001)),
                        (chunk, _) -> accepted.add(chunk));

        assertThat(accepted)
                .isEqualTo(requested)
                .containsExactly(
                        new Range("a", 0, 999),
                        new Range("c", 0, 1_000),
                        new Range("d", 5_000, 1_000),
                        new Range("d", 6_000, 1));
    }

    @Test
    void aLargeFileFillsTheWindow() throws Exception {
        pipelined().fetch(List.of(new Range("a", 0, 100 * CHUNK_BYTES)), (chunk, _) -> accepted.add(chunk));

        assertThat(inFlightPeak).isEqualTo(TransferWindow.CHUNKS_MAX);
    }

    @Test
    void smallFilesShareTheWindowUpToALimit() throws Exception {
        List<Range> files = IntStream.range(0, 200)
                .mapToObj(file -> new Range("f" + file, 0, 1))
                .toList();

        pipelined().fetch(files, (chunk, _) -> accepted.add(chunk));

        assertThat(accepted).isEqualTo(files);
        assertThat(inFlightPeak).isEqualTo(64);
    }

    @Test
    void aLostChunkIsRequestedAgainWithoutHoldingUpTheOthers() throws Exception {
        Range first = new Range("a", 0, CHUNK_BYTES);

        pipelined().fetch(List.of(new Range("a", 0, 2 * CHUNK_BYTES)), (chunk, _) -> {
            if (chunk.equals(first) && requested.size() == 2) {
                throw new ChunkLostException("the link is down");
            }
            return accepted.add(chunk);
        });

        assertThat(accepted).containsExactly(new Range("a", CHUNK_BYTES, CHUNK_BYTES), first);
    }

    @Test
    void aTransferFailsOnceNothingHasArrivedForTwentySeconds() {
        assertThatThrownBy(() -> pipelined().fetch(List.of(new Range("a", 0, 1)), (_, _) -> {
                    nanos += TimeUnit.SECONDS.toNanos(10);
                    throw new ChunkLostException("the link is down");
                }))
                .hasMessage("the link is down");
        assertThat(requested).hasSize(3);
    }

    @Test
    void aFileThatTheSinkEndsLeavesTheOthersAlone() throws Exception {
        pipelined()
                .fetch(
                        List.of(Range.untilEnd("a"), new Range("b", 0, 1)),
                        (chunk, _) -> accepted.add(chunk) && !chunk.file().equals("a"));

        assertThat(accepted).containsExactly(new Range("a", 0, CHUNK_BYTES), new Range("b", 0, 1));
    }

    @Test
    void aSequentialTransferRequestsNothingAhead() throws Exception {
        FileFetcher.sequential(clock, CHUNK_BYTES, () -> false, this::answer)
                .fetch(List.of(Range.untilEnd("a")), (chunk, _) -> accepted.add(chunk) && accepted.size() < 5);

        assertThat(requested).hasSize(5);
        assertThat(inFlightPeak).isEqualTo(1);
    }

    @Test
    void aFailedCallOrAStopEndsTheTransfer() {
        List<Range> file = List.of(Range.untilEnd("a"));

        assertThatThrownBy(() -> FileFetcher.pipelined(
                                clock,
                                CHUNK_BYTES,
                                _ -> CompletableFuture.failedFuture(new IllegalStateException("refused")))
                        .fetch(file, (_, _) -> true))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("refused");
        assertThatThrownBy(() -> FileFetcher.sequential(clock, CHUNK_BYTES, () -> true, _ -> new CompletableFuture<>())
                        .fetch(file, (_, _) -> true))
                .hasMessage("the replica has stopped");
    }
}
