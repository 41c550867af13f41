// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import static io.meridian.kafka.differential.Requests.READ_UNCOMMITTED;
import static io.meridian.kafka.differential.Requests.UNKNOWN;
import static io.meridian.kafka.differential.Requests.commit;
import static io.meridian.kafka.differential.Requests.configsOf;
import static io.meridian.kafka.differential.Requests.createTopic;
import static io.meridian.kafka.differential.Requests.fetch;
import static io.meridian.kafka.differential.Requests.fetchOffsets;
import static io.meridian.kafka.differential.Requests.produce;
import static org.apache.kafka.common.protocol.ApiKeys.ADD_RAFT_VOTER;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_CLIENT_QUOTAS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_PARTITION_REASSIGNMENTS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_REPLICA_LOG_DIRS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_USER_SCRAM_CREDENTIALS;
import static org.apache.kafka.common.protocol.ApiKeys.API_VERSIONS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_ACLS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_PARTITIONS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_TOPICS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_ACLS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_TOPICS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_ACLS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CLIENT_QUOTAS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CLUSTER;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_LOG_DIRS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_QUORUM;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS;
import static org.apache.kafka.common.protocol.ApiKeys.ELECT_LEADERS;
import static org.apache.kafka.common.protocol.ApiKeys.EXPIRE_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.FIND_COORDINATOR;
import static org.apache.kafka.common.protocol.ApiKeys.INCREMENTAL_ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_CONFIG_RESOURCES;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_PARTITION_REASSIGNMENTS;
import static org.apache.kafka.common.protocol.ApiKeys.METADATA;
import static org.apache.kafka.common.protocol.ApiKeys.REMOVE_RAFT_VOTER;
import static org.apache.kafka.common.protocol.ApiKeys.RENEW_DELEGATION_TOKEN;
import static org.apache.kafka.common.protocol.ApiKeys.UNREGISTER_BROKER;
import static org.apache.kafka.common.protocol.ApiKeys.UNREGISTER_CONTROLLER;
import static org.apache.kafka.common.protocol.ApiKeys.UPDATE_FEATURES;

import io.meridian.kafka.differential.Requests.TestTopic;
import java.util.List;
import java.util.stream.Stream;

/** Discovering the cluster, and administering topics and their configs. */
final class AdminScenarios {
    static final List<Scenario> ALL = List.of(
            Scenario.of("the cluster", AdminScenarios::cluster, API_VERSIONS, DESCRIBE_CLUSTER, FIND_COORDINATOR),
            Scenario.of("metadata", AdminScenarios::metadata, METADATA),
            Scenario.of("creating topics", AdminScenarios::creating, CREATE_TOPICS),
            Scenario.of("adding partitions", AdminScenarios::growing, CREATE_PARTITIONS, DESCRIBE_LOG_DIRS),
            Scenario.of("deleting topics", AdminScenarios::deleting, DELETE_TOPICS),
            Scenario.of("describing configs", AdminScenarios::describingConfigs, DESCRIBE_CONFIGS),
            Scenario.of("replacing configs", AdminScenarios::replacingConfigs, ALTER_CONFIGS),
            Scenario.of("changing configs", AdminScenarios::changingConfigs, INCREMENTAL_ALTER_CONFIGS),
            Scenario.of(
                    "absent features",
                    AdminScenarios::absentFeatures,
                    ALTER_REPLICA_LOG_DIRS,
                    DESCRIBE_QUORUM,
                    ADD_RAFT_VOTER,
                    REMOVE_RAFT_VOTER,
                    UNREGISTER_BROKER,
                    UNREGISTER_CONTROLLER,
                    UPDATE_FEATURES,
                    CREATE_DELEGATION_TOKEN,
                    RENEW_DELEGATION_TOKEN,
                    EXPIRE_DELEGATION_TOKEN,
                    DESCRIBE_DELEGATION_TOKEN,
                    LIST_CONFIG_RESOURCES,
                    DESCRIBE_ACLS,
                    CREATE_ACLS,
                    DELETE_ACLS,
                    LIST_PARTITION_REASSIGNMENTS,
                    ALTER_PARTITION_REASSIGNMENTS,
                    ELECT_LEADERS,
                    DESCRIBE_CLIENT_QUOTAS,
                    ALTER_CLIENT_QUOTAS,
                    DESCRIBE_USER_SCRAM_CREDENTIALS,
                    ALTER_USER_SCRAM_CREDENTIALS));

    private static final int SET = 0;
    private static final int DELETE = 1;
    private static final int APPEND = 2;
    private static final int SUBTRACT = 3;

    private AdminScenarios() {}

