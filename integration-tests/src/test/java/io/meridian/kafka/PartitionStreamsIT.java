// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.stream.PartitionStreams;
import io.meridian.router.common.Access;
import io.meridian.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The isolation between the databases that read partitions as streams. */
@Tag("long")
class PartitionStreamsIT {
    private static final Args LENGTH = Args.of("XLEN", "topic:t:0");

    /** A read that is admitted runs its query, and passes this reply on. */
    private static final Reply QUERIED = new Reply.Failure("ERR queried");

    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private Access newAccess(KafkaNode node) {
        return node.router()
                .credentials()
                .sasl()
                .open(Bytes.of("default"), Bytes.of(kafka.newTenant().token()))
                .orElseThrow();
    }

    @Test
    void slowReadsOfOneDatabaseDelayNoOther() {
        KafkaNode node = kafka.cluster().node(KafkaFixture.NODE).kafka().node();
        PartitionStreams streams = new PartitionStreams(node, 64 << 20);
        Access slow = newAccess(node);
        CompletableFuture<Reply> stalled = new CompletableFuture<>();
        AtomicInteger running = new AtomicInteger();
        List<CompletableFuture<Reply>> slowReads = new ArrayList<>();
        try {
            for (int i = 0; i < 32; i++) {
                slowReads.add(streams.read(LENGTH, slow, (_, _) -> {
                    running.incrementAndGet();
                    return stalled;
                }));
            }
            Await.until("the slow reads have started", () -> running.get() >= 2);

            for (int i = 0; i < 16; i++) {
                assertThat(streams.read(LENGTH, newAccess(node), (_, _) -> completedFuture(QUERIED))
                                .join())
                        .isEqualTo(QUERIED);
            }
            assertThat(running).hasValueLessThanOrEqualTo(4);
        } finally {
            stalled.complete(QUERIED);
            slowReads.forEach(CompletableFuture::join);
        }
    }
}
