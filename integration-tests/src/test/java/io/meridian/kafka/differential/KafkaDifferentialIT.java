// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.RunningCluster;
import io.meridian.kafka.KafkaFixture;
import io.meridian.kafka.KafkaJars;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares Meridian with Apache Kafka, field by field and in every offered version. {@code -Dscenario=REGEX} selects
 * scenarios, and {@code -Dseed} and {@code -Dsteps} control the random requests.
 */
@Tag("long")
class KafkaDifferentialIT {
    private static final String REGION = "differential";
    private static final String NODE = REGION + "-1";
    private static final int DIFFERENCE_CHARS_MAX = 400;

    private static final List<Scenario> SCENARIOS = Stream.of(
                    ProduceScenarios.ALL,
                    FetchScenarios.ALL,
                    AdminScenarios.ALL,
                    GroupScenarios.ALL,
                    TransactionScenarios.ALL)
            .flatMap(List::stream)
            .toList();

    @RegisterExtension
    static final RunningCluster CLUSTER =
            new RunningCluster(KafkaFixture.plan(new ClusterPlan(List.of(REGION), 1, 0, "")));

    /** The versions that Meridian offers and serves, in ascending order. */
    private static final Map<ApiKeys, List<Integer>> OFFERED = new EnumMap<>(ApiKeys.class);

    private static @Nullable RealBroker kafka;

    @BeforeAll
    static void startKafka(@TempDir Path folder) throws IOException {
        kafka = RealBroker.start(KafkaJars.requireFetched(), folder);
        KafkaFixture.awaitTopics(CLUSTER.get(), NODE);
        try (JsonClient client = new JsonClient(CLUSTER.get().kafka(NODE))) {
            for (JsonNode range : client.call(ApiKeys.API_VERSIONS, 0, "{}").path("apiKeys")) {
                ApiKeys api = ApiKeys.forId(range.path("apiKey").asInt());
                int oldest =
                        Math.max(api.oldestVersion(), range.path("minVersion").asInt());
                OFFERED.put(
                        api,
                        IntStream.rangeClosed(oldest, range.path("maxVersion").asInt())
                                .boxed()
                                .toList());
            }
        }
    }

    @AfterAll
    static void stopKafka() {
        if (kafka != null) {
            kafka.close();
        }
    }

    @Test
    void everyOfferedRequestExceptSaslHasAScenario() {
        Set<ApiKeys> covered = EnumSet.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);
        SCENARIOS.forEach(scenario -> covered.addAll(scenario.subjects()));

        assertThat(covered).containsExactlyInAnyOrderElementsOf(OFFERED.keySet());
    }

    @TestFactory
    Stream<DynamicTest> scriptedRequestsGetKafkasResponses() {
        return SCENARIOS.stream()
                .filter(scenario -> scenario.name().matches(System.getProperty("scenario", ".*")))
                .map(scenario -> DynamicTest.dynamicTest(scenario.name(), () -> runInEveryVersion(scenario)));
    }

    @Test
    void randomRequestsGetKafkasResponses() {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);

        List<Brokers.Difference> differences =
                run(api -> offered(api).get(random.nextInt(offered(api).size())), both -> {
                    RandomRequests requests = new RandomRequests(both, random);
                    // After a difference the brokers may have different records, and all that follows is noise.
                    for (int step = 0;
                            step < Integer.getInteger("steps", 2_000)
                                    && both.differences().isEmpty();
                            step++) {
                        requests.step();
                    }
                });

        requireNone("-Dseed=" + seed, differences);
    }

    private static void runInEveryVersion(Scenario scenario) {
        int rounds = scenario.subjects().stream()
                .mapToInt(api -> offered(api).size())
                .max()
                .orElse(1);
        List<Brokers.Difference> differences = new ArrayList<>();
        IntStream.range(0, rounds)
                .forEach(round -> differences.addAll(run(
                        api -> scenario.subjects().contains(api)
                                        && round < offered(api).size()
                                ? offered(api).get(round)
                                : offered(api).getLast(),
                        scenario.script())));
        requireNone(scenario.name(), differences);
    }

    private static List<Brokers.Difference> run(ToIntFunction<ApiKeys> versions, Consumer<Brokers> script) {
        String prefix = KafkaFixture.unique("run") + "-";
        try (Brokers both =
                new Brokers(Objects.requireNonNull(kafka), CLUSTER.get().kafka(NODE), prefix, versions)) {
            script.accept(both);
            return both.differences();
        }
    }

    private static List<Integer> offered(ApiKeys api) {
        return Objects.requireNonNull(OFFERED.get(api), api.name);
    }

    /** Fails with each request whose responses differ, and under it each difference with the versions that have it. */
    private static void requireNone(String title, List<Brokers.Difference> differences) {
        Map<String, Map<String, Set<Integer>>> byRequest = new LinkedHashMap<>();
        differences.forEach(each -> byRequest
                .computeIfAbsent(shorten(each.request()), _ -> new LinkedHashMap<>())
                .computeIfAbsent(shorten(each.text()), _ -> new TreeSet<>())
                .add(each.version()));
        String report = byRequest.entrySet().stream()
                .map(request -> request.getValue().entrySet().stream()
                        .map(difference -> "\n    " + difference.getKey() + "  in versions " + difference.getValue())
                        .collect(Collectors.joining("", "\n" + request.getKey(), "")))
                .collect(Collectors.joining());
        if (!differences.isEmpty()) {
            throw new AssertionError(title + ": the responses differ (Kafka | Meridian)" + report);
        }
    }

    private static String shorten(String text) {
        return text.length() <= DIFFERENCE_CHARS_MAX ? text : text.substring(0, DIFFERENCE_CHARS_MAX) + "...";
    }
}