    private static void cluster(Brokers both) {
        both.send(API_VERSIONS, "{clientSoftwareName: 'test', clientSoftwareVersion: '1'}");
        both.send(API_VERSIONS, "{clientSoftwareName: 'not valid', clientSoftwareVersion: '1'}");
        both.send(DESCRIBE_CLUSTER, "{includeClusterAuthorizedOperations: true}");
        for (int endpointType : List.of(1, 2, 3)) {
            both.send(DESCRIBE_CLUSTER, "{endpointType: %d}", endpointType);
        }
        for (int keyType : List.of(0, 1, 9)) {
            both.send(FIND_COORDINATOR, "{keyType: %d, key: '~a', coordinatorKeys: ['~a', '~b', '']}", keyType);
        }
    }

    private static void absentFeatures(Brokers both) {
        String filter = "resourceTypeFilter: 1, patternTypeFilter: 3, operation: 1, permissionType: 1";
        both.send(DESCRIBE_ACLS, "{%s}", filter);
        both.send(DELETE_ACLS, "{filters: [{%s}]}", filter);
        both.send(CREATE_ACLS, """
                {creations: [{resourceType: 2, resourceName: '~t', resourcePatternType: 3, principal: 'User:a',
                              host: '*', operation: 3, permissionType: 3}]}
                """);
        both.send(LIST_PARTITION_REASSIGNMENTS, "{}");
        both.send(LIST_CONFIG_RESOURCES, "{resourceTypes: [16]}");
        both.send(LIST_CONFIG_RESOURCES, "{resourceTypes: [99]}");
        both.send(ALTER_REPLICA_LOG_DIRS, "{}");
        both.allowing(
                Intended.NO_DELEGATION_TOKENS,
                () -> Stream.of(
                                CREATE_DELEGATION_TOKEN,
                                RENEW_DELEGATION_TOKEN,
                                EXPIRE_DELEGATION_TOKEN,
                                DESCRIBE_DELEGATION_TOKEN)
                        .forEach(api -> both.send(api, "{}")));
        both.allowing(Intended.NO_CONTROLLER, () -> {
            Stream.of(DESCRIBE_QUORUM, ADD_RAFT_VOTER, REMOVE_RAFT_VOTER, UPDATE_FEATURES)
                    .forEach(api -> both.send(api, "{}"));
            both.send(UNREGISTER_BROKER, "{brokerId: 77}");
            both.send(UNREGISTER_CONTROLLER, "{controllerId: 77}");
        });
        both.send(DESCRIBE_CLIENT_QUOTAS, "{}");
        both.allowing(
                Intended.NO_CLUSTER_CHANGES,
                () -> Stream.of(
                                ALTER_PARTITION_REASSIGNMENTS,
                                ELECT_LEADERS,
                                ALTER_CLIENT_QUOTAS,
                                DESCRIBE_USER_SCRAM_CREDENTIALS,
                                ALTER_USER_SCRAM_CREDENTIALS)
                        .forEach(api -> both.send(api, "{}")));
    }

    private static void metadata(Brokers both) {
        TestTopic topic = createTopic(both, "~t");
        both.send(METADATA, "{topics: []}");
        both.send(METADATA, "{topics: [{name: '~t'}, {name: '~t'}, {name: 'not valid'}, {name: ''}]}");
        both.send(METADATA, """
                {topics: [{name: '~t'}], includeTopicAuthorizedOperations: true, includeClusterAuthorizedOperations: true}
                """);
        if (both.version(METADATA) >= 1) {
            both.send(METADATA, "{topics: null}");
        }
        if (both.version(METADATA) >= 4) {
            both.send(METADATA, "{topics: [{name: '~unknown'}, {name: 'not valid'}], allowAutoTopicCreation: false}");
        }
        if (both.version(METADATA) >= 12) {
            both.send(
                    METADATA,
                    "{topics: [{name: null, topicId: %s}, {name: null, topicId: %s}]}",
                    topic.id(),
                    UNKNOWN.id());
        }
        String automatic = "{topics: [{name: '~automatic'}]}";
        both.await("/topics/0/errorCode", "0", METADATA, automatic);
        both.send(METADATA, automatic);
    }

