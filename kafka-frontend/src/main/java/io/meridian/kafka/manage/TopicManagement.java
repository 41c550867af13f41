// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.manage;

import io.meridian.http.HttpException;
import io.meridian.kafka.admin.TopicAdmin;
import io.meridian.kafka.api.KafkaErrors;
import io.meridian.kafka.api.KafkaNode;
import io.meridian.kafka.api.TopicSession;
import io.meridian.kafka.group.GroupCaller;
import io.meridian.kafka.group.GroupRequests;
import io.meridian.kafka.produce.RecordProducer;
import io.meridian.kafka.session.RoutedTopicSession;
import io.meridian.kafka.wire.RequestChannel;
import io.meridian.router.audit.Audit;
import io.meridian.router.audit.AuditEvent;
import io.meridian.router.budget.SharedBudget;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.requests.ApiError;

/**
 * Runs each request of the management API in a router session of its own, so that the user's rights and the database's
 * quotas apply as for a Kafka client. Thread-safe; it blocks.
 *
 * @param loops chooses the event loop of a session
 * @param memory for the records that are being read
 */
public record TopicManagement(
        KafkaNode node,
        GroupRequests groups,
        RecordProducer producer,
        Supplier<ScheduledExecutorService> loops,
        SharedBudget memory,
        int commandBytesMax) {
    private static final String CLIENT_ID = "management-api";

    /**
     * The caller of a request.
     *
     * @param actor the account or operator that acts as the user; empty for the user's own token
     */
    public record Caller(Access access, ClientOrigin origin, InetAddress address, String actor) {}

    /** What one request can work with. Confined to its thread. */
    public record Request(ManagedTopics topics, ManagedRecords records, ManagedGroups groups) {}

    /** Runs a request. It fails with an {@link HttpException} whose status has the management API's meaning. */
    public <R> R run(Caller caller, Function<Request, R> work) {
        if (caller.access.isProvisional()) {
            throw unavailable("this node has not loaded the database's users yet");
        }
        try (RequestChannel channel = RequestChannel.open(
                node.router(), loops.get(), caller.access, caller.origin, caller.actor, commandBytesMax)) {
            TopicSession session = new RoutedTopicSession(node, channel.commands());
            TopicAdmin admin = new TopicAdmin(session, auditOf(caller), caller.origin.addressText());
            ManagedTopics topics = new ManagedTopics(admin);
            GroupCaller member = new GroupCaller(session, CLIENT_ID, caller.address, GroupCaller.NEWEST_VERSION);
            return work.apply(new Request(
                    topics,
                    new ManagedRecords(admin, topics, producer, memory),
                    new ManagedGroups(groups, member, admin, topics)));
        } catch (RuntimeException failed) {
            throw KafkaErrors.isExpected(failed) ? refusalOf(KafkaErrors.of(failed)) : failed;
        }
    }

    /** The node's audit log, in which an account or operator appears under its own name. */
    private Audit auditOf(Caller caller) {
        Audit audit = node.router().counters().audit();
        return caller.actor.isEmpty()
                ? audit
                : event -> audit.record(new AuditEvent(
                        event.kind(),
                        caller.actor,
                        event.database(),
                        event.from(),
                        event.what(),
                        event.result(),
                        event.reason()));
    }

    private static HttpException refusalOf(ApiError error) {
        String message = error.messageWithFallback();
        return switch (error.error()) {
            case TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED ->
                new HttpException(HttpResponseStatus.FORBIDDEN, message);
            case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, GROUP_ID_NOT_FOUND ->
                new HttpException(HttpResponseStatus.NOT_FOUND, message);
            case TOPIC_ALREADY_EXISTS, NON_EMPTY_GROUP, POLICY_VIOLATION ->
                new HttpException(HttpResponseStatus.CONFLICT, message);
            case MESSAGE_TOO_LARGE -> new HttpException(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, message);
            // This is what KafkaErrors makes of a rate limit.
            case NOT_ENOUGH_REPLICAS -> tooManyRequests(message);
            // A coordinator may fail after it has made a change.
            case REQUEST_TIMED_OUT, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR ->
                new HttpException(HttpResponseStatus.GATEWAY_TIMEOUT, "unknown outcome: " + message);
            default ->
                error.exception() instanceof RetriableException
                        ? unavailable(message)
                        : HttpException.badRequest(message);
        };
    }

    static HttpException tooManyRequests(String message) {
        return new HttpException(HttpResponseStatus.TOO_MANY_REQUESTS, message, Map.of("Retry-After", "1"));
    }

    private static HttpException unavailable(String message) {
        return new HttpException(
                HttpResponseStatus.SERVICE_UNAVAILABLE, "not applied: " + message, Map.of("Retry-After", "1"));
    }
}
