// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.manage;

import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.admin.AdminOperations.Overview;
import io.meridian.engine.topic.admin.ConfigOverrides;
import io.meridian.engine.topic.model.Partition;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.admin.TopicAdmin;
import io.meridian.kafka.admin.TopicConfigDefinitions;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.protocol.Errors;

/** Lists, creates, configures and deletes topics; see {@link TopicManagement}. All reads are linearizable. */
public final class ManagedTopics {
    private final TopicAdmin admin;

    /**
     * A topic with its partitions.
     *
     * @param configs those that differ from the defaults, by Kafka's names
     */
    public record Description(Topic topic, List<Partition> partitions, Map<String, String> configs) {}

    ManagedTopics(TopicAdmin admin) {
        this.admin = admin;
    }

    /** The topics that the user may describe, by name. */
    public List<Description> list() {
        return describe(ReadTopics.ALL);
    }

    public Description describe(String name) {
        return only(describe(queryFor(name)), name);
    }

    public Overview overview(String name) {
        return only(admin.overviews(queryFor(name)), name);
    }

    private List<Description> describe(ReadTopics query) {
        List<Overview> overviews = admin.overviews(query);
        Map<Topic.Id, ConfigOverrides> settings = new HashMap<>();
        admin.settings(query).forEach(each -> settings.put(each.topic().id(), each.settings()));
        // A topic may have been deleted between the two reads.
        return overviews.stream()
                .flatMap(each -> Stream.ofNullable(settings.get(each.topic().id()))
                        .map(own ->
                                new Description(each.topic(), each.partitions(), TopicConfigDefinitions.valuesOf(own))))
                .toList();
    }

    private ReadTopics queryFor(String name) {
        if (!Topic.isValidName(name)) {
            throw Topic.invalidName();
        }
        if (!admin.session().rights().mayDescribe(name)) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception("the user may not use topic " + name);
        }
        return ReadTopics.named(List.of(name));
    }

    private static <T> T only(List<T> found, String name) {
        return found.stream().findFirst().orElseThrow(() -> Topic.Ref.of(name).unknown());
    }

    public Description create(String name, OptionalInt partitions, Map<String, String> configs) {
        int count = partitions.orElse(admin.session().policy().defaultPartitions());
        TopicAdmin.Created created =
                admin.create(name, count, changesOf(configs, List.of()), false).join();
        return new Description(
                created.topic().orElseThrow(),
                Collections.nCopies(count, Partition.EMPTY),
                TopicConfigDefinitions.valuesOf(created.settings()));
    }

    /**
     * Changes configs, and raises the number of partitions. These are two writes, and both are checked first.
     *
     * @param reset the configs that return to their defaults
     */
    public void update(String name, OptionalInt partitions, Map<String, String> configs, List<String> reset) {
        boolean grows = partitions.isPresent()
                && partitions.getAsInt() != overview(name).topic().partitions();
        if (grows) {
            var _ = admin.grow(name, partitions.getAsInt(), true).join();
        }
        List<TopicConfigDefinitions.Change> changes = changesOf(configs, reset);
        if (!changes.isEmpty() || !grows) {
            admin.configure(name, changes, true, changes.isEmpty());
        }
        if (grows) {
            var _ = admin.grow(name, partitions.getAsInt(), false).join();
        }
    }

    public void delete(String name) {
        var _ = admin.delete(name, Topic.Id.NONE).join();
    }

    private static List<TopicConfigDefinitions.Change> changesOf(Map<String, String> configs, List<String> reset) {
        return Stream.concat(
                        configs.entrySet().stream()
                                .map(each ->
                                        new TopicConfigDefinitions.Change(each.getKey(), OpType.SET, each.getValue())),
                        reset.stream().map(name -> new TopicConfigDefinitions.Change(name, OpType.DELETE, null)))
                .toList();
    }

    /** Throws unless a topic has this partition. */
    static Partition partitionOf(Overview overview, int index) {
        if (index < 0 || index >= overview.partitions().size()) {
            throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception(
                    "topic " + overview.topic().name() + " has no partition " + index);
        }
        return overview.partitions().get(index);
    }
}