    private static void creating(Brokers both) {
        String broker = both.send(DESCRIBE_CLUSTER, "{}").variable("/brokers/0/brokerId");
        String request = "{timeoutMs: 30000, topics: [%s]}";
        String defaults = "numPartitions: -1, replicationFactor: -1";
        both.send(CREATE_TOPICS, request, "{name: '~t', numPartitions: 3, replicationFactor: 1}");
        both.send(CREATE_TOPICS, request, """
                {name: '~t', %1$s}, {name: '~defaults', %1$s}, {name: '~twice', %1$s}, {name: '~twice', %1$s},
                {name: '', %1$s}, {name: '.', %1$s}, {name: '..', %1$s}, {name: 'not valid', %1$s}, {name: '%3$s', %1$s},
                {name: '~no-partitions', numPartitions: 0, replicationFactor: 1},
                {name: '~negative', numPartitions: -2, replicationFactor: 1},
                {name: '~no-replicas', numPartitions: 1, replicationFactor: 0},
                {name: '~assigned', %1$s, assignments: [{partitionIndex: 0, brokerIds: [%2$s]}]},
                {name: '~gap', %1$s, assignments: [{partitionIndex: 1, brokerIds: [%2$s]}]},
                {name: '~both', numPartitions: 1, replicationFactor: 1, assignments: [{brokerIds: [%2$s]}]},
                {name: '~null', %1$s, configs: [{name: 'retention.ms', value: null}]}
                """.formatted(defaults, broker, "x".repeat(250)));
        for (String config : List.of("retention.ms=1000", "retention.ms=soon", "unknown=1", "cleanup.policy=never")) {
            both.send(
                    CREATE_TOPICS,
                    request,
                    "{name: '~%s', %s, configs: %s}".formatted(config.replace('=', '-'), defaults, configsOf(config)));
        }
        both.send(METADATA, "{topics: null}");
        createTopic(both, "~a.b");
        // These come last, because in each only one broker returns a topic id, which shifts the numbers of later ids.
        both.allowing(
                Intended.NO_ID_FROM_DRY_RUN,
                () -> both.send(
                        CREATE_TOPICS,
                        "{timeoutMs: 30000, validateOnly: true, topics: [{name: '~dry', %s}]}",
                        defaults));
        both.send(METADATA, "{topics: [{name: '~dry'}], allowAutoTopicCreation: false}");
        both.allowing(
                Intended.ANY_REPLICATION_FACTOR,
                () -> both.send(
                        CREATE_TOPICS, request, "{name: '~replicated', numPartitions: 1, replicationFactor: 3}"));
        both.allowing(
                Intended.NO_NAME_COLLISIONS,
                () -> both.send(CREATE_TOPICS, request, "{name: '~a_b', %s}".formatted(defaults)));
    }

    private static void growing(Brokers both) {
        produce(both, createTopic(both, "~t"), 1, "{count: 3}");
        String broker = both.send(DESCRIBE_CLUSTER, "{}").variable("/brokers/0/brokerId");
        both.send(
                CREATE_PARTITIONS,
                "{timeoutMs: 30000, validateOnly: true, topics: [{name: '~t', count: 9, assignments: null}]}");
        for (String topics : List.of(
                "{name: '~t', count: 3, assignments: null}",
                "{name: '~t', count: 3, assignments: null}, {name: '~unknown', count: 3, assignments: null}",
                "{name: '~t', count: 1, assignments: null}, {name: 'not valid', count: 3, assignments: null}",
                "{name: '~t', count: 4, assignments: null}, {name: '~t', count: 5, assignments: null}",
                "{name: '~t', count: 4, assignments: [{brokerIds: [%s]}]}".formatted(broker))) {
            both.send(CREATE_PARTITIONS, "{timeoutMs: 30000, topics: [%s]}", topics);
        }
        both.send(METADATA, "{topics: null}");
        both.send(DESCRIBE_LOG_DIRS, "{topics: null}");
        both.send(
                DESCRIBE_LOG_DIRS,
                "{topics: [{topic: '~t', partitions: [1, 9]}, {topic: '~unknown', partitions: [0]}]}");
        both.send(DESCRIBE_LOG_DIRS, "{topics: [{topic: '~t', partitions: [9]}]}");
    }

    private static void deleting(Brokers both) {
        TestTopic first = createTopic(both, "~t");
        produce(both, first, 0, "{}");
        commit(both, "groupId: '~g'", first, 0, 1);
        both.send(DELETE_TOPICS, "{timeoutMs: 30000, topicNames: ['~t', '~t'], topics: [{name: '~t'}, {name: '~t'}]}");
        both.send(DELETE_TOPICS, """
                {timeoutMs: 30000, topicNames: ['~t', '~unknown', 'not valid'],
                 topics: [{name: '~t'}, {name: '~unknown'}, {name: 'not valid'}]}
                """);
        both.allowing(Intended.NO_ABORTED_LIST_WITH_ERROR, () -> fetch(both, first, 0, 0, READ_UNCOMMITTED));
        TestTopic second = createTopic(both, "~t");
        both.allowing(Intended.NO_ABORTED_LIST_WITH_ERROR, () -> fetch(both, first, 0, 0, READ_UNCOMMITTED));
        fetch(both, second, 0, 0, READ_UNCOMMITTED);
        fetchOffsets(both, "~g", second, false);
        if (both.version(DELETE_TOPICS) >= 6) {
            for (String topic : List.of(
                    "{name: null}",
                    "{name: '~t', topicId: %s}".formatted(second.id()),
                    "{topicId: %s}".formatted(first.id()),
                    "{topicId: %s}".formatted(second.id()))) {
                both.send(DELETE_TOPICS, "{timeoutMs: 30000, topics: [%s]}", topic);
            }
        }
        both.send(METADATA, "{topics: null}");
    }

