// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.admin;

import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.ReadTopics;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.admin.AdminOperations.ConfigureTopic;
import io.meridian.engine.topic.admin.AdminOperations.Configured;
import io.meridian.engine.topic.admin.AdminOperations.CreateTopic;
import io.meridian.engine.topic.admin.AdminOperations.DeleteRecords;
import io.meridian.engine.topic.admin.AdminOperations.DeleteTopic;
import io.meridian.engine.topic.admin.AdminOperations.GrowTopic;
import io.meridian.engine.topic.admin.AdminOperations.Overview;
import io.meridian.engine.topic.admin.AdminOperations.ReadOverviews;
import io.meridian.engine.topic.admin.AdminOperations.ReadSettings;
import io.meridian.engine.topic.admin.ConfigOverrides;
import io.meridian.engine.topic.model.Topic;
import io.meridian.kafka.api.KafkaCall;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.api.TopicSession;
import io.meridian.metadata.HostPort;
import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Administers the topics of a session's database. It checks the user's rights, and records changes in the audit log.
 *
 * <p>For the session's thread. Methods throw, and futures fail with, exceptions that {@link KafkaErrors} translates.
 *
 * @param from the client's address, for the audit log
 */
public record TopicAdmin(TopicSession session, Audit audit, String from) {
    /** Each failed attempt to change a topic's settings means that another client's change has succeeded. */
    private static final int CONFIGURE_ATTEMPTS_MAX = 100;

    /** A new topic's settings, and the topic itself unless this was a dry run. */
    public record Created(Optional<Topic> topic, ConfigOverrides settings) {}

    public static TopicAdmin of(KafkaNode node, KafkaCall call) {
        HostPort client = new HostPort(
                call.context().clientAddress().getHostAddress(),
                call.context().clientPort.orElse(0));
        return new TopicAdmin(call.session(), node.router().counters().audit(), client.toString());
    }

    public CompletableFuture<Created> create(
            String name, int partitions, List<TopicConfigDefinitions.Change> configs, boolean isDryRun) {
        requireRight("CreateTopics", name);
        ConfigOverrides settings =
                TopicConfigDefinitions.apply(ConfigOverrides.NONE, configs).orElse(defaults());
        CreateTopic create =
                new CreateTopic(name, partitions, TopicConfigDefinitions.configOf(settings), settings, isDryRun);
        String what = "CreateTopics " + name + " partitions=" + partitions + describe(settings);
        return (isDryRun ? session.submit(create) : submitAudited(create, what))
                .thenApply(topic -> new Created(topic, settings));
    }

    /** Whether the policy and the user's rights allow {@link #createAutomatically}. */
    public boolean mayCreateAutomatically(String name) {
        return session.policy().createsTopics() && session.rights().mayProduce(name);
    }

    /**
     * Creates a topic with the defaults, unless it exists. The caller has checked {@link #mayCreateAutomatically}. A
     * failure is not audited: it changes nothing, and clients repeat the request for as long as they run.
     */
    public CompletableFuture<Topic> createAutomatically(String name) {
        int partitions = session.policy().defaultPartitions();
        Audit withoutFailures = event -> {
            if (event.result() != AuditEvent.Result.FAILED) {
                audit.record(event);
            }
        };
        return new TopicAdmin(session, withoutFailures, from)
                .submitAudited(
                        new EnsureTopic(
                                name, partitions, session.policy().defaults().unlessKafkas()),
                        "CreateTopics " + name + " partitions=" + partitions + " (automatic)");
    }

    /** Raises a topic's number of partitions to a total. */
    public CompletableFuture<Topic> grow(String name, int partitions, boolean isDryRun) {
        requireRight("CreatePartitions", name);
        GrowTopic grow = new GrowTopic(name, partitions, isDryRun);
        return isDryRun
                ? session.submit(grow)
                : submitAudited(grow, "CreatePartitions " + name + " partitions=" + partitions);
    }

    /** Deletes a topic. Unless the id is {@link Topic.Id#NONE}, a later topic of the same name is not deleted. */
    public CompletableFuture<Topic> delete(String name, Topic.Id id) {
        requireRight("DeleteTopics", name);
        return submitAudited(new DeleteTopic(new Topic.Ref(name, id)), "DeleteTopics " + name);
    }

