// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.logstorage;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.FSMCallerImpl;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.NodeMetrics;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.LogManagerOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.util.ThreadId;
import io.meridian.store.peer.DedicatedLoops;
import io.meridian.store.peer.TransportThreads;
import io.meridian.testkit.Await;
import io.meridian.time.NodeClock;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A replicator that is not woken sends nothing more until the next write, which may never come. */
@Timeout(60)
final class WakingLogTest {
    private final BlockingQueue<Handed> handed = new LinkedBlockingQueue<>();
    private final List<RaftException> errors = new CopyOnWriteArrayList<>();
    private final List<Object> wentOn = new ArrayList<>();

    @TempDir
    Path folder;

    private WakingLog log;
    private TailLogStorage storage;

    private record Handed(String node, Runnable work) {}

    @BeforeEach
    void open() {
        log = new WakingLog((node, work) -> handed.add(new Handed(node, work)));
        storage = new TailLogStorage(folder.resolve("log"), new StorageCallbacks() {}, NodeClock.ofSystem());
        LogManagerOptions options = new LogManagerOptions();
        options.setGroupId("g");
        options.setLogStorage(storage);
        options.setConfigurationManager(new ConfigurationManager());
        options.setFsmCaller(new FSMCallerImpl() {
            @Override
            public boolean onError(RaftException error) {
                return errors.add(error);
            }
        });
        options.setNodeMetrics(new NodeMetrics(false));
        options.setRaftOptions(new RaftOptions());
        assertThat(log.init(options)).isTrue();
    }

    @AfterEach
    void close() throws InterruptedException {
        log.shutdown();
        log.join();
    }

    @Test
    void eachWaitingReplicatorResumesOnceOnItsPeersThread() {
        ThreadId toB = replicatorTo("b");
        ThreadId toC = replicatorTo("c");
        var _ = await(0, toB);
        var _ = await(0, toC);
        assertThat(handed).isEmpty();

        append();
        append();

        assertThat(wentOn).as("on the thread that appends").isEmpty();
        assertThat(handed).extracting(Handed::node).containsExactlyInAnyOrder("b", "c");
        handed.forEach(each -> each.work().run());
        assertThat(wentOn).containsExactlyInAnyOrder(toB, toC);
    }

    @Test
    void aRemovedWaiterIsNotWoken() {
        long number = await(0, replicatorTo("b"));

        assertThat(log.removeWaiter(number)).isTrue();
        append();

        assertThat(handed).isEmpty();
        assertThat(log.removeWaiter(number)).isFalse();
    }

    @Test
    void aReplicatorThatIsAlreadyBehindResumesImmediately() {
        append();

        assertThat(await(0, replicatorTo("b"))).isZero();

        assertThat(handed).hasSize(1);
    }

    @Test
    void noEntrySlipsPastAReplicatorThatIsStartingToWait() throws InterruptedException {
        ThreadId toB = replicatorTo("b");
        for (int known = 0; known < 500; known++) {
            CompletableFuture<Void> appended = CompletableFuture.runAsync(this::append);
            var _ = await(known, toB);
            appended.join();

            assertThat(handed.poll(10, TimeUnit.SECONDS)).isNotNull();
            assertThat(handed).isEmpty();
        }
    }

    /** JRaft checks that it has the entry, and reads it only after releasing its lock. */
    @Test
    void anEntryCompactedWhileItIsReadStopsNothing() throws InterruptedException {
        append();
        append();
        assertThat(log.getLastLogIndex(true)).isEqualTo(2);
        close();
        open();

        assertThat(storage.truncatePrefix(2)).isTrue();

        assertThat(log.getEntry(1)).isNull();
        assertThat(log.getTerm(1)).isZero();
        assertThat(errors).isEmpty();
        assertThat(log.getEntry(2)).isNotNull();
    }

    @Test
    void aLentLoopWritesItsEntriesItselfAndOnlyAfterTheAppend() {
        try (TransportThreads threads = TransportThreads.start(1)) {
            Executor loop = threads.dedicated().acquire().orElseThrow();
            // The log's own thread takes the entry if it is still awake.
            Await.until("the loop writes", () -> {
                CompletableFuture<Boolean> isOnLoop = new CompletableFuture<>();
                loop.execute(() -> DedicatedLoops.runAllowingSync(() -> append(stored -> isOnLoop.complete(
                        stored.isOk() && DedicatedLoops.isCurrent() && DedicatedLoops.loopForSync() == null))));
                return isOnLoop.join();
            });
        }
        assertThat(storage.durableIndex()).isEqualTo(log.getLastLogIndex());
    }

    @Test
    void replicatorsAreWokenAfterAnInlineAppend() {
        var _ = await(0, replicatorTo("b"));

        assertThat(log.tryAppend(this::append)).isTrue();

        assertThat(handed).hasSize(1);
        Await.until("the entry is written", () -> storage.durableIndex() == 1);
    }

    @Test
    void anExceptionInTheDiskQueueStopsTheLog() {
        log.appendEntries(new ArrayList<>(), new LogManager.StableClosure() {
            @Override
            public void run(Status stored) {
                throw new IllegalStateException("expected by the test");
            }
        });

        Await.until("it is reported", () -> !errors.isEmpty());
        CompletableFuture<Status> later = new CompletableFuture<>();
        append(later::complete);
        assertThat(later.join().isOk()).isFalse();
    }

    private long await(long lastIndexKnown, ThreadId replicator) {
        return log.wait(lastIndexKnown, (woken, _) -> wentOn.add(woken), replicator);
    }

    private void append() {
        append(_ -> {});
    }

    private void append(Consumer<Status> onStored) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
        entry.setId(new LogId(0, 1));
        entry.setData(ByteBuffer.allocate(1));
        log.appendEntries(new ArrayList<>(List.of(entry)), new LogManager.StableClosure() {
            @Override
            public void run(Status stored) {
                onStored.accept(stored);
            }
        });
    }

    private ThreadId replicatorTo(String node) {
        ReplicatorOptions options = new ReplicatorOptions();
        options.setGroupId("g");
        options.setPeerId(new PeerId(node, 1));
        options.setNode(new NodeImpl("g", new PeerId("a", 1)));
        options.setLogManager(log);
        return new ThreadId(new Replicator(options, new RaftOptions()), (_, _, _) -> {});
    }
}
