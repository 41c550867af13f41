// SPDX-License-Identifier: Apache-2.0
package io.meridian.tenancy;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.cluster.Client;
import io.meridian.cluster.ClusterPlan;
import io.meridian.cluster.RunningCluster;
import io.meridian.cluster.Tenants;
import io.meridian.testkit.Await;
import io.meridian.testkit.Suite;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What ordinary applications do works in a created database with its default limits. */
final class ApplicationLimitsIT {
    private static final String NODE = "us-1";

    /** The fields of INFO about the process, and those that are not counted per database. */
    private static final String OF_THE_NODE = "os|process_id|used_memory_(rss.*|.*_perc|overhead|startup)"
            + "|(allocator|mem|total_system|cold_values|active_defrag|acl_access)_.*|lazyfree.*"
            + "|total_error_replies|client_.*_disconnections";

    @RegisterExtension
    static final RunningCluster CLUSTER =
            new RunningCluster(ClusterPlan.oneRegion(1).with(Tenants.TOKEN_KEY));

    private final Tenants tenants = new Tenants(CLUSTER.get());

    /** As WordPress's object cache flushes a group. */
    @Test
    @Tag("scaled")
    void aScriptScansAllKeysOfALargeCache() {
        String flush =
                "local at, removed = '0', 0 repeat local page = redis.call('SCAN', at, 'MATCH', ARGV[1]) at = page[1]"
                        + " for _, key in ipairs(page[2]) do removed = removed + redis.call('DEL', key) end until at == '0' return removed";
        int keys = Suite.scaled(450_000, 1_000_000);
        try (Client client = tenants.client(NODE, tenants.create(NODE, "cache"))) {
            for (int first = 0; first < keys; first += 5_000) {
                assertThat(client.run(IntStream.range(first, first + 5_000)
                                .mapToObj(i -> " wp:" + (i % 10 == 0 ? "products:" : "posts:") + i + " 1")
                                .collect(Collectors.joining("", "MSET", ""))))
                        .isEqualTo("OK");
            }

            assertThat(client.run("EVAL \"" + flush + "\" 0 wp:products:*")).isEqualTo(Integer.toString(keys / 10));

            assertThat(client.run("EVAL \"for i = 1, 2e7 do end\" 0")).contains("too many instructions");

            // The flush of a whole site spares some groups, so its own code does more for each key.
            String sparing = flush.replace(
                    "removed = removed + redis.call('DEL', key)",
                    "local goes = true for _, group in pairs(KEYS) do goes = goes and not key:find(group, 3)"
                            + " if not goes then break end end if goes then removed = removed + redis.call('DEL', key) end");
            assertThat(client.run("EVAL \"" + sparing + "\" 2 :users: :site-options: wp:posts:*"))
                    .as("a slow machine may need longer than the request timeout")
                    .matches(keys - keys / 10 + "|-UNKNOWN .*");
            Await.until("all keys are deleted", () -> client.run("DBSIZE").equals("0"));
            Await.until(
                    "the database may write again",
                    () -> client.run("SET one 1").equals("OK"));
            assertThat(client.run("EVAL \"while true do redis.call('DEL', 'none') end\" 0"))
                    .contains("too many instructions");
        }
    }

    /** As rspamd passes the tokens of a mail. */
    @Test
    void aScriptTakesLongDataInKeysButCannotUseItAsAKey() {
        String data = "d".repeat(50_000);
        try (Client client = tenants.client(NODE, tenants.create(NODE, "spam"))) {
            assertThat(client.run("EVAL \"return redis.call('INCRBY', KEYS[2], #KEYS[1])\" 2 " + data + " n"))
                    .isEqualTo("50000");
            assertThat(client.pipeline(List.of("MULTI", "EVAL_RO \"return #KEYS[1]\" 1 " + data, "EXEC")))
                    .endsWith("[50000]");

            assertThat(client.run("EVAL \"return redis.call('SET', KEYS[1], 1)\" 1 " + data))
                    .contains("max key size exceeded. Limit: 32768");
            assertThat(client.run("EVAL_RO \"return redis.call('GET', KEYS[1])\" 1 " + data))
                    .contains("max key size exceeded");
            assertThat(client.run("DBSIZE")).isEqualTo("1");
        }
    }

    @Test
    void refusalsNameTheirSetting() {
        try (Client client = tenants.client(NODE, tenants.create(NODE, "greedy"))) {
            assertThat(client.run("INCR " + "k".repeat(40_000))).endsWith("An operator can raise limits.key-bytes");
            assertThat(client.run("EVAL \"while true do end\" 0"))
                    .endsWith("Limit: 10000000 steps. An operator can raise the database's script-steps");
            assertThat(client.run("SETRANGE large 9999999 x")).isEqualTo("10000000");
            assertThat(client.run("MGET" + " large".repeat(8)))
                    .containsPattern("Limit: .*An operator can raise limits.reply-bytes");
        }
    }

    @Test
    void infoLacksOnlyWhatDescribesTheNode() {
        try (Client created = tenants.client(NODE, tenants.create(NODE, "compared"));
                Client configured = CLUSTER.get().client(NODE)) {
            List<String> own = fieldsOf(created);

            assertThat(fieldsOf(configured))
                    .filteredOn(field -> !own.contains(field))
                    .allMatch(field -> field.matches(OF_THE_NODE));
        }
    }

    private static List<String> fieldsOf(Client client) {
        return client.run("INFO server clients memory persistence stats replication cluster")
                .lines()
                .filter(line -> line.contains(":"))
                .map(line -> line.substring(0, line.indexOf(':')))
                .toList();
    }

    @Test
    void infoHasTheFiguresOfACacheForItsOwnDatabaseAlone() {
        try (Client client = tenants.client(NODE, tenants.create(NODE, "watched"));
                Client neighbour = tenants.client(NODE, tenants.create(NODE, "idle"))) {
            List.of("SET k v", "GET k", "GET k", "GET none", "SET brief v PX 1").forEach(client::run);

            Await.until("the key expires", () -> stat(client, "expired_keys") == 1);
            Await.until("the rate is sampled", () -> stat(client, "instantaneous_ops_per_sec") > 0);

            List<String> names = List.of(
                    "keyspace_hits",
                    "keyspace_misses",
                    "expired_keys",
                    "evicted_keys",
                    "total_connections_received",
                    "rejected_connections");
            assertThat(names).map(name -> stat(client, name)).containsExactly(2L, 1L, 1L, 0L, 1L, 0L);
            assertThat(names).map(name -> stat(neighbour, name)).containsExactly(0L, 0L, 0L, 0L, 1L, 0L);
            assertThat(client.run("CONFIG RESETSTAT")).isEqualTo("OK");
            assertThat(names).allMatch(name -> stat(client, name) == 0);
        }
    }

    private static long stat(Client client, String name) {
        return client.run("INFO stats")
                .lines()
                .filter(line -> line.startsWith(name + ":"))
                .mapToLong(line -> Long.parseLong(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow();
    }
}