    private static void describingConfigs(Brokers both) {
        createTopic(both, "~t", "retention.ms=1000", "cleanup.policy=compact, delete", "min.cleanable.dirty.ratio=.10");
        String broker = both.send(DESCRIBE_CLUSTER, "{}").variable("/brokers/0/brokerId");
        String topic = "{resourceType: 2, resourceName: '%s', configurationKeys: %s}";
        both.send(DESCRIBE_CONFIGS, "{resources: [%s]}", topic.formatted("~t", "null"));
        both.send(DESCRIBE_CONFIGS, "{includeSynonyms: true, resources: [%s]}", topic.formatted("~t", "[]"));
        both.send(
                DESCRIBE_CONFIGS,
                "{includeDocumentation: true, resources: [%s]}",
                topic.formatted("~t", "['retention.ms', 'unknown']"));
        both.send(
                DESCRIBE_CONFIGS,
                "{resources: [%s, %s]}",
                topic.formatted("~unknown", "null"),
                topic.formatted("not valid", "null"));
        both.send(DESCRIBE_CONFIGS, """
                {resources: [{resourceType: 4, resourceName: %s,
                  configurationKeys: ['auto.create.topics.enable', 'num.partitions', 'message.max.bytes']}]}
                """, broker);
        both.send(DESCRIBE_CONFIGS, "{resources: [{resourceType: 4, resourceName: 'x'}]}");
    }

    private static void replacingConfigs(Brokers both) {
        createTopic(both, "~t", "retention.ms=1000");
        String request = "{validateOnly: %b, resources: [{resourceType: 2, resourceName: '%s', configs: %s}]}";
        both.send(ALTER_CONFIGS, request, true, "~t", configsOf("retention.bytes=1"));
        both.send(ALTER_CONFIGS, request, false, "~unknown", configsOf("retention.bytes=1"));
        both.send(ALTER_CONFIGS, request, false, "not valid", configsOf("retention.bytes=1"));
        for (String configs : List.of(
                configsOf("retention.bytes=5000", "cleanup.policy=compact"),
                configsOf("retention.bytes=1", "retention.bytes=2"),
                configsOf("unknown=1"),
                configsOf("segment.bytes=1000"),
                configsOf("min.compaction.lag.ms=2", "max.compaction.lag.ms=1"),
                configsOf("remote.storage.enable=true"),
                "[{name: 'retention.bytes', value: null}]",
                configsOf())) {
            both.send(ALTER_CONFIGS, request, false, "~t", configs);
            describeConfigs(both);
        }
    }

    private static void changingConfigs(Brokers both) {
        createTopic(both, "~t", "retention.ms=1000");
        change(both, SET, "retention.bytes", "'5000'");
        change(both, SET, "retention.bytes", "null");
        change(both, SET, "retention.ms", "'-2'");
        change(both, SET, "unknown", "'1'");
        change(both, DELETE, "retention.ms", "null");
        change(both, DELETE, "unknown", "null");
        change(both, APPEND, "cleanup.policy", "'compact'");
        change(both, APPEND, "cleanup.policy", "'compact'");
        change(both, APPEND, "cleanup.policy", "'never'");
        change(both, APPEND, "retention.ms", "'1'");
        change(both, SUBTRACT, "cleanup.policy", "'delete'");
        change(both, SUBTRACT, "cleanup.policy", "'never'");
        change(both, SUBTRACT, "cleanup.policy", "'compact'");
        change(both, SET, "cleanup.policy", "'delete,delete'");
        both.allowing(Intended.NO_UNKNOWN_SERVER_ERROR, () -> change(both, 9, "retention.ms", "'1'"));
        String resource = "{resourceType: 2, resourceName: '%s', configs: [{name: 'retention.ms', value: '7'}]}";
        both.send(INCREMENTAL_ALTER_CONFIGS, "{validateOnly: true, resources: [%s]}", resource.formatted("~t"));
        both.send(
                INCREMENTAL_ALTER_CONFIGS,
                "{resources: [%1$s, %1$s, %2$s]}",
                resource.formatted("~t"),
                resource.formatted("~unknown"));
        describeConfigs(both);
    }

    private static void change(Brokers both, int operation, String name, String value) {
        both.send(INCREMENTAL_ALTER_CONFIGS, """
                {resources: [{resourceType: 2, resourceName: '~t', configs: [
                  {configOperation: %d, name: '%s', value: %s}]}]}
                """, operation, name, value);
        describeConfigs(both);
    }

    private static void describeConfigs(Brokers both) {
        both.send(DESCRIBE_CONFIGS, "{resources: [{resourceType: 2, resourceName: '~t'}]}");
    }
}
