// SPDX-License-Identifier: Apache-2.0
package io.meridian.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.Client;
import io.meridian.cluster.ManagementClient;
import io.meridian.kafka.KafkaClients;
import io.meridian.kafka.KafkaFixture;
import io.meridian.kafka.SaslUser;
import io.meridian.server.CommandLines;
import io.meridian.testkit.Await;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The management API's routes for Kafka clusters, topics, records and consumer groups. */
class TopicApiIT {
    private static final String BASE = "/v2/kafka/";

    @RegisterExtension
    final KafkaFixture kafka = new KafkaFixture();

    private ManagementClient alice = new ManagementClient("", Map.of());
    private String id = "";
    private String topic = "";
    private SaslUser user = new SaslUser("", "");

    @BeforeEach
    void createTopic() {
        alice = caller("alice");
        String name = KafkaFixture.unique("api");
        String body = "{'name':'%s','region':'%s'}".formatted(name, KafkaFixture.REGION);
        JsonNode cluster =
                onceAvailable(() -> alice.with("Idempotency-Key", name).post(BASE + "cluster", body));
        id = cluster.get("cluster_id").asText();
        user = new SaslUser(
                cluster.get("username").asText(), cluster.get("password").asText());
        topic = BASE + "topic/" + id + ".clicks";
        onceAvailable(() -> create(alice, "'name':'clicks','partitions':2,'retention_time':60000000"));
    }

    /** A node that has just started may still be electing leaders. */
    private static JsonNode onceAvailable(Supplier<ManagementClient.Answer> request) {
        List<ManagementClient.Answer> answers = new ArrayList<>();
        Await.until("an answer other than 503", () -> {
            answers.add(request.get());
            return answers.getLast().status() != 503;
        });
        return answers.getLast().ok();
    }

    private ManagementClient caller(String name) {
        return ManagementClient.of(kafka.cluster(), KafkaFixture.NODE, name);
    }

    private KafkaClients clients() {
        return user.on(kafka.clients(), SaslUser.PLAIN);
    }

