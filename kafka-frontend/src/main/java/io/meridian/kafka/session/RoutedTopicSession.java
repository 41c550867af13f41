// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.session;

import io.meridian.engine.Reply;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.notify.Effects;
import io.meridian.engine.segment.SegmentReader;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.api.TopicPolicy;
import io.meridian.kafka.api.TopicRights;
import io.meridian.kafka.api.TopicSession;
import io.meridian.metadata.Consistency;
import io.meridian.router.common.Access;
import io.meridian.router.route.GroupRoute;
import io.meridian.router.route.Layouts;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A {@link TopicSession} whose operations are internal commands of a router session. */
public final class RoutedTopicSession implements TopicSession {
    private final KafkaNode node;
    private final CommandChannel channel;
    private final Set<TopicWatch> watches = ConcurrentHashMap.newKeySet();
    private volatile boolean hasEndedWaits;

    public RoutedTopicSession(KafkaNode node, CommandChannel channel) {
        this.node = node;
        this.channel = channel;
    }

    @Override
    public Access access() {
        return channel.access();
    }

    @Override
    public TopicRights rights() {
        Access now = access();
        return now.definition()
                .kafkaCredential(now.user())
                .<TopicRights>map(CredentialRights::new)
                .orElseGet(() -> new KeyRights(now.permissions(), node.router().commands()));
    }

    @Override
    public TopicPolicy policy() {
        return node.policies().of(access().definition());
    }

    @Override
    public String group() {
        return mainRoute().name();
    }

    private GroupRoute mainRoute() {
        Layouts layouts = node.router().layouts();
        return layouts.find(access().databaseId())
                .orElseGet(() -> layouts.activate(access().definition()).now())
                .main();
    }

    @Override
    public <R> CompletableFuture<R> submit(TopicOperation<R> write) {
        return execute(write, Consistency.SESSION).thenApply(reply -> TopicCommands.resultOf(write, reply));
    }

    @Override
    public <R> R write(TopicOperation<R> write) {
        return run(write, Consistency.SESSION);
    }

    @Override
    public <R> R read(TopicOperation.Read<R> query) {
        return run(query, Consistency.SESSION);
    }

    @Override
    public <R> R readLatest(TopicOperation.Read<R> query) {
        return run(query, Consistency.LINEARIZABLE);
    }

    /** Decodes the result on the caller's thread, so that a large one does not delay the event loop. */
    private <R> R run(TopicOperation<R> operation, Consistency level) {
        return TopicCommands.resultOf(operation, execute(operation, level).join());
    }

    private CompletableFuture<Reply> execute(TopicOperation<?> operation, Consistency level) {
        CompletableFuture<Reply> answered = new CompletableFuture<>();
        channel.execute(TopicCommands.lineOf(operation, policy().limits()), level, answered::complete);
        return answered;
    }

    @Override
    public SegmentReader segments() {
        return node.segments();
    }

    @Override
    public Watch watch(List<Long> topics) {
        int database = access().databaseId();
        TopicWatch watch = new TopicWatch(
                this::mainRoute,
                topics.stream()
                        .distinct()
                        .map(topic -> Effects.nameOfTopic(database, topic))
                        .toList(),
                watches::remove);
        watches.add(watch);
        if (hasEndedWaits) {
            watch.end();
        }
        return watch;
    }

    /** Ends the current and all later waits, because the client is gone or the node is stopping. For any thread. */
    public void endWaits() {
        hasEndedWaits = true;
        watches.forEach(TopicWatch::end);
    }
}
