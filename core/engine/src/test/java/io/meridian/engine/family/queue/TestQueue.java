// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.queue;

import io.meridian.engine.Bytes;
import io.meridian.engine.ordered.Alarms;
import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.QueueOperation;
import io.meridian.engine.queue.QueueState;
import io.meridian.engine.queue.Sync;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.Claim;
import io.meridian.engine.queue.model.DestinationResponse;
import io.meridian.engine.queue.model.MessageSpec;
import io.meridian.engine.queue.model.Progress;
import io.meridian.engine.queue.model.Publication;
import io.meridian.engine.queue.model.QueueLimits;
import io.meridian.engine.queue.model.Receipt;
import io.meridian.engine.queue.model.Target;
import io.meridian.engine.testing.RedisCli;
import io.meridian.engine.usage.QueueUsage;
import java.util.List;
import java.util.Optional;

/** A queue on an engine with a manual clock. The test plays the dispatcher. */
public final class TestQueue {
    public static final long HOLDER = 7;

    public final RedisCli redis;
    public QueueLimits limits = QueueLimits.INITIAL;
    private long sequence;

    public TestQueue() {
        this(new RedisCli());
    }

    public TestQueue(RedisCli redis) {
        this.redis = redis;
    }

    /** Runs an operation through the log's encoding; throws CommandException for an error. */
    public <R> R run(QueueOperation<R> operation) {
        return QueueCommands.resultOf(
                operation, redis.reply(QueueCommands.lineOf(operation, limits).bytesFrom(0)));
    }

    public QueueState state() {
        return QueueCommands.stateOf(redis.state().view(0, 0, redis.nowMillis(), 0));
    }

    /** The usage as billing reads it. */
    public QueueUsage usage() {
        return redis.state()
                .view(0, 0, redis.nowMillis(), 0)
                .usageOf(0, 0, Long.MAX_VALUE)
                .queue();
    }

    /** When the dispatcher would next be called; {@link Alarms#NEVER} if there is no work. */
    public long nextAlarm() {
        return redis.state().view(0, 0, redis.nowMillis(), 0).alarms().of(0);
    }

    public static MessageSpec spec(String body) {
        return MessageSpec.of(Target.of("https://example.com/hook"), Bytes.of(body));
    }

    public Receipt publish(MessageSpec spec) {
        return publish(Publication.of(spec));
    }

    public Receipt publish(Publication publication) {
        return run(new Publish(List.of(publication))).getFirst().getFirst();
    }

    public Sync.Result sync(long holder, int claimsMax, Attempt... attempts) {
        return run(new Sync(holder, ++sequence, List.of(attempts), Optional.empty(), claimsMax, true));
    }

    /** Reports the claims that {@link #HOLDER} knows of. */
    public Sync.Result renew(List<Claim> held) {
        return run(new Sync(HOLDER, ++sequence, List.of(), Optional.of(held), 0, true));
    }

    /** Handles the due alarms, and claims everything that can be sent. */
    public List<Delivery> claim() {
        return sync(HOLDER, 1_000).claims().stream()
                .map(claim -> Delivery.of(state(), claim).orElseThrow())
                .toList();
    }

    /** Reports a response. A failure is retried after a second. */
    public void respond(Delivery delivery, int status) {
        respond(delivery, new DestinationResponse(status, List.of(), Bytes.EMPTY, ""));
    }

    public void respond(Delivery delivery, DestinationResponse response) {
        Attempt.Outcome outcome = response.status() / 100 == 2 ? Attempt.Outcome.DELIVERED : Attempt.Outcome.RETRYABLE;
        var _ = sync(HOLDER, 0, new Attempt(delivery.claim(), outcome, 1_000, response));
    }

    public Progress.Stage stageOf(Receipt receipt) {
        return state().messages()
                .find(receipt.messageId())
                .orElseThrow()
                .progress()
                .stage();
    }

    public static List<String> bodies(List<Delivery> deliveries) {
        return deliveries.stream()
                .map(delivery -> delivery.body().get().toString())
                .toList();
    }
}
