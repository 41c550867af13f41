// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.Reply;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.queue.Publish;
import io.meridian.engine.family.queue.QueueCommands;
import io.meridian.engine.family.queue.TestQueue;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.StoredMessage;
import io.meridian.engine.queue.Sync;
import io.meridian.engine.queue.inspect.MessageOperations.CancelMessages;
import io.meridian.engine.queue.manage.UrlGroupOperations.AddEndpoints;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.UrlGroup;
import io.meridian.engine.queue.workflow.EventOperations.NotifyRun;
import io.meridian.engine.queue.workflow.RunOperations.SubmitStep;
import io.meridian.engine.queue.workflow.RunOperations.TriggerRuns;
import io.meridian.engine.queue.workflow.model.OptionChanges;
import io.meridian.engine.queue.workflow.model.Start;
import io.meridian.engine.queue.workflow.model.Step;
import io.meridian.engine.queue.workflow.model.Submission;
import io.meridian.store.log.LogRecord;
import io.meridian.store.log.SegmentLog;
import io.meridian.store.raft.OfflineSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replays the writes of an old group in a new one, in which messages get other ids. */
final class LostCancelsTest {
    private static final String URL = "https://example.com/hook";
    private static final QueueLimits LIMITS = QueueLimits.INITIAL.withMessagesPerDay(777);

    private final Group old = new Group(1);
    private final Group current = new Group(2);
    private final List<String> errors = new ArrayList<>();

    @TempDir
    private Path folder;

    @Test
    void aMessageOfAScriptStaysCanceled() throws IOException {
        old.run(
                publish("before"),
                script("for _, body in ipairs({'a', 'b', 'c'}) do redis.call('queue.publish', ARGV[1], body) end"));
        old.cancel("b");

        assertThat(replay(true)).isEmpty();

        assertThat(current.pending()).containsExactly("before", "a", "c");
        assertThat(errors).isEmpty();
        assertThat(folder.resolve("database-0.resp")).isEmptyFile();
    }

    @Test
    void onlyTheCanceledCopyForAUrlGroupStaysCanceled() throws IOException {
        old.run(endpoints("/1", "/2"));
        old.run(Args.of("QUEUE.PUBLISH", "all", "copy"));
        old.cancel("copy");
        current.run(endpoints("/0"));

        replay(true);

        assertThat(current.unfinished().map(stored -> stored.spec().target().url()))
                .containsExactly(URL + "/0", URL + "/2");
    }

    @Test
    void aNewEndpointGetsNoCopyIfAllWereCanceled() throws IOException {
        old.run(endpoints("/1", "/2"));
        old.run(Args.of("QUEUE.PUBLISH", "all", "copy"));
        old.cancel("copy");
        old.cancel("copy");
        current.run(endpoints("/0"));

        replay(true);

        assertThat(current.pending()).isEmpty();
    }

    @Test
    void aMessageOfABatchStaysCanceled() throws IOException {
        old.run(lineOf(new Publish(
                Stream.of("a", "b").map(TestQueue::spec).map(Publication::of).toList())));
        old.cancel("a");

        replay(true);

        assertThat(current.pending()).containsExactly("b");
    }

    @Test
    void aMessageThatItsClientHasPublishedAgainIsNotCanceled() throws IOException {
        old.run(Args.of("QUEUE.PUBLISH", URL, "first", "DEDUP", "job"));
        old.cancel("first");
        current.run(Args.of("QUEUE.PUBLISH", URL, "again", "DEDUP", "job"));

        replay(true);

        assertThat(current.pending()).containsExactly("again");
    }

    @Test
    void aRetryOfAReplayedRequestGetsOneReplyForEachOfItsCommands() throws IOException {
        Transaction request = new Transaction(
                List.of(),
                List.of(new Transaction.Queued(0, Args.of("INCR", "n")), new Transaction.Queued(0, publish("a"))),
                new Transaction.IdempotencyKey(Bytes.of("order"), 7, 1 << 20));
        old.run(request);
        old.cancel("a");

        replay(true);

        assertThat(current.run(request)).hasSize(2).startsWith(Reply.Int.of(1));
        assertThat(current.pending()).isEmpty();
    }

    @Test
    void aScriptThatNowPublishesOtherMessagesIsReportedWithTheirIds() throws IOException {
        old.run(script("for i = 1, redis.call('incr', 'n') do redis.call('queue.publish', ARGV[1], 'm' .. i) end"));
        old.cancel("m1");
        current.run(Args.of("INCR", "n"));

        replay(true);

        assertThat(current.pending()).containsExactly("m1", "m2");
        assertThat(errors).singleElement().asString().contains("cancel", current.idOf("m1"), current.idOf("m2"));
    }

    @Test
    void aCancelIsReportedIfTheOutcomeOfThePublishIsUnknown() throws IOException {
        old.run(publish("a"));
        String id = old.idOf("a");
        old.cancel("a");

        assertThat(replay(false).orElseThrow()).contains("1 canceled messages", "pause the queue");

        assertThat(errors).singleElement().asString().contains(id, "cancel it again");
    }

    @Test
    void aCancelOfASurvivingMessageIsNoErrorIfOutcomesAreUnknown() throws IOException {
        current.run(publish("survivor"));
        old.run(publish("a"));
        old.run(lineOf(new CancelMessages(List.of(current.idOf("survivor")))));

        replay(false);

        assertThat(current.pending()).containsExactly("a");
        assertThat(errors).isEmpty();
        assertThat(current.queue().limits()).isEqualTo(LIMITS);
    }

