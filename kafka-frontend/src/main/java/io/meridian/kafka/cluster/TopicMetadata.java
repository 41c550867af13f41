// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.meridian.engine.CommandException;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.admin.TopicAdmin;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.api.TopicIds;
import io.meridian.kafka.api.TopicRights;
import io.meridian.kafka.api.TopicSession.Confirmed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;

/** Builds the topics of one Metadata response, and creates the missing ones if that is wanted and allowed. */
final class TopicMetadata {
    /**
     * Limit (topics): Topics that one Metadata request creates | {CREATIONS_MAX} | {@code LEADER_NOT_AVAILABLE}; the
     * client asks again
     */
    private static final int CREATIONS_MAX = 64;

    /** The first version whose response may lack a topic's name. */
    private static final int VERSION_WITH_IDS = 12;

    private final KafkaCall call;
    private final MetadataRequestData request;
    private final Brokers brokers;
    private final TopicLookup lookup;
    private final TopicAdmin admin;
    private final TopicRights rights;
    private int creations;

    TopicMetadata(KafkaNode node, KafkaCall call, MetadataRequestData request, Brokers brokers) {
        this.call = call;
        this.request = request;
        this.brokers = brokers;
        this.lookup = new TopicLookup(call.session());
        this.admin = TopicAdmin.of(node, call);
        this.rights = call.session().rights();
    }

    List<MetadataResponseTopic> describe() {
        if (((MetadataRequest) call.request()).isAllTopics()) {
            ReadTopics.Result all = lookup.all().result();
            return all.topics().stream()
                    .filter(topic -> rights.mayDescribe(topic.name()))
                    .map(topic -> describe(topic, all.epoch()))
                    .toList();
        }
        List<MetadataResponseTopic> topics = new ArrayList<>();
        List<Topic.Ref> allowed = new ArrayList<>();
        request.topics().stream()
                .map(this::refOf)
                .distinct()
                .forEach(ref -> refusalOf(ref)
                        .ifPresentOrElse(error -> topics.add(failed(ref, error)), () -> allowed.add(ref)));
        if (!allowed.isEmpty()) {
            topics.addAll(describe(allowed));
        }
        return topics;
    }

    private Topic.Ref refOf(MetadataRequestTopic wanted) {
        Topic.Id id = TopicIds.idOf(wanted.topicId());
        if (id.equals(Topic.Id.NONE) ? wanted.name() == null : call.version() < VERSION_WITH_IDS) {
            throw new InvalidRequestException("a topic needs a name, or from version 12 on an id");
        }
        return id.equals(Topic.Id.NONE) ? Topic.Ref.of(wanted.name()) : Topic.Ref.of(id);
    }

    /** An error that does not depend on whether the topic exists. */
    private Optional<Errors> refusalOf(Topic.Ref ref) {
        if (ref.hasId()) {
            return Optional.empty();
        }
        if (!Topic.isValidName(ref.name())) {
            return Optional.of(Errors.INVALID_TOPIC_EXCEPTION);
        }
        return rights.mayDescribe(ref.name()) ? Optional.empty() : Optional.of(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    private List<MetadataResponseTopic> describe(List<Topic.Ref> wanted) {
        Confirmed<ReadTopics.Result> found;
        try {
            found = lookup.find(wanted);
        } catch (CommandException unreadable) {
            // The client still needs the brokers, to ask another one.
            return wanted.stream().map(ref -> failed(ref, errorOf(unreadable))).toList();
        }
        Map<Topic.Ref, Topic> existing = new HashMap<>();
        for (Topic topic : found.result().topics()) {
            existing.put(Topic.Ref.of(topic.name()), topic);
            existing.put(Topic.Ref.of(topic.id()), topic);
        }
        List<CompletableFuture<MetadataResponseTopic>> described = new ArrayList<>();
        int epoch = found.result().epoch();
        for (Topic.Ref ref : wanted) {
            Topic topic = existing.get(ref);
            if (topic != null) {
                boolean isVisible = rights.mayDescribe(topic.name());
                described.add(completedFuture(
                        isVisible ? describe(topic, epoch) : failed(ref, Errors.TOPIC_AUTHORIZATION_FAILED)));
            } else if (found.confirmationError().isPresent()) {
                described.add(completedFuture(
                        failed(ref, found.confirmationError().get().error())));
            } else {
                described.add(createIfAllowed(ref, epoch));
            }
        }
        return described.stream().map(CompletableFuture::join).toList();
    }

    private CompletableFuture<MetadataResponseTopic> createIfAllowed(Topic.Ref ref, int epoch) {
        if (ref.hasId()) {
            return completedFuture(failed(ref, Errors.UNKNOWN_TOPIC_ID));
        }
        if (!request.allowAutoTopicCreation() || !admin.mayCreateAutomatically(ref.name())) {
            return completedFuture(failed(ref, Errors.UNKNOWN_TOPIC_OR_PARTITION));
        }
        if (++creations > CREATIONS_MAX) {
            return completedFuture(failed(ref, Errors.LEADER_NOT_AVAILABLE));
        }
        // Not on the event loop that completes the write, because a topic may have thousands of partitions.
        return admin.createAutomatically(ref.name())
                .handleAsync(
                        (topic, failure) -> failure == null ? describe(topic, epoch) : failed(ref, errorOf(failure)),
                        Thread::startVirtualThread);
    }

    private static Errors errorOf(Throwable failure) {
        return KafkaErrors.of(failure, ApiKeys.METADATA).error();
    }

    private MetadataResponseTopic describe(Topic topic, int epoch) {
        MetadataResponseTopic described =
                new MetadataResponseTopic().setName(topic.name()).setTopicId(TopicIds.uuidOf(topic.id()));
        for (int partition = 0; partition < topic.partitions(); partition++) {
            List<Integer> replicas = brokers.replicasOf(topic, partition);
            described
                    .partitions()
                    .add(new MetadataResponsePartition()
                            .setPartitionIndex(partition)
                            .setLeaderId(replicas.getFirst())
                            .setLeaderEpoch(epoch)
                            .setReplicaNodes(replicas)
                            .setIsrNodes(replicas));
        }
        if (request.includeTopicAuthorizedOperations()) {
            described.setTopicAuthorizedOperations(AuthorizedOperations.ofTopic(rights, topic.name()));
        }
        return described;
    }

    private MetadataResponseTopic failed(Topic.Ref ref, Errors error) {
        MetadataResponseTopic failed = new MetadataResponseTopic()
                .setName(ref.hasId() ? null : ref.name())
                .setTopicId(TopicIds.uuidOf(ref.id()))
                .setErrorCode(error.code());
        // kafka-python cannot parse the default value.
        return request.includeTopicAuthorizedOperations() ? failed.setTopicAuthorizedOperations(0) : failed;
    }
}
