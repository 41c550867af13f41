// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.kafka;

import static io.meridian.management.kafka.TopicAccess.BASE;
import static io.meridian.management.kafka.TopicAccess.named;

import io.meridian.engine.topic.group.ReadGroups;
import io.meridian.engine.topic.group.ReadOffsets;
import io.meridian.kafka.manage.ManagedGroups;
import io.meridian.kafka.manage.ManagedGroups.Target;
import io.meridian.management.api.ApiCall;
import io.meridian.management.api.ApiErrors;
import io.meridian.management.api.Endpoint;
import io.meridian.management.audit.AuditAction;
import io.meridian.management.json.Doc;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Shows, resets and deletes consumer groups. A group's name may be any text, so it is never part of a path. A change
 * gets 409 while the group has members.
 */
public record GroupEndpoints(TopicAccess access) {
    private static final String NAME = "The group's name. It is required.";
    static final String LAG = "The offsets after the committed ones, in the partitions that have a commit.";

    record KafkaGroupPage(
            List<KafkaGroupSummary> groups,

            @Doc("The 'from' of the next page; absent on the last one.") @Nullable
            String next) {}

    record KafkaGroupSummary(
            String name,
            @Doc("As of the last completed rebalance.") int members,
            @Doc("Those in which it has offsets.") List<String> topics,
            @Doc(LAG) long lag) {}

    record KafkaGroup(
            String name,

            @Doc("'classic' or 'consumer', as in a client's group.protocol.")
            String protocol,

            @Doc("As in Kafka, such as 'Stable' or 'Empty'.")
            String state,

            List<KafkaGroupMember> members,
            List<KafkaGroupOffset> offsets,
            @Doc(LAG) long lag) {}

    record KafkaGroupMember(
            String memberId,

            @Doc("Of a static member, or of an instance of the REST API.") @Nullable
            String instanceId,

            String clientId,
            String host,
            @Doc("Its partitions, by topic.") Map<String, List<Integer>> assignment) {}

    record KafkaGroupOffset(
            String topic,
            int partition,
            @Doc("That of the next record to read.") String offset,
            String endOffset,
            long lag) {}

    record ResetKafkaOffsets(
            String group,
            String topic,
            @Doc("By default all.") @Nullable Integer partition,

            @Doc("'earliest', 'latest' or an offset. Required, unless 'timestamp' is given.") @Nullable
            String offset,

            @Doc("Unix time in milliseconds.") @Nullable Long timestamp) {}

    public List<Endpoint> all() {
        return List.of(
                named("listKafkaGroups", "Lists a page of a database's consumer groups, by name.")
                        .at(HttpMethod.GET, BASE + "groups/{id}")
                        .query("from", "The name with which the page starts.")
                        .returns(KafkaGroupPage.class, this::list),
                named("getKafkaGroup", "Shows a consumer group's members, offsets and lag.")
                        .at(HttpMethod.GET, BASE + "group/{id}")
                        .query("name", NAME)
                        .returns(KafkaGroup.class, this::show),
                named("resetKafkaOffsets", "Sets the offsets in one topic of a consumer group without members.")
                        .at(HttpMethod.POST, BASE + "reset-offsets/{id}")
                        .returnsOk(ResetKafkaOffsets.class, this::reset),
                named("deleteKafkaGroup", "Deletes a consumer group without members, and its offsets.")
                        .at(HttpMethod.DELETE, BASE + "group/{id}")
                        .query("name", NAME)
                        .returnsOk(this::delete));
    }

    private KafkaGroupPage list(ApiCall call) {
        String from = call.query("from").orElse("");
        ReadGroups.Page page =
                access.read(call, call.path("id"), request -> request.groups().list(from));
        return new KafkaGroupPage(
                page.groups().stream().map(GroupEndpoints::viewOf).toList(),
                page.next().orElse(null));
    }

    private KafkaGroup show(ApiCall call) {
        String name = nameIn(call);
        return access.read(call, call.path("id"), request -> {
            ReadGroups.Summary summary = request.groups().summary(name);
            ManagedGroups.Membership membership = request.groups().membership(name);
            return new KafkaGroup(
                    name,
                    membership.protocol(),
                    membership.state(),
                    membership.members().stream().map(GroupEndpoints::viewOf).toList(),
                    summary.positions().stream().map(GroupEndpoints::viewOf).toList(),
                    summary.lag());
        });
    }

    private void reset(ApiCall call, ResetKafkaOffsets body) {
        Target target = targetOf(body);
        access.apply(
                call,
                call.path("id"),
                AuditAction.RESET_OFFSETS,
                body.group() + " in " + body.topic(),
                request ->
                        request.groups().reset(body.group(), body.topic(), Offsets.optional(body.partition()), target));
    }

    private static Target targetOf(ResetKafkaOffsets body) {
        if (body.timestamp() != null && body.offset() == null) {
            return new Target.Time(Offsets.parse("timestamp", body.timestamp().toString()));
        }
        if (body.offset() == null || body.timestamp() != null) {
            throw ApiErrors.invalid("give either 'offset' or 'timestamp'");
        }
        return new Target.Offset(
                switch (body.offset()) {
                    case "earliest" -> 0;
                    case "latest" -> Long.MAX_VALUE;
                    default -> Offsets.parse("offset", body.offset());
                });
    }

    private void delete(ApiCall call) {
        String name = nameIn(call);
        access.apply(
                call,
                call.path("id"),
                AuditAction.DELETE_CONSUMER_GROUP,
                name,
                request -> request.groups().delete(name));
    }

    private static String nameIn(ApiCall call) {
        return call.query("name").orElseThrow(() -> ApiErrors.invalid("the parameter 'name' is missing"));
    }

    private static KafkaGroupSummary viewOf(ReadGroups.Summary group) {
        List<String> topics = group.positions().stream()
                .map(ReadOffsets.Position::topic)
                .distinct()
                .toList();
        return new KafkaGroupSummary(group.name(), group.members(), topics, group.lag());
    }

    private static KafkaGroupMember viewOf(ManagedGroups.Member member) {
        return new KafkaGroupMember(
                member.id(), member.instanceId().orElse(null), member.clientId(), member.host(), member.assignment());
    }

    private static KafkaGroupOffset viewOf(ReadOffsets.Position position) {
        return new KafkaGroupOffset(
                position.topic(),
                position.partition(),
                Long.toString(position.committed().orElseThrow().offset()),
                Long.toString(position.endOffset()),
                position.lag());
    }
}