    @Test
    void aCancelOfAContinuationThatANotificationCreatesIsReported() throws IOException {
        Publication empty = Publication.of(TestQueue.spec(""));
        Args trigger = lineOf(new TriggerRuns(List.of(new Start("run", empty, true, Start.Handshake.NONE))));
        Args wait = lineOf(new SubmitStep(new Submission(
                "run",
                0,
                Submission.Kind.WAIT,
                new Step(1, "paid", "Wait", 1),
                new Publication(empty.spec(), 60_000, 0, Optional.empty()),
                "paid",
                OptionChanges.NONE)));
        for (Group group : List.of(old, current)) {
            group.run(trigger);
            group.run(lineOf(new Sync(1, 1, List.of(), Optional.empty(), 1, true)));
            group.run(wait);
        }
        old.run(lineOf(new NotifyRun("run", "paid", Bytes.of("data"))));
        String id = old.unfinished().toList().getLast().message().id();
        old.run(lineOf(new CancelMessages(List.of(id))));

        replay(true);

        assertThat(errors).singleElement().asString().contains("a canceled message may be sent", id);
    }

    @Test
    void aCancelThatFoundNoMessageIsNoError() throws IOException {
        old.run(lineOf(new CancelMessages(List.of("msg_unknown"))));

        replay(true);

        assertThat(errors).isEmpty();
    }

    /** Sets the old group aside and replays it; returns the warning of the check. */
    private Optional<String> replay(boolean areOutcomesKnown) throws IOException {
        OfflineSnapshot.at(folder.resolve("replica/snapshot"), 1)
                .write(
                        SnapshotMeta.newBuilder()
                                .setLastIncludedIndex(1)
                                .setLastIncludedTerm(1)
                                .build(),
                        Group.emptyState());
        try (LostWriter writer = new LostWriter(folder, AllCommands.TABLE, "us/0", 0);
                SegmentLog log = SegmentLog.open(Files.createDirectories(folder.resolve("replica/log")), _ -> {})) {
            log.reset(2);
            for (int i = 0; i < old.entries.size(); i++) {
                log.append(List.of(new LogRecord(i + 2, 1, false, ByteBuffer.wrap(old.entries.get(i)))));
                writer.take(log.read(i + 2).orElseThrow(), true);
            }
            var _ = writer.finish();
        }
        LostFolder lost = new LostFolder(folder);
        Optional<String> warning = lost.checkOutcomes(AllCommands.TABLE, _ -> areOutcomesKnown);
        lost.read(AllCommands.TABLE, (write, _) -> {
            for (Reply reply : current.run(write.content())) {
                if (reply instanceof Reply.Failure failure) {
                    errors.add(failure.line());
                }
            }
        });
        return warning;
    }

    private static Args publish(String body) {
        return Args.of("QUEUE.PUBLISH", URL, body);
    }

    private static Args script(String text) {
        return Args.of("EVAL", text, "0", URL);
    }

    private static Args endpoints(String... paths) {
        return lineOf(new AddEndpoints(
                "all",
                Arrays.stream(paths)
                        .map(path -> new UrlGroup.Endpoint(path, URL + path))
                        .toList()));
    }

    private static Args lineOf(QueueOperation<?> operation) {
        return QueueCommands.lineOf(operation, LIMITS);
    }

    /** A group's state, and its log from index 2 on. */
    private static final class Group {
        private static final long NOW_MILLIS = 2_000_000_000_000L;

        final List<byte[]> entries = new ArrayList<>();
        private final GroupState state = emptyState();
        private final long origin;

        Group(long origin) {
            this.origin = origin;
        }

        static GroupState emptyState() {
            return GroupState.initialized(AllCommands.TABLE, 1, 1, FeatureLevels.LEVEL_3);
        }

        void run(Args... lines) {
            List<Transaction.Step> steps = Arrays.stream(lines)
                    .<Transaction.Step>map(line -> new Transaction.Queued(0, line))
                    .toList();
            assertThat(run(new Transaction(List.of(), steps))).noneMatch(Reply.Failure.class::isInstance);
        }

        List<Reply> run(Transaction transaction) {
            long index = entries.size() + 2L;
            CommandBatch batch = new CommandBatch(origin, index);
            batch.transaction(0, transaction, false);
            EntryWriter entry = new EntryWriter();
            entry.begin(NOW_MILLIS, origin * 1_000 + index);
            entry.add(batch);
            entries.add(entry.finish().array());
            return ((Reply.Array) state.open(index, Bytes.of(entries.getLast())).applyNext(null)[0]).items();
        }

        QueueState queue() {
            return QueueCommands.stateOf(state.view(0, 0, NOW_MILLIS, 0));
        }

        Stream<StoredMessage> unfinished() {
            return LongStream.range(1, 100)
                    .mapToObj(queue().messages()::find)
                    .flatMap(Optional::stream)
                    .filter(stored -> !stored.progress().stage().isFinal());
        }

        List<String> pending() {
            return unfinished().map(stored -> stored.spec().body().toString()).toList();
        }

        String idOf(String body) {
            return unfinished().toList().get(pending().indexOf(body)).message().id();
        }

        void cancel(String body) {
            run(lineOf(new CancelMessages(List.of(idOf(body)))));
        }
    }
}