    /** See {@link DeleteRecords}. */
    public CompletableFuture<Long> deleteRecords(String name, int partition, long offset) {
        requireRight("DeleteRecords", name);
        return submitAudited(
                new DeleteRecords(name, partition, offset),
                "DeleteRecords " + name + " partition=" + partition + " offset=" + offset);
    }

    /**
     * Changes a topic's settings atomically, and waits for the result.
     *
     * @param isIncremental whether the settings that are not named stay, or else return to their defaults
     */
    public void configure(
            String name, List<TopicConfigDefinitions.Change> changes, boolean isIncremental, boolean isDryRun) {
        requireRight("AlterConfigs", name);
        ConfigOverrides current = session.readLinearizable(new ReadSettings(ReadTopics.named(List.of(name)))).stream()
                .findFirst()
                .orElseThrow(() -> Topic.Ref.of(name).unknown())
                .settings();
        for (int attempt = 0; attempt < CONFIGURE_ATTEMPTS_MAX; attempt++) {
            ConfigOverrides next = TopicConfigDefinitions.apply(isIncremental ? current : ConfigOverrides.NONE, changes)
                    .orElse(defaultsAmong(current));
            ConfigureTopic replace = new ConfigureTopic(name, current, next, TopicConfigDefinitions.configOf(next));
            if (isDryRun) {
                return;
            }
            Optional<ConfigOverrides> conflict = submitAudited(
                            replace, "AlterConfigs " + name + describe(next), Optional::isEmpty)
                    .join();
            if (conflict.isEmpty()) {
                return;
            }
            current = conflict.get();
        }
        throw new TimeoutException("other clients keep changing the configs of topic " + name);
    }

    private ConfigOverrides defaults() {
        return ConfigOverrides.of(session.policy().defaults());
    }

    /** Only a setting that is removed returns to the operator's default, so no other change shortens a retention. */
    private ConfigOverrides defaultsAmong(ConfigOverrides settings) {
        return new ConfigOverrides(defaults().entries().stream()
                .filter(entry -> settings.has(entry.name()))
                .toList());
    }

    /** The latest settings of those of the topics that exist and that the user may describe. */
    public List<Configured> settings(ReadTopics topics) {
        return session.readLinearizable(new ReadSettings(topics)).stream()
                .filter(each -> session.rights().mayDescribe(each.topic().name()))
                .toList();
    }

    /** The same for the offsets and sizes of their partitions. */
    public List<Overview> overviews(ReadTopics topics) {
        return session.readLinearizable(new ReadOverviews(topics)).stream()
                .filter(each -> session.rights().mayDescribe(each.topic().name()))
                .toList();
    }

    private void requireRight(String action, String name) {
        if (!Topic.isValidName(name)) {
            throw Topic.invalidName();
        }
        if (!session.rights().mayAdminister(name)) {
            audit.record(eventOf(action + " " + name).ended(AuditEvent.Result.DENIED, "no right to the topic"));
            throw new TopicAuthorizationException("the user may not administer this topic");
        }
    }

    private <R> CompletableFuture<R> submitAudited(TopicOperation<R> write, String what) {
        return submitAudited(write, what, _ -> true);
    }

    private <R> CompletableFuture<R> submitAudited(TopicOperation<R> write, String what, Predicate<R> hasChanged) {
        AuditEvent begun = eventOf(what);
        return session.submit(write).whenComplete((result, failure) -> {
            if (failure != null) {
                Errors error = KafkaErrors.of(failure).error();
                boolean isUnknown = error == Errors.REQUEST_TIMED_OUT;
                audit.record(
                        begun.ended(isUnknown ? AuditEvent.Result.UNKNOWN : AuditEvent.Result.FAILED, error.name()));
            } else if (hasChanged.test(result)) {
                audit.record(begun.ended(AuditEvent.Result.DONE, ""));
            }
        });
    }

    /** The start of an action by the session's user, for the audit log. */
    public AuditEvent eventOf(String what) {
        return new AuditEvent(
                AuditEvent.Kind.COMMAND,
                session.access().user(),
                session.access().database(),
                from,
                what,
                AuditEvent.Result.BEGUN,
                "");
    }

    private static String describe(ConfigOverrides settings) {
        return settings.entries().stream()
                .map(entry -> " " + entry.name() + "=" + entry.value())
                .collect(Collectors.joining());
    }
}
