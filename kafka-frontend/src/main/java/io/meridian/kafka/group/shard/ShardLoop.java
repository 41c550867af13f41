// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.control.common.ControlException;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.group.CoordinatorOperations.AdmitMembers;
import io.meridian.engine.topic.group.CoordinatorOperations.ClaimGroups;
import io.meridian.engine.topic.group.CoordinatorOperations.ConfirmClaim;
import io.meridian.engine.topic.group.CoordinatorOperations.GroupRecords;
import io.meridian.engine.topic.group.CoordinatorOperations.LoadGroups;
import io.meridian.engine.topic.group.CoordinatorOperations.Page;
import io.meridian.engine.topic.group.CoordinatorOperations.TopicsVersion;
import io.meridian.engine.topic.group.CoordinatorOperations.WriteGroups;
import io.meridian.engine.topic.group.GroupRecord;
import io.meridian.engine.topic.model.TopicError;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.leader.Leadership;
import io.meridian.time.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one database's group coordinator: it claims the groups, loads them, and serves requests in rounds.
 *
 * <p>A round runs the waiting requests and the due timers, stores all their changes with one fenced write, and only
 * then responds. A round without changes confirms the claim with a linearizable read instead. The shard's memory is
 * ahead of the rows meanwhile, so any failure ends the loop, and the next request starts a new one.
 *
 * <p>Runs on a virtual thread, which waits for the group, and for a worker while Kafka's code runs.
 */
final class ShardLoop {
    private static final Logger LOG = LoggerFactory.getLogger(ShardLoop.class);