    private ManagementClient.Answer create(ManagementClient caller, String fields) {
        return caller.post(BASE + "topic", "{'cluster_id':'" + id + "'," + fields + "}");
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private JsonNode page(String query) {
        return alice.get(topic + "/records?" + query).ok();
    }

    private static List<String> offsetsOf(JsonNode page) {
        return page.findValuesAsText("offset");
    }

    private void produce(int count, String value) {
        try (KafkaProducer<String, String> producer = clients().producer()) {
            IntStream.range(0, count).forEach(i -> {
                var _ = producer.send(new ProducerRecord<>("clicks", 0, "k", value));
            });
        }
    }

    @Test
    void aTopicIsCreatedConfiguredWrittenReadAndDeleted() {
        create(alice, "'name':'clicks'").fails(409, "exists");
        create(alice, "'name':'a b'").fails(400, "letters");
        String update = BASE + "update-topic/" + id + ".clicks";
        alice.post(update, "{'partitions':1,'retention_size':5}").fails(400, "partitions");
        alice.post(update, "{'partitions':3,'configs':{'retention.ms':'soon'}}").fails(400, "retention.ms");
        JsonNode unchanged = alice.get(topic).ok();
        assertThat(unchanged.get("configs").toString()).isEqualTo("{\"retention.ms\":\"60000000\"}");
        assertThat(unchanged.get("partitions").asInt()).isEqualTo(2);
        JsonNode updated = alice.post(
                        update, "{'partitions':3,'max_message_size':9000,'reset_configs':['retention.ms']}")
                .ok();
        assertThat(updated.get("configs").toString()).isEqualTo("{\"max.message.bytes\":\"9000\"}");
        assertThat(alice.get(BASE + "topics/" + id).ok()).containsExactly(updated);

        String record = "{'value':'%s','headers':[{'key':'aA==','value':'/w=='}]}".formatted(base64("v".repeat(5000)));
        ManagementClient repeating = alice.with("Idempotency-Key", "once");
        JsonNode produced = repeating.post(topic + "/records", record).ok();
        assertThat(repeating.post(topic + "/records", record).ok()).isEqualTo(produced);
        alice.post(topic + "/records", "{'value':'%'}").fails(400, "base64");
        alice.post(topic + "/records", "{'value':'" + base64("v".repeat(9000)) + "'}")
                .fails(413, "");
        alice.post(topic + "x/records", "{}").fails(404, "does not exist");
        JsonNode read =
                page("value_from=4998&partition=" + produced.get("partition")).at("/records/0");
        assertThat(read.get("value").asText()).isEqualTo(base64("vv"));
        assertThat(read.get("value_size").asInt()).isEqualTo(5000);
        assertThat(read.at("/headers/0/value").asText()).isEqualTo("/w==");
        assertThat(read.has("key")).isFalse();
        JsonNode statistics = alice.get(BASE + "stats/topic/" + id + ".clicks").ok();
        assertThat(statistics.findValuesAsText("end_offset")).containsExactlyInAnyOrder("0", "0", "1");

        alice.delete(topic).ok();
        alice.get(topic).fails(404, "does not exist");
        Await.until(
                "the changes are in the audit log",
                () -> alice.get("/v2/auditlogs")
                        .ok()
                        .valueStream()
                        .filter(entry -> entry.get("entity").asText().equals(id))
                        .map(entry -> entry.get("action_string").asText())
                        .toList()
                        .containsAll(List.of("Create Kafka Topic", "Update Kafka Topic", "Delete Kafka Topic")));
    }

    @Test
    void readOnlyCallersChangeNothingAndOtherOwnersSeeNothing() {
        String key = alice.post("/v2/api-key", "{'name':'topics','read_only':true}")
                .ok()
                .get("api_key")
                .asText();
        JsonNode database = alice.get("/v2/redis/database/" + id).ok();
        for (String secret : List.of(key, database.get("read_only_rest_token").asText())) {
            ManagementClient reader = alice.with("Authorization", "Bearer " + secret);
            assertThat(reader.get(BASE + "topics/" + id).ok()).hasSize(1);
            reader.get(topic + "/records").ok();
            List.of(
                            create(reader, "'name':'more'"),
                            reader.post(BASE + "update-topic/" + id + ".clicks", "{'partitions':3}"),
                            reader.post(topic + "/records", "{}"),
                            reader.delete(topic),
                            reader.post(BASE + "reset-offsets/" + id, "{'group':'g','topic':'clicks','offset':'0'}"),
                            reader.delete(BASE + "group/" + id + "?name=g"))
                    .forEach(answer -> answer.fails(403, "Readonly API key"));
        }
        create(alice.with("Authorization", "Bearer " + user.password()), "'name':'more'")
                .ok();
        caller("bob").get(topic + "/records").fails(404, "no such database");
        caller("bob").delete(topic).fails(404, "no such database");
        caller("viewer").get(topic + "/records").fails(403, "admin");

        ManagementClient.rest(database, "rest_token", "['ACL','SETUSER','default_ro','resetkeys','~topic:more']")
                .ok();
        ManagementClient limited = alice.with("Authorization", "Bearer " + key);
        Await.until(
                "the rules hide a topic",
                () -> limited.get(BASE + "topics/" + id)
                        .ok()
                        .findValuesAsText("topic_name")
                        .equals(List.of("more")));
        limited.get(topic + "/records").fails(403, "may not consume");
        limited.get(BASE + "group/" + id + "?name=g").fails(403, "may not use");
    }

    @Test
    void theReadOnlyTokenReadsFeedsOnlyWhileTheOwnerGrantsIt() {
        String path = "/v2/redis/database/" + id;
        JsonNode database = alice.get(path).ok();
        assertThat(database.get("read_only_topics").asText()).isEqualTo("ordinary");
        for (String command : List.of(
                "['TOPIC.FEED','ADD','changes','session:*','WITHVALUES']",
                "['TOPIC.FEED','ADD','ended','session:*']",
                "['SET','session:unknown','private']",
                "['TOPIC.FEED','DEL','ended']")) {
            ManagementClient.rest(database, "rest_token", command).ok();
        }
        assertReadOnlyTokenReads(database, "clicks");

        alice.send("PATCH", path, "{'read_only_topics':'all'}").ok();
        assertReadOnlyTokenReads(database, "changes", "clicks", "ended");

        alice.send("PATCH", path, "{'read_only_topics':'some'}").fails(400, "none, ordinary or all");
        alice.send("PATCH", path, "{'read_only_topics':'none'}").ok();
        assertReadOnlyTokenReads(database);
    }

    @Test
    void theReadOnlyTokenListsNoChannelThatNamesAKey() {
        JsonNode database = alice.get("/v2/redis/database/" + id).ok();
        String script = "['EVAL_RO','return redis.call(ARGV[1],ARGV[2])','0','PUBSUB','CHANNELS']";
        try (Client subscriber = Client.open(
                "subscriber",
                kafka.cluster().resp(KafkaFixture.NODE),
                2,
                "default",
                database.get("rest_token").asText())) {
            subscriber.run("SUBSCRIBE __keyspace@0__:secret news");
            Await.until("the owner sees both", () -> {
                String names =
                        ManagementClient.rest(database, "rest_token", script).body();
                return names.contains("secret") && names.contains("news");
            });

            assertThat(List.of("['PUBSUB','CHANNELS']", "['PUBSUB','CHANNELS','*']", script))
                    .map(command -> ManagementClient.rest(database, "read_only_rest_token", command)
                            .body())
                    .allSatisfy(names -> assertThat(names).contains("news").doesNotContain("secret"));
        }
    }

    private void assertReadOnlyTokenReads(JsonNode database, String... topics) {
        String token = database.get("read_only_rest_token").asText();
        String name = database.get("name").asText() + "/default_ro";
        ManagementClient reader = alice.with("Authorization", "Bearer " + token);
        Await.until(
                "the token lists " + List.of(topics),
                () -> reader.get(BASE + "topics/" + id)
                        .ok()
                        .findValuesAsText("topic_name")
                        .equals(List.of(topics)));
        String basic = Base64.getEncoder().encodeToString((name + ":" + token).getBytes(StandardCharsets.UTF_8));
        ManagementClient rest = new ManagementClient(
                kafka.cluster().restUrl(KafkaFixture.NODE), Map.of("Authorization", "Basic " + basic));
        assertThat(rest.get("/topics").ok().fieldNames()).toIterable().containsExactlyInAnyOrder(topics);
        for (String feed : List.of("changes", "ended")) {
            // The management API returns the key in Base64.
            String key = "'topic:" + feed + ":0'";
            assertThat(List.of(
                            reader.get(BASE + "topic/" + id + "." + feed + "/records"),
                            rest.post("/fetch", "{'topic':'%s','partition':0,'offset':0}".formatted(feed)),
                            ManagementClient.rest(database, "read_only_rest_token", "['XRANGE'," + key + ",'-','+']"),
                            ManagementClient.rest(
                                    database,
                                    "read_only_rest_token",
                                    "['XREAD','BLOCK','50','STREAMS'," + key + ",'0']")))
                    .allSatisfy(answer -> assertThat(answer.body().contains("session:unknown")
                                    || answer.body().contains("c2Vzc2lvbjp1bmtub3du"))
                            .as(answer.body())
                            .isEqualTo(List.of(topics).contains(feed)));
        }
        try (KafkaConsumer<String, String> consumer =
                new SaslUser(name, token).on(kafka.clients(), SaslUser.PLAIN).consumer()) {
            assertThat(consumer.listTopics()).containsOnlyKeys(topics);
        }
    }

    @Test
    @Tag("long")
    void pagesMeetInBothDirectionsAcrossAbortedAndLargeRecords() {
        produce(3, "small");
        try (KafkaProducer<String, String> producer =
                clients().with("transactional.id", "t").producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int i = 0; i < 999; i++) {
                var _ = producer.send(new ProducerRecord<>("clicks", 0, "k", "aborted"));
            }
            producer.flush();
            assertThat(page("").get("end_offset").asText()).isEqualTo("3");
            producer.abortTransaction();
        }
        produce(9, "x".repeat(1_000_000));
        List<String> all = IntStream.concat(IntStream.range(0, 3), IntStream.range(1003, 1012))
                .mapToObj(Integer::toString)
                .toList();

        List<String> backward = new ArrayList<>();
        for (String before = "9223372036854775807"; !before.equals("0"); ) {
            JsonNode page = page("limit=10&before=" + before);
            assertThat(offsetsOf(page)).isNotEmpty();
            backward.addAll(0, offsetsOf(page));
            before = page.get("from_offset").asText();
        }
        assertThat(backward).isEqualTo(all);
        List<String> forward = new ArrayList<>();
        for (String offset = "0"; !offset.equals("1012"); ) {
            JsonNode page = page("limit=2&value_bytes=200000&offset=" + offset);
            assertThat(page.toString().length()).isLessThan(300_000);
            forward.addAll(offsetsOf(page));
            offset = page.get("next_offset").asText();
        }
        assertThat(forward).isEqualTo(all);

        long late = page("limit=1&offset=1003").at("/records/0/timestamp").asLong();
        assertThat(offsetsOf(page("limit=1&timestamp=" + late))).containsExactly("1003");
        assertThat(offsetsOf(page("timestamp=" + Long.MAX_VALUE))).isEmpty();
        alice.get(topic + "/records?offset=9223372036854775808").fails(400, "whole number");
        alice.get(topic + "/records?offset=1&before=2").fails(400, "only one");
        alice.get(topic + "/records?partition=2").fails(404, "no partition 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    @Tag("long")
    void aGroupShowsItsMembersAndIsResetAndDeletedOnceEmpty(String protocol) {
        produce(5, "v");
        String name = "../ü &";
        String group = BASE + "group/" + id + "?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8);
        String reset = "{'group':'" + name + "','topic':'clicks',%s}";
        try (KafkaConsumer<String, String> consumer = clients()
                .with("group.id", name)
                .with("group.protocol", protocol)
                .with("enable.auto.commit", false)
                .consumer()) {
            consumer.subscribe(List.of("clicks"));
            Await.until(
                    "the first records",
                    () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.commitSync(Map.of(new TopicPartition("clicks", 0), new OffsetAndMetadata(2)));
            JsonNode shown = alice.get(group).ok();
            assertThat(shown.get("protocol").asText()).isEqualTo(protocol);
            assertThat(shown.at("/members/0/assignment/clicks")).hasSize(2);
            assertThat(alice.get(BASE + "groups/" + id).ok().at("/groups/0/lag").asInt())
                    .isEqualTo(3);
            alice.post(BASE + "reset-offsets/" + id, reset.formatted("'offset':'0'"))
                    .fails(409, "has members");
            alice.delete(group).fails(409, "has members");
        }
        Map.of("'offset':'earliest'", "0", "'offset':'latest'", "5", "'offset':'4'", "4", "'timestamp':1", "0")
                .forEach((target, expected) -> {
                    alice.post(BASE + "reset-offsets/" + id, reset.formatted(target))
                            .ok();
                    assertThat(offsetsOf(alice.get(group).ok())).containsExactly(expected, "0");
                });
        alice.delete(group).ok();
        alice.get(group).fails(404, "no such consumer group");
        alice.delete(group).fails(404, "no such consumer group");
    }

    @Test
    @Tag("long")
    void aGroupWithOnlyOffsetsKeepsThemExact() throws Exception {
        try (Admin admin = clients().admin()) {
            admin.alterConsumerGroupOffsets(
                            "g", Map.of(new TopicPartition("clicks", 1), new OffsetAndMetadata(Long.MAX_VALUE)))
                    .all()
                    .get();
        }
        JsonNode group = alice.get(BASE + "group/" + id + "?name=g").ok();
        assertThat(group.get("state").asText()).isEqualTo("Empty");
        assertThat(group.at("/offsets/0/offset").textValue()).isEqualTo("9223372036854775807");
        alice.delete(BASE + "group/" + id + "?name=g").ok();
    }

    @Test
    @Tag("long")
    void theCommandLinePrintsSettingsThatLogInAfterARotation() throws Exception {
        String cluster = BASE + "cluster/" + id;
        assertThat(alice.post(BASE + "rename-cluster/" + id, "{'name':'renamed'}")
                        .ok()
                        .get("name")
                        .asText())
                .isEqualTo("renamed");
        String password = alice.post(BASE + "reset-password/" + id, "")
                .ok()
                .get("password")
                .asText();
        assertThat(password).isNotEqualTo(user.password());
        assertThat(alice.get(BASE + "clusters").ok().findValues("password")).isEmpty();

        Map<String, String> env = CommandLines.run(
                        List.of("database", "show", id, "--api-key=alice-key", "--url", alice.url()))
                .output()
                .lines()
                .filter(line -> line.contains("KAFKA_"))
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        String bootstrap = alice.get(cluster).ok().get("tcp_endpoint").asText();
        assertThat(env)
                .containsEntry("KAFKA_BOOTSTRAP_SERVERS", bootstrap)
                .containsEntry("UPSTASH_KAFKA_REST_USERNAME", user.name())
                .containsEntry("UPSTASH_KAFKA_REST_PASSWORD", password);
        try (Admin admin = new SaslUser(user.name(), password)
                .on(new KafkaClients(bootstrap, Map.of()), SaslUser.SHA_256)
                .admin()) {
            assertThat(admin.listTopics().names().get()).containsExactly("clicks");
        }
        ManagementClient rest = new ManagementClient(env.getOrDefault("UPSTASH_KAFKA_REST_URL", ""), Map.of());
        assertThat(rest.as(user.name(), password)
                        .get("/topics")
                        .ok()
                        .get("clicks")
                        .asInt())
                .isEqualTo(2);

        alice.delete(cluster).ok();
        alice.get(topic).fails(404, "no such database");
    }
}
