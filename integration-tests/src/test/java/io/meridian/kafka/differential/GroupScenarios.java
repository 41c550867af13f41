// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import static io.meridian.kafka.differential.Requests.UNKNOWN;
import static io.meridian.kafka.differential.Requests.commit;
import static io.meridian.kafka.differential.Requests.createTopic;
import static io.meridian.kafka.differential.Requests.fetchOffsets;
import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.JOIN_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.LEAVE_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_DELETE;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.SYNC_GROUP;

import io.meridian.kafka.differential.Brokers.Responses;
import io.meridian.kafka.differential.Requests.TestTopic;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** Consumer groups of both protocols, and their offsets. */
final class GroupScenarios {
    static final List<Scenario> ALL = List.of(
            Scenario.of(
                    "offsets without members",
                    GroupScenarios::offsets,
                    OFFSET_COMMIT,
                    OFFSET_FETCH,
                    OFFSET_DELETE,
                    DELETE_GROUPS),
            Scenario.of(
                    "a classic group",
                    GroupScenarios::classic,
                    JOIN_GROUP,
                    SYNC_GROUP,
                    HEARTBEAT,
                    LEAVE_GROUP,
                    DESCRIBE_GROUPS,
                    LIST_GROUPS,
                    OFFSET_COMMIT),
            Scenario.of(
                    "refused members", GroupScenarios::refusedMembers, JOIN_GROUP, SYNC_GROUP, HEARTBEAT, LEAVE_GROUP),
            Scenario.of("a static member", GroupScenarios::staticMember),
            Scenario.of(
                    "a KIP-848 group",
                    GroupScenarios::consumerGroup,
                    CONSUMER_GROUP_HEARTBEAT,
                    CONSUMER_GROUP_DESCRIBE));

