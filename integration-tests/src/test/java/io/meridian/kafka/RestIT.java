// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka;

import static io.meridian.kafka.KafkaFixture.NODE;
import static io.meridian.kafka.KafkaFixture.unique;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.LocalCluster;
import io.meridian.cluster.ManagementClient;
import io.meridian.cluster.Tenants.Tenant;
import io.meridian.control.common.GroupCalls;
import io.meridian.engine.Reply;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.topic.EnsureTopic;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.kafka.KafkaRest.Answer;
import io.meridian.server.node.Serving;
import io.meridian.testkit.Program;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Upstash's Kafka REST API, with its SDK and with raw HTTP. */
class RestIT {
    private static final String TOKEN = LocalCluster.token(KafkaFixture.REGION);

    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private final String topic = unique("rest");

    private KafkaRest rest() {
        return KafkaRest.of(kafka.cluster(), NODE);
    }

    private KafkaRest withoutLogin() {
        return new KafkaRest(kafka.cluster().restUrl(NODE), Map.of());
    }

    private Answer fetch(KafkaRest client, long offset) {
        return client.post("/fetch", "{'topic':'%s','partition':0,'offset':%d,'timeout':0}".formatted(topic, offset));
    }

    @Test
    void theSdkWorksUnchanged() {
        Tenant tenant = kafka.newTenant();
        Serving node = kafka.cluster().node(NODE);
        assertThat(new GroupCalls(node.router())
                        .write(
                                KafkaFixture.REGION + "/0",
                                tenant.id(),
                                TopicCommands.lineOf(new EnsureTopic("orders", 3), TopicLimits.DEFAULT))
                        .reply())
                .isInstanceOf(Reply.Bulk.class);

        Program.requireNode()
                .runChecks(
                        "js/upstash-kafka.mjs",
                        7,
                        Map.of("REST_URL", kafka.cluster().restUrl(NODE), "REST_PASSWORD", tenant.token()));
    }

    @Test
    void onlyALoginOnItsOwnPathsSelectsTheApi() {
        KafkaRest bearer = withoutLogin().with("Authorization", "Bearer " + TOKEN);
        assertThat(bearer.get("/topics").text()).contains("Command is not available", "needs HTTP Basic");
        assertThat(bearer.get("/produce/t/a").text()).contains("needs HTTP Basic");
        assertThat(bearer.get("/nonsense").text()).doesNotContain("Kafka");
        assertThat(rest().get("/topics?_token=" + TOKEN).text()).contains("Command is not available");
        assertThat(rest().get("/ping").text()).contains("invalid or missing auth token");
        assertThat(withoutLogin().get("/topics").text()).contains("invalid or missing auth token");

        rest().as("default", "wrong").get("/topics").assertError(401, "user name or password");
        withoutLogin().with("Authorization", "Basic !").get("/topics").assertError(401, "user name or password");
        rest().get("/topics/more").assertError(404, "not found");
        rest().send("PUT", "/produce", "").assertError(405, "use GET, POST");

        Answer preflight = withoutLogin()
                .with("Origin", "https://app.example")
                .with("Access-Control-Request-Method", "POST")
                .send("OPTIONS", "/consume/g/i", "");
        assertThat(preflight.headers().firstValue("access-control-allow-origin"))
                .hasValue("https://app.example");
        assertThat(preflight
                        .headers()
                        .firstValue("access-control-allow-headers")
                        .orElseThrow())
                .contains("kafka-auto-offset-reset");
    }

    @Test
    void aBadRequestAppendsNothing() {
        KafkaRest rest = rest();
        assertThat(rest.post("/produce/" + topic, "[{'value':'a'},]").each("offset"))
                .containsExactly("0");
        Function<String, Answer> afterGoodRecord = bad -> rest.post("/produce/" + topic, "[{'value':'b'}," + bad + "]");

        afterGoodRecord.apply("{").assertError(400, "not valid JSON");
        afterGoodRecord.apply("7").assertError(400, "JSON object");
        afterGoodRecord.apply("{'key':'k'}").assertError(400, "needs a 'value'");
        afterGoodRecord.apply("{'value':{}}").assertError(400, "'value' must be a string");
        afterGoodRecord.apply("{'value':'c','partition':-1}").assertError(400, "'partition' must be");
        afterGoodRecord.apply("{'value':'c','topic':'other'}").assertError(400, "another topic");
        afterGoodRecord.apply("{'value':'c','partition':1}").assertError(404, "has no partition 1");
        afterGoodRecord
                .apply("{'value':'c','timestamp':" + Long.MAX_VALUE + "}")
                .assertError(400, "timestamp");
        afterGoodRecord.apply("{'value':'" + "c".repeat(2 << 20) + "'}").assertError(413, "max.message.bytes");
        afterGoodRecord.apply("{},".repeat(10_000)).assertError(413, "10000 elements");
        afterGoodRecord.apply("[".repeat(100)).assertError(413, "nested too deeply");
        rest.post("/produce", "{'topic':'a b','value':'c'}").assertError(400, "invalid topic name");
        rest.post("/produce", "{'value':'c'}").assertError(400, "'topic' is required");
        afterGoodRecord.apply("{'value':'c','headers':{'a':'b'}}").assertError(400, "array of {key, value}");
        rest.post("/consume/group", "").assertError(404, "/consume/GROUP/INSTANCE");
        rest.post("/produce", "").assertError(400, "expected a record");

        assertThat(fetch(rest, 0).each("value")).containsExactly("a");
    }

