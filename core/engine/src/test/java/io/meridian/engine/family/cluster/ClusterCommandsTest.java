// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.cluster;

import static io.meridian.engine.Reply.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Shard;
import io.meridian.engine.testing.FakeHost;
import io.meridian.engine.testing.FakeSession;
import io.meridian.engine.testing.RedisCli;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterCommandsTest {
    private static final String DISABLED = "ERR This instance has cluster support disabled";
    private static final String LEADER = "a".repeat(40);
    private static final String OTHER = "b".repeat(40);

    private final FakeHost host = new FakeHost();
    private final RedisCli redis = new RedisCli(new FakeSession(host));

    /** The first cases are replies of a real Redis Cluster; the rest are examples from its specification. */
    @ParameterizedTest
    @CsvSource({
        "a, 15495",
        "'', 0",
        "a{b}c, 3300",
        "b, 3300",
        "{}a, 10875",
        "foo, 12182",
        "123456789, 12739",
        "{foo}.following, 12182",
        "x{foo}{bar}, 12182"
    })
    void keySlotMatchesRedis(String key, int slot) {
        redis.run("CLUSTER KEYSLOT '" + key + "'").is(slot);
    }

    @Test
    void hashTagEndsAtTheFirstClosingBrace() {
        assertThat(KeySlot.of(Bytes.of("foo{{bar}}zap"))).isEqualTo(KeySlot.of(Bytes.of("{bar")));
        assertThat(KeySlot.of(Bytes.of("foo{bar"))).isNotEqualTo(KeySlot.of(Bytes.of("bar")));
        assertThat(KeySlot.of(Bytes.of("}foo{bar}"))).isEqualTo(KeySlot.of(Bytes.of("bar")));
    }

    @Test
    void nodesOfTheRegionServeAllSlots() {
        host.shard(new Shard(
                "c".repeat(40),
                List.of(
                        new Shard.Node(LEADER, "us-1.example", 6379, 7400, false),
                        new Shard.Node(OTHER, "10.0.0.2", 6380, 7401, true))));

        assertThat(text("CLUSTER NODES"))
                .isEqualTo(LEADER + " us-1.example:6379@7400 master - 0 0 1 connected 0-16383\n" + OTHER
                        + " 10.0.0.2:6380@7401 myself,slave " + LEADER + " 0 0 1 connected\n");
        assertThat(text("CLUSTER INFO"))
                .contains("cluster_state:ok\r\n", "cluster_slots_ok:16384\r\n", "cluster_known_nodes:2\r\n");
        redis.run("CLUSTER MYID").is(OTHER);
        redis.run("CLUSTER MYSHARDID").is("c".repeat(40));
        redis.run("CLUSTER REPLICAS " + LEADER)
                .isArray(OTHER + " 10.0.0.2:6380@7401 myself,slave " + LEADER + " 0 0 1 connected");
        redis.run("CLUSTER SLAVES " + OTHER).fails("ERR The specified node is not a master");
        redis.run("CLUSTER REPLICAS nobody").fails("ERR Unknown node nobody");
    }

    private String text(String line) {
        return ((Reply.Verbatim) redis.run(line).reply()).bytes().toString();
    }

    /** These clients probe every server, and would give up the features that a cluster lacks. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "CLIENT SETINFO LIB-NAME SE.Redis",
                "CLIENT SETNAME HOST7(SE.Redis-v2.6.66.47313)",
                "CLIENT SETNAME redisinsight-common-7f3c6d0a"
            })
    void autoDetectingClientsSeeNoCluster(String introduction) {
        redis.run(introduction).is(OK);

        for (String asked : List.of("SLOTS", "SHARDS", "NODES", "INFO", "MYID", "MYSHARDID", "REPLICAS x")) {
            redis.run("CLUSTER " + asked).fails(DISABLED);
        }
    }

    @Test
    void keysAreFoundBySlot() {
        RedisCli engine = new RedisCli();
        engine.run("MSET a{b}c 1 b 2 a 3 {b} 4 gone{b} 5");
        engine.run("DEL gone{b}");

        engine.run("CLUSTER COUNTKEYSINSLOT 3300").is(3);
        engine.run("CLUSTER COUNTKEYSINSLOT 0").is(0);
        engine.run("CLUSTER GETKEYSINSLOT 3300 10").isAnyOrder("a{b}c", "b", "{b}");
        assertThat(engine.run("CLUSTER GETKEYSINSLOT 3300 2").items()).hasSize(2);
        engine.run("CLUSTER GETKEYSINSLOT 3300 0").isArray();
    }

    @Test
    void scriptsMayAskForSlots() {
        RedisCli engine = new RedisCli();
        engine.run("SET b 1");

        engine.run("EVAL \"return redis.call('CLUSTER', 'KEYSLOT', 'b')\" 0").is(3300);
        engine.run("EVAL \"return redis.call('CLUSTER', 'COUNTKEYSINSLOT', '3300')\" 0")
                .is(1);
    }
}
