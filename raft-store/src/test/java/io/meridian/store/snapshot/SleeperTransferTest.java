// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.google.protobuf.ByteString;
import io.meridian.store.files.DiskSpace;
import io.meridian.store.peer.FileFetcher;
import io.meridian.store.snapshot.SnapshotSender.Answer;
import io.meridian.time.NodeClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SleeperTransferTest {
    @Test
    void aSenderThatCannotReadAFileGetsTimeToRecoverWhileOtherChunksAreInFlight(@TempDir Path folder) throws Exception {
        NodeClock clock = NodeClock.ofSystem();
        SnapshotInbox inbox = new SnapshotInbox(folder.resolve("partial"), new DiskSpace(folder, 0), () -> true, clock);
        List<Long> askedNanos = new ArrayList<>();
        FileFetcher<Answer> fetcher = FileFetcher.pipelined(clock, 1_000, chunk -> {
            if (chunk.file().equals("a")) {
                askedNanos.add(clock.nanos());
            }
            return CompletableFuture.completedFuture(new Answer(new Status(RaftError.EIO, "no"), ByteString.EMPTY));
        });

        List<Path> received = new SleeperTransfer(inbox, folder::resolve, 1).receive(Map.of("a", 1L, "b", 1L), fetcher);

        assertThat(received).isEmpty();
        assertThat(askedNanos).hasSize(3);
        assertThat(Duration.ofNanos(askedNanos.getLast() - askedNanos.getFirst()))
                .isGreaterThanOrEqualTo(Duration.ofMillis(200));
    }
}