    private static final long LEADERSHIP_CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A shard without members ends after this time without a request. */
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The engine keeps groups with members only while their coordinator writes, so it does at least this often. */
    private static final long WRITE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    /** After a failure that a client can repeat at will, the next shard waits for this long. */
    private static final long PENALTY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Limit (coordinator): Time of a coordinator | The database's [time
     * budget](../concepts/isolation.md#time-budgets) | It pauses after each batch of requests, for up to
     * {THROTTLE_NANOS} or {THROTTLE_ROUNDS} times that batch's time. Sessions do not expire while their heartbeats wait
     */
    private static final long THROTTLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int THROTTLE_ROUNDS = 5;

    private final NodeClock clock;
    private final Leadership leadership;
    private final ShardWorkers workers;
    private final Inbox inbox;
    private final ShardMemory memory;
    private final Map<Long, CompletableFuture<Bytes>> unanswered = new ConcurrentHashMap<>();
    private long lastCall;
    private long fence;
    private long writtenNanos;
    // The workers' time that has not been charged yet.
    private final AtomicLong workNanos = new AtomicLong();

    ShardLoop(Leadership leadership, ShardWorkers workers, Inbox inbox, ShardMemory memory) {
        this.clock = leadership.clock();
        this.writtenNanos = clock.nanos();
        this.leadership = leadership;
        this.workers = workers;
        this.inbox = inbox;
        this.memory = memory;
    }

    Inbox inbox() {
        return inbox;
    }

    void run() {
        boolean isRepeatable = false;
        try {
            if (!memory.hasRoom()) {
                throw ShardMemory.exhausted();
            }
            fence = leadership.run(new ClaimGroups());
            try (Shard shard = onWorker(() -> new Shard(clock))) {
                if (load(shard)) {
                    serve(shard);
                }
            }
        } catch (CommandException refused) {
            LOG.debug(
                    "the group coordinator of database {} was refused: {}",
                    leadership.database(),
                    refused.getMessage());
            isRepeatable = KafkaErrors.of(refused).error() == Errors.POLICY_VIOLATION;
        } catch (CoordinatorNotAvailableException outOfMemory) {
            LOG.warn(
                    "the consumer groups of database {} are unavailable: {}",
                    leadership.database(),
                    outOfMemory.getMessage());
            isRepeatable = true;
        } catch (ControlException | RejectedExecutionException unavailable) {
            LOG.debug(
                    "the group coordinator of database {} has stopped: {}",
                    leadership.database(),
                    unavailable.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException bug) {
            LOG.error(
                    "the group coordinator of database {} has failed, and will be reloaded",
                    leadership.database(),
                    bug);
            isRepeatable = true;
        } finally {
            inbox.close();
            memory.close();
            ApiException unknown = Errors.COORDINATOR_NOT_AVAILABLE.exception("the group coordinator is reloading");
            unanswered.values().forEach(response -> response.completeExceptionally(unknown));
        }
        if (isRepeatable) {
            clock.park(PENALTY_NANOS);
        }
    }

    /** Returns false if the shard is unusable. */
    private boolean load(Shard shard) {
        for (Optional<String> from = Optional.of(""); from.isPresent(); ) {
            Page page = leadership.run(new LoadGroups(fence, from.get()));
            Optional<GroupRecords> unreadable = onWorker(() -> shard.load(page.groups()));
            if (unreadable.isPresent()) {
                reset(unreadable.get());
                return false;
            }
            memory.resize(onWorker(shard::heapBytes));
            from = page.next();
        }
        TopicsImage topics = readTopics(leadership.run(new ConfirmClaim(fence)));
        runOnWorker(() -> shard.start(topics));
        return true;
    }

    /** One group must not keep all others from loading. Its offsets stay, and its members join again. */
    private void reset(GroupRecords group) {
        List<GroupRecord> tombstones = group.records().stream()
                .map(record -> new GroupRecord(record.key(), Bytes.EMPTY, 0))
                .toList();
        var _ = leadership.run(new WriteGroups(
                fence, List.of(new GroupRecords(group.group(), tombstones)), List.of(), List.of(), List.of()));
    }

    private void serve(Shard shard) throws InterruptedException {
        long usedNanos = clock.nanos();
        while (!inbox.isClosed() && (shard.timers().size() > 0 || clock.nanos() - usedNanos < IDLE_NANOS)) {
            List<ShardCall> calls = inbox.take(Math.min(shard.timers().nanosUntilDue(), LEADERSHIP_CHECK_NANOS));
            if (!leadership.isCurrent()) {
                calls.forEach(call -> call.response().completeExceptionally(Errors.NOT_COORDINATOR.exception()));
                return;
            }
            if (!calls.isEmpty() || shard.timers().nanosUntilDue() == 0) {
                runRound(shard, calls);
                chargeTime();
                usedNanos = clock.nanos();
            }
        }
    }

    /** Charges the workers' time to the database's time budget, and pauses while that is used up. */
    private void chargeTime() {
        long nanos = workNanos.getAndSet(0);
        long waitNanos = leadership.chargeTime(nanos);
        // Requests wait in the inbox meanwhile, where they keep their members' sessions alive.
        clock.park(Math.min(waitNanos, Math.max(THROTTLE_NANOS, THROTTLE_ROUNDS * nanos)));
    }

    private void runRound(Shard shard, List<ShardCall> calls) {
        // A session must not time out while its heartbeat waits in the inbox.
        long servedNanos = inbox.servedUntilNanos();
        long startNanos = clock.nanos();
        // Commits need no fresh list of topics, and their write confirms the claim.
        boolean confirmsFirst = calls.isEmpty() || !calls.stream().allMatch(ShardCall::isCommit);
        TopicsImage topics;
        List<ShardCall> admitted;
        try {
            topics = confirmsFirst ? confirm(shard.topics()) : shard.topics();
            admitted = admit(shard, calls);
        } catch (RuntimeException failed) {
            calls.forEach(call -> call.response().completeExceptionally(Errors.NOT_COORDINATOR.exception()));
            throw failed;
        }
        for (ShardCall call : admitted) {
            long number = ++lastCall;
            unanswered.put(number, call.response());
            var _ = call.response().whenComplete((_, _) -> unanswered.remove(number));
        }
        memory.resize(onWorker(() -> {
            shard.update(topics);
            admitted.forEach(shard::run);
            shard.runTimers(servedNanos);
            return shard.heapBytes();
        }));
        Round round = shard.round();
        List<TopicError> commitErrors = List.of();
        if (round.hasChanges() || startNanos - writtenNanos >= WRITE_NANOS_MAX) {
            commitErrors = leadership.run(round.toWrite(fence));
            writtenNanos = startNanos;
        } else if (!confirmsFirst) {
            var _ = leadership.run(new ConfirmClaim(fence));
        }
        round.recordResults(commitErrors);
        runOnWorker(shard::finishRound);
    }

    /** Confirms the claim, and returns the current topics. */
    private TopicsImage confirm(TopicsImage known) {
        TopicsVersion version = leadership.run(new ConfirmClaim(fence));
        return known.hasVersion(version) ? known : readTopics(version);
    }

    private TopicsImage readTopics(TopicsVersion version) {
        return new TopicsImage(version, leadership.run(ReadTopics.ALL).topics());
    }

    /** Asks the engine to admit new members and groups. Fails the requests that it refuses, and returns the rest. */
    private List<ShardCall> admit(Shard shard, List<ShardCall> calls) {
        Function<ShardCall, Optional<String>> groupOf =
                call -> call.joinedGroup().or(() -> call.simpleGroup().filter(group -> !shard.hasGroup(group)));
        List<String> groups = calls.stream()
                .flatMap(call -> groupOf.apply(call).stream())
                .distinct()
                .toList();
        if (groups.isEmpty()) {
            return calls;
        }
        if (!memory.hasRoom()) {
            calls.stream()
                    .filter(call -> groupOf.apply(call).isPresent())
                    .forEach(call -> call.response().completeExceptionally(ShardMemory.exhausted()));
            return calls.stream().filter(call -> groupOf.apply(call).isEmpty()).toList();
        }
        List<Optional<TopicError.Refusal>> refusals = leadership.run(new AdmitMembers(fence, groups));
        List<ShardCall> admitted = new ArrayList<>();
        for (ShardCall call : calls) {
            Optional<String> group = groupOf.apply(call);
            Optional<TopicError.Refusal> refusal = group.flatMap(name -> refusals.get(groups.indexOf(name)));
            if (refusal.isPresent()) {
                call.response()
                        .completeExceptionally(KafkaErrors.of(refusal.get()).exception());
            } else {
                group.ifPresent(shard::addGroup);
                admitted.add(call);
            }
        }
        return admitted;
    }

    private void runOnWorker(Runnable task) {
        var _ = onWorker(() -> {
            task.run();
            return true;
        });
    }

    private <T> T onWorker(Supplier<T> task) {
        return workers.run(leadership.tenant(), () -> {
            long startNanos = clock.nanos();
            try {
                return task.get();
            } finally {
                workNanos.addAndGet(clock.nanos() - startNanos);
            }
        });
    }
}