    private static final String SUBSCRIPTION = Base64.getEncoder()
            .encodeToString(Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(List.of("other")))));

    /** Fields that are appended to it replace its own. */
    private static final String JOIN = "{groupId: '~g', sessionTimeoutMs: 60000, rebalanceTimeoutMs: 60000,"
            + " protocolType: 'consumer', protocols: [{name: 'range', metadata: '" + SUBSCRIPTION + "'}], %s}";

    private static final String SYNC = """
            {groupId: '%s', memberId: %s, generationId: %d, protocolType: 'consumer', protocolName: 'range',
             assignments: [%s]}
            """;
    private static final String BEAT = "{groupId: '%s', memberId: %s, generationId: %d}";
    private static final String LEAVE = "{groupId: '%1$s', memberId: %2$s, members: [{memberId: %2$s}]}";

    private GroupScenarios() {}

    private static void offsets(Brokers both) {
        TestTopic topic = createTopic(both, "~t");
        fetchOffsets(both, "~g", topic, false);
        deleteOffset(both, "~g", topic, 0);
        commit(both, "groupId: '~g', generationIdOrMemberEpoch: 3, memberId: 'gone'", topic, 0, 1);
        commit(both, "groupId: '~refused'", UNKNOWN, 0, 1);
        commit(both, "groupId: '~refused'", topic, 2, 1);
        for (int partition : List.of(0, 1, 2, -1)) {
            commit(both, "groupId: '~g'", topic, partition, 5);
        }
        commit(both, "groupId: '~g'", topic, 1, -1);
        commit(both, "groupId: '~g', generationIdOrMemberEpoch: 3, memberId: 'gone'", topic, 0, 1);
        commit(both, "groupId: ''", topic, 0, 9);
        fetchOffsets(both, "", topic, false);
        fetchOffsets(both, "~g", topic, true);
        for (String metadata : List.of("null", "'" + "m".repeat(4096) + "'", "'" + "m".repeat(4097) + "'")) {
            both.send(OFFSET_COMMIT, """
                    {groupId: '~g', topics: [{name: '~t', partitions: [{committedOffset: 6, committedMetadata: %s}]}]}
                    """, metadata);
            fetchOffsets(both, "~g", topic, false);
        }
        fetchOffsets(both, "~g", UNKNOWN, false);
        fetchOffsets(both, "~g", "[]", false);
        for (int partition : List.of(1, 1, 2)) {
            deleteOffset(both, "~g", topic, partition);
        }
        deleteOffset(both, "~g", UNKNOWN, 0);
        deleteOffset(both, "", topic, 0);
        if (both.version(OFFSET_FETCH) >= 2) {
            fetchOffsets(both, "~g", "null", false);
            fetchOffsets(both, "~unknown", "null", false);
        }
        describe(both);
        both.send(DELETE_GROUPS, "{groupsNames: ['~g', '~g', '~unknown', '']}");
        fetchOffsets(both, "~g", topic, false);
        describe(both);
    }

    private static void classic(Brokers both) {
        TestTopic topic = createTopic(both, "~t");
        String first = join(both);
        describe(both);
        commit(both, member(first, 1), topic, 0, 1);
        both.send(SYNC_GROUP, SYNC, "~g", first, 1, "{memberId: %s, assignment: 'AQID'}".formatted(first));
        for (int generation : List.of(1, 2)) {
            both.send(HEARTBEAT, BEAT, "~g", first, generation);
            commit(both, member(first, generation), topic, 0, 2);
        }
        commit(both, member("'stranger'", 1), topic, 0, 3);
        commit(both, "groupId: '~g'", topic, 0, 4);
        fetchOffsets(both, "~g", topic, false);
        describe(both);
        both.send(DELETE_GROUPS, "{groupsNames: ['~g']}");
        deleteOffset(both, "~g", topic, 0);

        var joining = both.start(JOIN_GROUP, JOIN, "memberId: " + newMemberId(both));
        both.await("/errorCode", String.valueOf(Errors.REBALANCE_IN_PROGRESS.code()), HEARTBEAT, BEAT, "~g", first, 1);
        commit(both, member(first, 1), topic, 0, 5);
        both.send(SYNC_GROUP, SYNC, "~g", first, 1, "");
        both.send(JOIN_GROUP, JOIN, "memberId: " + first);
        String second = joining.get().variable("/memberId");
        var syncing = both.start(SYNC_GROUP, SYNC, "~g", second, 2, "");
        both.send(SYNC_GROUP, SYNC, "~g", first, 2, "{memberId: %s, assignment: 'BAUG'}".formatted(second));
        var _ = syncing.get();
        describe(both);

        for (String member : List.of(second, second, first)) {
            both.send(LEAVE_GROUP, LEAVE, "~g", member);
            describe(both);
        }
        both.send(DELETE_GROUPS, "{groupsNames: ['~g']}");
    }

    private static void refusedMembers(Brokers both) {
        for (String fields : List.of(
                "groupId: ''",
                "sessionTimeoutMs: 5999",
                "sessionTimeoutMs: 1800001",
                "memberId: 'stranger'",
                "protocols: []",
                "protocolType: ''")) {
            both.send(JOIN_GROUP, JOIN, fields);
        }
        String member = join(both);
        both.send(JOIN_GROUP, JOIN, "protocolType: 'connect'");
        both.send(JOIN_GROUP, JOIN, "protocols: [{name: 'sticky'}]");
        both.send(JOIN_GROUP, JOIN, "memberId: 'stranger'");
        for (String group : List.of("~g", "~unknown", "")) {
            both.send(SYNC_GROUP, SYNC, group, "'stranger'", 1, "");
            both.send(HEARTBEAT, BEAT, group, "'stranger'", 1);
            both.send(LEAVE_GROUP, LEAVE, group, "'stranger'");
        }
        both.send(SYNC_GROUP, SYNC, "~g", member, 7, "");
        both.send(
                SYNC_GROUP,
                "{%s, protocolType: 'consumer', protocolName: 'sticky'}"
                        .formatted("groupId: '~g', generationId: 1, memberId: " + member));
        both.send(SYNC_GROUP, "{groupId: '~g', generationId: 1, memberId: %s}", member);
    }

    private static void staticMember(Brokers both) {
        String old = both.send(JOIN_GROUP, JOIN, "groupInstanceId: 'i'").variable("/memberId");
        both.send(SYNC_GROUP, SYNC, "~g", old, 1, "{memberId: %s, assignment: 'AQID'}".formatted(old));
        String current = both.send(JOIN_GROUP, JOIN, "groupInstanceId: 'i'").variable("/memberId");
        for (String member : List.of(old, current)) {
            both.send(HEARTBEAT, "{groupId: '~g', groupInstanceId: 'i', memberId: %s, generationId: 1}", member);
        }
        describe(both);
        both.send(LEAVE_GROUP, "{groupId: '~g', members: [{groupInstanceId: 'i'}, {groupInstanceId: 'unknown'}]}");
        describe(both);
    }

    private static void consumerGroup(Brokers both) {
        TestTopic topic = createTopic(both, "~t");
        String join = "{groupId: '~g', memberId: 'a', rebalanceTimeoutMs: 60000, subscribedTopicNames: ['~t'],"
                + " topicPartitions: [], %s}";
        for (String fields : List.of(
                "groupId: ''",
                "rebalanceTimeoutMs: -1",
                "subscribedTopicNames: null",
                "topicPartitions: null",
                "serverAssignor: 'unknown'",
                "instanceId: ''",
                "rackId: ''",
                "memberEpoch: -2",
                "memberEpoch: -3",
                "memberEpoch: 5")) {
            both.send(CONSUMER_GROUP_HEARTBEAT, join, fields);
        }
        String epoch = both.send(CONSUMER_GROUP_HEARTBEAT, join, "serverAssignor: 'range'")
                .variable("/memberEpoch");
        String beat =
                "{groupId: '~g', memberId: '%s', memberEpoch: %s, topicPartitions: [{topicId: %s, partitions: %s}]}";
        both.send(CONSUMER_GROUP_HEARTBEAT, beat, "a", epoch, topic.id(), "[0, 1]");
        both.send(CONSUMER_GROUP_HEARTBEAT, beat, "a", 99, topic.id(), "[0, 1]");
        both.send(CONSUMER_GROUP_HEARTBEAT, beat, "stranger", epoch, topic.id(), "[]");
        describe(both);
        for (String claimed : List.of(epoch, "0", "99")) {
            commit(both, "groupId: '~g', memberId: 'a', generationIdOrMemberEpoch: " + claimed, topic, 0, 1);
            both.send(
                    OFFSET_FETCH, "{groups: [{groupId: '~g', memberId: 'a', memberEpoch: %s, topics: null}]}", claimed);
        }
        deleteOffset(both, "~g", topic, 0);
        both.send(DELETE_GROUPS, "{groupsNames: ['~g']}");

        // Both brokers compute at most one assignment per second.
        String second = "memberId: 'b', serverAssignor: 'range'";
        both.await("/memberEpoch", "3", CONSUMER_GROUP_HEARTBEAT, join, second);
        both.send(CONSUMER_GROUP_HEARTBEAT, join, second);
        both.send(CONSUMER_GROUP_HEARTBEAT, beat, "a", epoch, topic.id(), "[0, 1]");
        describe(both);
        both.send(CONSUMER_GROUP_HEARTBEAT, beat, "a", epoch, topic.id(), "[0]");
        for (String member : List.of("a", "b")) {
            both.send(CONSUMER_GROUP_HEARTBEAT, "{groupId: '~g', memberId: '%s', memberEpoch: -1}", member);
        }
        describe(both);
        both.send(CONSUMER_GROUP_HEARTBEAT, join, "subscribedTopicRegex: '('");
    }

    /** Joins an empty group, and returns the member's id. */
    private static String join(Brokers both) {
        Responses joined = both.send(JOIN_GROUP, JOIN, "memberId: " + newMemberId(both));
        return joined.variable("/memberId");
    }

    /** From version 4 on, a member has to ask for its id first. */
    private static String newMemberId(Brokers both) {
        return both.version(JOIN_GROUP) < 4
                ? "''"
                : both.send(JOIN_GROUP, JOIN, "memberId: ''").variable("/memberId");
    }

    private static String member(String id, int generation) {
        return "groupId: '~g', memberId: %s, generationIdOrMemberEpoch: %d".formatted(id, generation);
    }

    private static void deleteOffset(Brokers both, String group, TestTopic topic, int partition) {
        both.send(
                OFFSET_DELETE,
                "{groupId: '%s', topics: [{name: '%s', partitions: [{partitionIndex: %d}]}]}",
                group,
                topic.name(),
                partition);
    }

    private static void describe(Brokers both) {
        both.send(DESCRIBE_GROUPS, "{groups: ['~g', '~unknown'], includeAuthorizedOperations: true}");
        both.send(CONSUMER_GROUP_DESCRIBE, "{groupIds: ['~g', '~unknown', ''], includeAuthorizedOperations: true}");
        both.send(LIST_GROUPS, "{}");
        both.send(LIST_GROUPS, "{statesFilter: ['stable'], typesFilter: ['Classic']}");
    }
}
