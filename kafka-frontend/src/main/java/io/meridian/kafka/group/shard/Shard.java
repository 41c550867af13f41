// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.group.shard;

import io.meridian.engine.Bytes;
import io.meridian.engine.topic.group.CoordinatorOperations.GroupRecords;
import io.meridian.engine.topic.group.GroupRecord;
import io.meridian.time.NodeClock;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs requests on Kafka's shard, and collects their changes and responses in a {@link Round}. It has the same groups
 * as the engine. For one thread at a time.
 */
final class Shard implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Shard.class);

    /** No member joins beyond this. Each has one or two timers, from the moment that it is given an id. */
    private static final int TIMERS_MAX = 20_000;

    /** These estimate the heap: of an empty shard, of a group, topic, timer or record, and of a record's byte. */
    private static final long EMPTY_BYTES = 32 << 10;

    private static final long ITEM_BYTES = 512;
    private static final long BYTES_PER_STORED_BYTE = 4;

    private final ShardTimers timers;
    private final RegexTasks regexes = new RegexTasks();
    private final GroupCoordinatorShard kafka;
    private final Set<String> groups = new HashSet<>();
    private final JoinBudget joins;

    /** Ends a member's JoinGroup or SyncGroup that waits for a rebalance. */
    private final Map<Waiter, Runnable> waiting = new HashMap<>();

    /** The size of the last record of each key, and their sum. */
    private final Map<Bytes, Long> recordSizes = new HashMap<>();

    private long recordBytes;

    private TopicsImage topics = TopicsImage.NONE;
    private Round round = new Round();

    Shard(NodeClock clock) {
        this.joins = new JoinBudget(this::classicMembersOf, clock);
        this.timers = new ShardTimers(clock);
        this.kafka = ShardConfig.newShard(timers, regexes);
    }

    private record Waiter(short apiKey, String group, String member) {}

    ShardTimers timers() {
        return timers;
    }

    TopicsImage topics() {
        return topics;
    }

    /** Replays stored groups. Stops at one that the library rejects, and returns it; the shard is then unusable. */
    Optional<GroupRecords> load(List<GroupRecords> stored) {
        for (GroupRecords group : stored) {
            if (group.records().isEmpty()) {
                addGroup(group.group());
                continue;
            }
            groups.add(group.group());
            group.records().forEach(this::countRecord);
            try {
                group.records().forEach(record -> replay(StoredRecords.decode(record)));
            } catch (RuntimeException unreadable) {
                LOG.error("a consumer group cannot be loaded, so its members must join again", unreadable);
                return Optional.of(group);
            }
        }
        return Optional.empty();
    }

    /** Starts the session timeouts of the loaded members. */
    void start(TopicsImage current) {
        topics = current;
        kafka.onLoaded(current);
        ShardConfig.UNUSED_TIMERS.forEach(timers::cancel);
    }

    /** An estimate of the heap that the shard uses. */
    long heapBytes() {
        long items = (long) groups.size() + topics.topicNames().size() + timers.size() + recordSizes.size();
        return EMPTY_BYTES + ITEM_BYTES * items + BYTES_PER_STORED_BYTE * recordBytes + joins.bytes();
    }

    private void countRecord(GroupRecord record) {
        boolean isTombstone = record.value().isEmpty();
        // A loaded key is a slice of its page.
        Long before = isTombstone
                ? recordSizes.remove(record.key())
                : recordSizes.put(record.key().copy(), record.bytes());
        recordBytes += (isTombstone ? 0 : record.bytes()) - (before == null ? 0 : before);
    }

    boolean hasGroup(String group) {
        return groups.contains(group);
    }

    /** Adds a group that the engine has, unless it is known. */
    void addGroup(String group) {
        if (groups.add(group)) {
            replay(StoredRecords.emptyGroup(group));
        }
    }

    /** The round in progress. */
    Round round() {
        return round;
    }

    void update(TopicsImage current) {
        if (current.version() != topics.version()) {
            kafka.onMetadataUpdate(current.changesSince(topics), current);
            topics = current;
        }
    }

    void run(ShardCall call) {
        try {
            start(call);
        } catch (ApiException refused) {
            // A failover or a restore may have removed the group. Clients treat that as fatal, but can join again.
            ApiException error = refused instanceof GroupIdNotFoundException && call.isFromMember()
                    ? Errors.UNKNOWN_MEMBER_ID.exception("the member is no longer in the group, and must join again")
                    : refused;
            round.whenStored(() -> call.response().completeExceptionally(error));
        }
    }

    /** Runs the timers that were due at a time of {@link System#nanoTime}. */
    void runTimers(long nanos) {
        for (var due = timers.takeDue(nanos); due.isPresent(); due = timers.takeDue(nanos)) {
            apply(due.get().generateRecords());
        }
    }

    /** Sends the responses of a round that has been stored, and starts the next. */
    void finishRound() {
        round.finish();
        round = new Round();
    }

    private void start(ShardCall call) {
        if (call.joinedGroup().isPresent() && timers.size() >= TIMERS_MAX) {
            throw Errors.GROUP_MAX_SIZE_REACHED.exception("the database's consumer groups have too many members");
        }
        switch (call.data()) {
            case JoinGroupRequestData join -> join(call, join);
            case SyncGroupRequestData sync -> sync(call, sync);
            case ConsumerGroupHeartbeatRequestData heartbeat -> heartbeat(call, heartbeat);
            default -> respond(call, responseTo(call.context(), call.data()));
        }
    }

    private ApiMessage responseTo(RequestContext context, ApiMessage request) {
        ShardOffsets offsets = new ShardOffsets(kafka, topics, round);
        long latest = SnapshotRegistry.LATEST_EPOCH;
        return switch (request) {
            case HeartbeatRequestData heartbeat -> apply(kafka.classicGroupHeartbeat(context, heartbeat));
            case LeaveGroupRequestData leave -> apply(kafka.classicGroupLeave(context, leave));
            case OffsetCommitRequestData commit -> offsets.commit(context, commit);
            case TxnOffsetCommitRequestData commit -> offsets.commit(context, commit);
            case OffsetFetchRequestData fetch -> offsets.checkFetch(fetch);
            case OffsetDeleteRequestData delete -> offsets.delete(context, delete);
            case DescribeGroupsRequestData describe ->
                new DescribeGroupsResponseData().setGroups(kafka.describeGroups(context, describe.groups(), latest));
            case ConsumerGroupDescribeRequestData describe ->
                new ConsumerGroupDescribeResponseData()
                        .setGroups(kafka.consumerGroupDescribe(describe.groupIds(), latest));
            case ListGroupsRequestData list ->
                new ListGroupsResponseData()
                        .setGroups(kafka.listGroups(list.statesFilter(), list.typesFilter(), latest));
            case DeleteGroupsRequestData delete -> delete(context, delete);
            default -> throw Errors.UNSUPPORTED_VERSION.exception("the group coordinator does not know this request");
        };
    }

    private void join(ShardCall call, JoinGroupRequestData join) {
        ShardConfig.check(join);
        CompletableFuture<JoinGroupResponseData> response = new CompletableFuture<>();
        joins.add(join, call.request().body().length(), response);
        await(
                call,
                new Waiter(join.apiKey(), join.groupId(), join.memberId()),
                response,
                error ->
                        new JoinGroupResponseData().setMemberId(join.memberId()).setErrorCode(error.code()),
                () -> apply(kafka.classicGroupJoin(call.context(), join, response, true)));
    }

    private void sync(ShardCall call, SyncGroupRequestData sync) {
        CompletableFuture<SyncGroupResponseData> response = new CompletableFuture<>();
        await(
                call,
                new Waiter(sync.apiKey(), sync.groupId(), sync.memberId()),
                response,
                error -> new SyncGroupResponseData().setErrorCode(error.code()),
                () -> apply(kafka.classicGroupSync(call.context(), sync, response)));
    }

    /** Starts a request that a later round may complete. It ends the member's earlier one, which the shard drops. */
    private <R extends ApiMessage> void await(
            ShardCall call, Waiter waiter, CompletableFuture<R> response, Function<Errors, R> refusal, Runnable start) {
        Runnable supersede = () -> response.complete(refusal.apply(Errors.REBALANCE_IN_PROGRESS));
        var _ = response.thenAccept(message -> {
            waiting.remove(waiter, supersede);
            respond(call, message);
        });
        try {
            start.run();
        } catch (ApiException refused) {
            response.complete(refusal.apply(Errors.forException(refused)));
        }
        if (!response.isDone() && !waiter.member.isEmpty()) {
            Optional.ofNullable(waiting.put(waiter, supersede)).ifPresent(Runnable::run);
        }
    }

    private void heartbeat(ShardCall call, ConsumerGroupHeartbeatRequestData heartbeat) {
        Optional<ShardRequest.TopicAccess> access = call.request().topicAccess();
        if (access.isPresent()) {
            regexes.run(heartbeat.groupId(), access.get(), topics).ifPresent(this::apply);
            respond(call, new ConsumerGroupHeartbeatResponseData());
            return;
        }
        ShardConfig.check(heartbeat);
        ConsumerGroupHeartbeatResponseData response = apply(kafka.consumerGroupHeartbeat(call.context(), heartbeat));
        boolean wantsTopicAccess = regexes.isWaiting(heartbeat.groupId());
        round.whenStored(() -> call.respond(response, wantsTopicAccess));
    }

    private DeleteGroupsResponseData delete(RequestContext context, DeleteGroupsRequestData request) {
        DeleteGroupsResponseData response =
                new DeleteGroupsResponseData().setResults(apply(kafka.deleteGroups(context, request.groupsNames())));
        for (DeletableGroupResult result : response.results()) {
            if (result.errorCode() == Errors.NONE.code()) {
                groups.remove(result.groupId());
                regexes.forget(result.groupId());
                round.deleteGroup(result.groupId());
            }
        }
        return response;
    }

    private Set<String> classicMembersOf(String group) {
        RequestContext context = ShardCall.contextOf(ApiKeys.DESCRIBE_GROUPS, 0, "", InetAddress.getLoopbackAddress());
        return kafka
                .describeGroups(context, List.of(group), SnapshotRegistry.LATEST_EPOCH)
                .getFirst()
                .members()
                .stream()
                .map(DescribeGroupsResponseData.DescribedGroupMember::memberId)
                .collect(Collectors.toSet());
    }

    private void respond(ShardCall call, ApiMessage response) {
        round.whenStored(() -> call.respond(response, false));
    }

    /** Does with a result what Kafka's runtime does, and returns its response. */
    private <R> R apply(CoordinatorResult<R, CoordinatorRecord> result) {
        for (CoordinatorRecord record : result.records()) {
            if (result.replayRecords()) {
                replay(record);
            }
            GroupRecord stored = StoredRecords.encode(record);
            countRecord(stored);
            round.store(StoredRecords.groupOf(record), stored);
        }
        if (result.appendFuture() != null) {
            round.whenStored(() -> result.appendFuture().complete(null));
        }
        return result.response();
    }

    private void replay(CoordinatorRecord record) {
        try {
            kafka.replay(0, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, record);
        } catch (ApiException refused) {
            // It must not pass for the refusal of a request: earlier records have changed the shard.
            throw new IllegalStateException("the shard has rejected its own record", refused);
        }
    }

    @Override
    public void close() {
        kafka.onUnloaded();
    }
}