    @Test
    void badReadsAndCommitsAreRefused() {
        KafkaRest rest = rest();
        fetch(rest, 0).assertError(404, "topic " + topic + " does not exist");
        rest.get("/consume/g/i/" + topic).assertError(404, topic);
        rest.produce(topic, 0, "a");

        fetch(rest, 2).assertError(400, "from 0 to 1");
        rest.post("/fetch", "{}").assertError(400, "topicPartitionOffsets");
        rest.post("/offsets/soon", "[]").assertError(400, "earliest, latest or a timestamp");
        rest.post("/fetch", "{'topic':'" + topic + "','partition':5,'offset':0}")
                .assertError(404, "topic " + topic + " has no partition 5");
        rest.with("Kafka-Session-Timeout-Ms", "1")
                .get("/consume/g/i/" + topic)
                .assertError(400, "from 6000 to 1800000");
        rest.post("/offsets/latest", "{'topic':'%s','partition':1}".formatted(topic))
                .assertError(404, "no partition 1");
        rest.post("/consume/g/i", "{}").assertError(400, "'topics'");
        rest.get("/consume/g/" + "i".repeat(256) + "/" + topic).assertError(400, "1 to 255");
        rest.with("Kafka-Auto-Offset-Reset", "oldest")
                .get("/consume/g/i/" + topic)
                .assertError(400, "earliest, latest or none");
        rest.post("/commit/" + topic + "/unknown", "").assertError(404, "does not exist");
        rest.send("DELETE", "/delete-consumer/" + topic + "/unknown", "").assertError(404, "does not exist");
    }

    @Test
    void rightsApplyByTopicAndGroup() {
        rest().produce(topic, 0, "a");
        String user = unique("rest-user");
        try (Client redis = kafka.cluster().client(NODE)) {
            assertThat(redis.run("ACL SETUSER %s on >secret +@all %%W~topic:%s".formatted(user, topic)))
                    .isEqualTo("OK");
        }
        KafkaRest writer = rest().as("default/" + user, "secret");
        KafkaRest reader = rest().as("reader", TOKEN + "-reader");
        String offset = "{'topic':'%s','partition':0,'offset':1}".formatted(topic);

        assertThat(writer.get("/topics").text()).isEqualTo("{\"" + topic + "\":1}");
        writer.post("/produce", "[{'topic':'%s','value':'b'},{'topic':'other','value':'c'}]".formatted(topic))
                .assertError(403, "topic other");
        fetch(writer, 0).assertError(403, topic);
        for (String path : List.of("/commit/", "/committed/", "/delete-consumer/")) {
            writer.post(path + topic + "/i", offset).assertError(403, "group");
        }
        writer.get("/consume/" + topic + "/i/" + topic).assertError(403, "group");
        reader.get("/produce/" + topic + "/d").assertError(403, topic);

        assertThat(reader.fromEarliest().consumeAtLeast(1, topic + "/i", topic)).containsExactly("a");
        assertThat(writer.get("/consumers").text()).isEqualTo("[]");
        var _ = reader.post("/delete-consumer/" + topic + "/i", "").ok();
    }

    @Test
    @Tag("long")
    void aKafkaCredentialOfTheManagementApiWorks() {
        ManagementClient management = ManagementClient.of(kafka.cluster(), NODE, "root");
        JsonNode credential = management
                .post(
                        "/v2/kafka/credential",
                        "{'credential_name':'edge','cluster_id':'%s','topic':'%s','permissions':'ALL'}"
                                .formatted(kafka.newTenant().uuid(), topic))
                .ok();
        KafkaRest edge = rest().as(
                        credential.get("username").asText(),
                        credential.get("password").asText());

        edge.produce(topic, 0, "a");
        edge.get("/produce/other/a").assertError(403, "topic other");
        assertThat(edge.fromEarliest().consumeAtLeast(1, "g/i", topic)).containsExactly("a");
        var _ = edge.post("/delete-consumer/g/i", "").ok();
    }

    @Test
    void aWebhookStoresItsBodyAndHeadersButNoCredential() {
        String path = "/webhook?topic=" + topic + "&user=default&pass=";
        KafkaRest sender = withoutLogin()
                .with("Authorization", "Bearer of-the-sender")
                .with("X-Event", "push")
                .with("X-Original-Uri", path + TOKEN);

        assertThat(sender.send("POST", path + TOKEN, "not JSON")
                        .ok()
                        .get("offset")
                        .asLong())
                .isZero();
        assertThat(rest().send("POST", "/webhook?topic=" + topic, "")
                        .ok()
                        .get("offset")
                        .asLong())
                .isOne();
        sender.send("POST", path + "wrong", "x").assertError(401, "user name or password");

        assertThat(fetch(rest(), 0).each("value")).containsExactly("not JSON", "");
        assertThat(fetch(rest(), 0).ok().findValues("headers").toString())
                .isEqualTo("[[{\"key\":\"X-Event\",\"value\":\"push\"}], []]");
    }

    @Test
    void base64CarriesBytesThatAreNotText() {
        KafkaRest binary = rest().with("Upstash-Encoding", "base64");
        var _ = binary.post("/produce/" + topic, "{'key':'/w==','value':'AP8=','headers':[{'key':'h','value':'/g=='}]}")
                .ok();
        var _ = rest().get("/produce/" + topic + "/a/b%20c+?key=k").ok();
        binary.post("/produce/" + topic, "{'value':'?'}").assertError(400, "base64");

        assertThat(fetch(binary, 0).each("key")).containsExactly("/w==", "aw==");
        assertThat(fetch(binary, 0).text())
                .contains("\"value\":\"AP8=\",\"headers\":[{\"key\":\"h\",\"value\":\"/g==\"}]");
        assertThat(fetch(rest(), 0).each("value")).containsExactly("\0\uFFFD", "a/b c+");
    }
}
