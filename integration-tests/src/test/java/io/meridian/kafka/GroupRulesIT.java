// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.Bytes;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.group.CoordinatorOperations;
import io.meridian.engine.topic.group.GroupRecord;
import io.meridian.kafka.api.TopicRights;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.group.GroupCaller;
import io.meridian.kafka.group.GroupRequests;
import io.meridian.testkit.Await;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Single requests about groups: their versions, limits and rights. */
@Tag("long")
class GroupRulesIT {
    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private final String topic = KafkaFixture.unique("ruled");
    private final String group = KafkaFixture.unique("group");
    private RawKafka raw;

    @BeforeEach
    void connect() {
        inSession(session -> session.write(new EnsureTopic(topic, 1)));
        raw = kafka.clients().raw();
    }

    @AfterEach
    void disconnect() {
        raw.close();
    }

    @Test
    void everyVersionTakesAMemberThroughItsLife() {
        for (int version = 0; version <= 9; version++) {
            String name = group + "-" + version;
            JoinGroupResponseData joined = join(raw, joinOf(name), version);
            String member = joined.memberId();
            int generation = joined.generationId();
            assertThat(joined.leader()).isEqualTo(member);
            assertThat(sync(joined, name, Math.min(version, 5)).assignment()).containsExactly(1);
            HeartbeatRequestData heartbeat = new HeartbeatRequestData()
                    .setGroupId(name)
                    .setMemberId(member)
                    .setGenerationId(generation);
            assertThat(raw.call(heartbeat, Math.min(version, 4), HeartbeatResponseData.class)
                            .errorCode())
                    .isZero();

            OffsetCommitRequestData commit = commitOf(name, topic, "").setMemberId(member);
            assertThat(commit(commit.setGenerationIdOrMemberEpoch(generation), Math.max(version, 2)))
                    .isEqualTo(Errors.NONE);
            assertThat(commit(commit.setGenerationIdOrMemberEpoch(generation + 1), Math.max(version, 2)))
                    .isEqualTo(Errors.ILLEGAL_GENERATION);
            assertThat(fetch(name, Math.max(version, 1))).isEqualTo(5);
            assertThat(describe(name, Math.min(version, 5)).members()).hasSize(1);
            assertThat(raw.call(new ListGroupsRequestData(), Math.min(version, 5), ListGroupsResponseData.class)
                            .groups())
                    .anyMatch(listed -> listed.groupId().equals(name));

            LeaveGroupRequestData leave = new LeaveGroupRequestData().setGroupId(name);
            var _ = version < 3
                    ? leave.setMemberId(member)
                    : leave.setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId(member)));
            assertThat(raw.call(leave, Math.min(version, 5), LeaveGroupResponseData.class)
                            .errorCode())
                    .isZero();
            assertThat(describe(name, 5).groupState()).isEqualTo("Empty");
        }
    }

    @Test
    void aSilentMemberTimesOutAlsoAfterTheShardIsRebuilt() {
        var _ = sync(join(raw, joinOf(group).setSessionTimeoutMs(6_000), 5), group, 5);

        inSession(session -> session.write(new CoordinatorOperations.ClaimGroups()));

        assertThat(describe(group, 5).members()).hasSize(1);
        Await.until(
                "the member has timed out",
                () -> describe(group, 5).groupState().equals("Empty"));
    }

    @Test
    void aGroupWithAnUnreadableRecordLosesOnlyItsMembers() {
        assertThat(commit(commitOf(group, topic, ""), 9)).isEqualTo(Errors.NONE);
        var records = new CoordinatorOperations.GroupRecords(
                group, List.of(new GroupRecord(Bytes.of("??"), Bytes.of("??"), 1)));
        inSession(session -> session.write(new CoordinatorOperations.WriteGroups(
                session.write(new CoordinatorOperations.ClaimGroups()),
                List.of(records),
                List.of(),
                List.of(),
                List.of())));

        assertThat(describe(group, 5).groupState()).isEqualTo("Empty");
        assertThat(fetch(group, 9)).isEqualTo(5);
    }

    @Test
    void badRequestsGetKafkasErrors() {
        assertThat(errorOf(joinOf(""))).isEqualTo(Errors.INVALID_GROUP_ID);
        assertThat(errorOf(joinOf("g".repeat(513)))).isEqualTo(Errors.INVALID_GROUP_ID);
        assertThat(errorOf(joinOf(group).setSessionTimeoutMs(1))).isEqualTo(Errors.INVALID_SESSION_TIMEOUT);
        assertThat(errorOf(joinOf(group).setMemberId("stranger"))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(commit(commitOf(group, "absent", ""), 9)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(commit(commitOf(group, topic, "m".repeat(4097)), 9)).isEqualTo(Errors.OFFSET_METADATA_TOO_LARGE);
        assertThat(fetch(group, 9)).isEqualTo(-1);
        assertThat(errorOf(subscriptionTo("((a{1000}){1000}){1000}"))).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
        assertThat(errorOf(subscriptionTo("("))).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
        assertThat(errorOf(subscriptionTo("a").setServerAssignor("mine"))).isEqualTo(Errors.UNSUPPORTED_ASSIGNOR);
        assertThat(errorOf(subscriptionTo("a").setMemberId(""))).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void membersCannotHoldUnboundedMetadata() {
        List<LeaveGroupRequestData> leaves = new ArrayList<>();
        Errors error = Errors.NONE;
        for (int i = 0; i < 6 && error == Errors.NONE; i++) {
            JoinGroupRequestData large = joinOf(group + "-" + i);
            large.protocols().iterator().next().setMetadata(new byte[3 << 20]);
            JoinGroupResponseData joined = join(raw, large, 3);
            error = Errors.forCode(joined.errorCode());
            leaves.add(new LeaveGroupRequestData().setGroupId(large.groupId()).setMemberId(joined.memberId()));
        }
        leaves.forEach(leave -> raw.call(leave, 0, LeaveGroupResponseData.class));

        assertThat(error).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        JoinGroupRequestData again = joinOf(group);
        again.protocols().iterator().next().setMetadata(new byte[3 << 20]);
        Await.until("the room is free again", () -> join(raw, again, 3).errorCode() == 0);
    }

    @Test
    void rightsLimitGroupsTopicsAndRegularExpressions() {
        GroupRequests coordinator =
                kafka.cluster().node(KafkaFixture.NODE).kafka().groups();
        String secret = topic + "-secret";
        inSession(session -> {
            var _ = session.write(new EnsureTopic(secret, 1));
            GroupCaller caller = new GroupCaller(
                    limitedTo(session, Set.of(group, topic)),
                    "limited",
                    InetAddress.getLoopbackAddress(),
                    GroupCaller.NEWEST_VERSION);
            assertThatThrownBy(() -> coordinator.membership().join(caller, joinOf("other")))
                    .isInstanceOf(GroupAuthorizationException.class);
            assertThatThrownBy(() -> coordinator
                            .membership()
                            .heartbeat(caller, subscriptionTo("").setSubscribedTopicNames(List.of(secret))))
                    .isInstanceOf(TopicAuthorizationException.class);
            assertThat(errorOf(coordinator.offsets().commit(caller, commitOf(group, secret, ""))))
                    .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);

            ConsumerGroupHeartbeatRequestData heartbeat = subscriptionTo(topic + "(-secret)?");
            Await.until("the member has an assignment", () -> {
                var response = coordinator.membership().heartbeat(caller, heartbeat);
                heartbeat.setMemberEpoch(response.memberEpoch());
                return response.assignment() != null
                        && !response.assignment().topicPartitions().isEmpty();
            });
            var described = coordinator
                    .administration()
                    .describe(caller, new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group)));
            assertThat(described
                            .groups()
                            .getFirst()
                            .members()
                            .getFirst()
                            .targetAssignment()
                            .topicPartitions())
                    .extracting(ConsumerGroupDescribeResponseData.TopicPartitions::topicName)
                    .containsExactly(topic);
            assertThat(coordinator
                            .administration()
                            .list(caller, new ListGroupsRequestData())
                            .groups())
                    .hasSize(1);
            return true;
        });
    }

    /** The session, with all rights to these topics and groups and none to others. */
    private static TopicSession limitedTo(TopicSession session, Set<String> names) {
        ClassLoader loader = TopicSession.class.getClassLoader();
        Object rights = Proxy.newProxyInstance(
                loader, new Class<?>[] {TopicRights.class}, (_, _, name) -> names.contains((String) name[0]));
        return (TopicSession) Proxy.newProxyInstance(
                loader,
                new Class<?>[] {TopicSession.class},
                (_, method, arguments) ->
                        method.getName().equals("rights") ? rights : method.invoke(session, arguments));
    }

    @Test
    void aMemberThatStaysInOrLeavesALostGroupGetsNoFatalError() {
        for (int epoch : List.of(1, -1, -2)) {
            ConsumerGroupHeartbeatRequestData request = new ConsumerGroupHeartbeatRequestData()
                    .setGroupId(group)
                    .setMemberId("member")
                    .setInstanceId("instance")
                    .setMemberEpoch(epoch);

            assertThat(Errors.forCode(raw.call(request, 1, ConsumerGroupHeartbeatResponseData.class)
                            .errorCode()))
                    .as("epoch " + epoch)
                    .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        }
    }

    private void inSession(Function<TopicSession, Object> action) {
        var _ = HandlerPort.inSession(kafka.cluster(), KafkaFixture.NODE, action)
                .join();
    }

    private static JoinGroupRequestData joinOf(String group) {
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(group)
                .setProtocolType("test")
                .setSessionTimeoutMs(60_000)
                .setRebalanceTimeoutMs(60_000);
        request.protocols().add(new JoinGroupRequestProtocol().setName("only"));
        return request;
    }

    private static JoinGroupResponseData join(RawKafka raw, JoinGroupRequestData request, int version) {
        JoinGroupResponseData response = raw.call(request, version, JoinGroupResponseData.class);
        return response.errorCode() == Errors.MEMBER_ID_REQUIRED.code()
                ? raw.call(request.setMemberId(response.memberId()), version, JoinGroupResponseData.class)
                : response;
    }

    private SyncGroupResponseData sync(JoinGroupResponseData joined, String name, int version) {
        SyncGroupRequestData request = new SyncGroupRequestData()
                .setGroupId(name)
                .setMemberId(joined.memberId())
                .setGenerationId(joined.generationId())
                .setProtocolType("test")
                .setProtocolName("only")
                .setAssignments(List.of(new SyncGroupRequestAssignment()
                        .setMemberId(joined.memberId())
                        .setAssignment(new byte[] {1})));
        return raw.call(request, version, SyncGroupResponseData.class);
    }

    private ConsumerGroupHeartbeatRequestData subscriptionTo(String regex) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setRebalanceTimeoutMs(60_000)
                .setTopicPartitions(List.of())
                .setSubscribedTopicRegex(regex);
    }

    private static OffsetCommitRequestData commitOf(String group, String topic, String metadata) {
        OffsetCommitRequestPartition partition =
                new OffsetCommitRequestPartition().setCommittedOffset(5).setCommittedMetadata(metadata);
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic().setName(topic).setPartitions(List.of(partition))));
    }

    private Errors commit(OffsetCommitRequestData request, int version) {
        return errorOf(raw.call(request, version, OffsetCommitResponseData.class));
    }

    private long fetch(String name, int version) {
        OffsetFetchRequestGroup wanted = new OffsetFetchRequestGroup()
                .setGroupId(name)
                .setTopics(List.of(new OffsetFetchRequestTopics().setName(topic).setPartitionIndexes(List.of(0))));
        OffsetFetchRequest request = OffsetFetchRequest.Builder.forTopicNames(
                        new OffsetFetchRequestData().setGroups(List.of(wanted)), false)
                .build((short) version);
        OffsetFetchResponseData response = raw.call(request.data(), version, OffsetFetchResponseData.class);
        return new OffsetFetchResponse(response, (short) version)
                .group(name)
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .committedOffset();
    }

    private DescribeGroupsResponseData.DescribedGroup describe(String name, int version) {
        return raw.call(
                        new DescribeGroupsRequestData().setGroups(List.of(name)),
                        version,
                        DescribeGroupsResponseData.class)
                .groups()
                .getFirst();
    }

    private Errors errorOf(JoinGroupRequestData request) {
        return Errors.forCode(join(raw, request, 9).errorCode());
    }

    private Errors errorOf(ConsumerGroupHeartbeatRequestData request) {
        return Errors.forCode(
                raw.call(request, 1, ConsumerGroupHeartbeatResponseData.class).errorCode());
    }

    private static Errors errorOf(OffsetCommitResponseData response) {
        return Errors.forCode(
                response.topics().getFirst().partitions().getFirst().errorCode());
    }
}
