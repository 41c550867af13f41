// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.rest;

import io.meridian.http.Response;
import io.meridian.kafka.instance.InstanceService;
import io.meridian.kafka.produce.RecordProducer;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * One route of the REST API for topics.
 *
 * @param description Markdown for docs/reference/kafka.md
 */
public record RestEndpoint(
        Set<HttpMethod> methods, String pattern, String description, Function<RestCall, Response> handler) {
    private static final Set<HttpMethod> GET = Set.of(HttpMethod.GET);
    private static final Set<HttpMethod> GET_OR_POST = Set.of(HttpMethod.GET, HttpMethod.POST);

    public static List<RestEndpoint> all(RecordProducer producer, InstanceService instances) {
        ProduceEndpoints produce = new ProduceEndpoints(producer);
        ConsumerEndpoints consumers = new ConsumerEndpoints(instances);
        return List.of(
                new RestEndpoint(
                        GET_OR_POST,
                        "/produce",
                        "Appends a record `{topic, value, key?, partition?, timestamp?, headers?: [{key, "
                                + "value}]}`, or an array of them. Returns an array of `{topic, partition, offset, "
                                + "timestamp}`.",
                        produce::produce),
                new RestEndpoint(
                        GET_OR_POST,
                        "/produce/{topic}",
                        "The same, for records without `topic`.",
                        produce::produceToTopic),
                new RestEndpoint(
                        GET,
                        "/produce/{topic}/{value...}",
                        "Appends one record, with the key in `?key=`.",
                        produce::produceFromPath),
                new RestEndpoint(
                        GET_OR_POST,
                        RestLogin.WEBHOOK,
                        "Appends the body, which may be any bytes, to `?topic=`. `&user=&pass=` may replace HTTP "
                                + "Basic. Headers other than those of HTTP and proxies are stored, unless they contain the "
                                + "password.",
                        produce::webhook),
                new RestEndpoint(
                        GET_OR_POST,
                        "/fetch",
                        "Returns the records from `{topic, partition, offset}`, or from each of "
                                + "`topicPartitionOffsets`, waiting up to `timeout` milliseconds. With a `leaderEpoch`, it "
                                + "gets 409 after a truncation, and 503 while the database has not reached that epoch.",
                        TopicEndpoints::fetch),
                new RestEndpoint(
                        GET_OR_POST,
                        "/offsets/{when}",
                        "Returns the offsets of `{topic, partition}`, or of an array of them, at a timestamp, "
                                + "`earliest` or `latest`; -1 for none.",
                        TopicEndpoints::offsets),
                new RestEndpoint(
                        GET, "/topics", "Returns the number of partitions of each topic.", TopicEndpoints::topics),
                new RestEndpoint(
                        GET_OR_POST,
                        "/consume/{group}/{instance}",
                        "Returns the instance's next records of `topic` or `topics`, waiting up to `timeout` "
                                + "milliseconds. An instance uses KIP-848, so a classic group is converted while it is a "
                                + "member.",
                        consumers::consume),
                new RestEndpoint(
                        GET,
                        "/consume/{group}/{instance}/{topic}",
                        "The same, for the topic in the path.",
                        consumers::consumeFromPath),
                new RestEndpoint(
                        GET_OR_POST,
                        "/commit/{group}/{instance}",
                        "Commits `{topic, partition, offset}`, or an array of them, with the offsets of the next "
                                + "records to read. An empty body commits all records returned so far. A commit beyond a "
                                + "response that is known to be lost gets 409.",
                        consumers::commit),
                new RestEndpoint(
                        GET_OR_POST,
                        "/committed/{group}/{instance}",
                        "Returns the group's committed offsets of `{topic, partition}`, or of an array of them; "
                                + "-1 for none.",
                        ConsumerEndpoints::committed),
                new RestEndpoint(
                        Set.of(HttpMethod.POST, HttpMethod.DELETE),
                        "/delete-consumer/{group}/{instance}",
                        "Deletes an instance.",
                        consumers::delete),
                new RestEndpoint(
                        GET, "/consumers", "Lists the groups with their instances and partitions.", consumers::list));
    }
}
