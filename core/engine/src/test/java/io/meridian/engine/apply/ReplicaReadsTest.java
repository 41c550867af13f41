// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.apply;

import static io.meridian.engine.apply.Entries.apply;
import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Bytes;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.engine.eviction.KeyAccess;
import io.meridian.engine.eviction.ReplicaReads;
import io.meridian.engine.family.AllCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What a leader learns about the reads that another replica has served. */
class ReplicaReadsTest {
    private final Entries entries = new Entries();
    private final GroupState leader = GroupState.initialized(AllCommands.TABLE, 7, 1);
    private final GroupState replica = GroupState.initialized(AllCommands.TABLE, 7, 1);
    private long seed;

    private void begin(EvictionPolicy policy) {
        Bytes entry = entries.entry(1_000, entries.batch("SET hot 1", "SET cold 1", "SET near 1", "INCR cold"));
        for (GroupState state : List.of(leader, replica)) {
            state.useClock().policies(policy, new TreeMap<>());
            apply(state, entry);
            state.useClock().seconds(30);
        }
    }

    private void read(GroupState at, String key, int times) {
        for (int i = 0; i < times; i++) {
            assertThat(at.view(0, 0, 1_000, ++seed).find(Bytes.of(key))).isPresent();
        }
    }

    private int report() {
        long[] reads = replica.useClock().replicaReads().takeOwn();
        leader.useClock().replicaReads().receive(reads);
        leader.applyReportedReads(++seed);
        return reads.length;
    }

    private KeyAccess atLeader(String key) {
        return leader.view(0, 0, 1_000, 0).accessOf(Bytes.of(key)).orElseThrow();
    }

    @Test
    void underLruAKeyIsReportedOnceASecond() {
        begin(EvictionPolicy.ALLKEYS_LRU);
        read(replica, "hot", 100);

        assertThat(report()).isOne();
        assertThat(atLeader("hot").idleSeconds()).isZero();
        assertThat(atLeader("cold").idleSeconds()).isEqualTo(30);
        assertThat(report()).isZero();
    }

    @Test
    void underLfuTheReadsOfAllReplicasAddUp() {
        begin(EvictionPolicy.ALLKEYS_LFU);
        read(leader, "near", 40_000);
        read(leader, "hot", 20_000);
        int alone = atLeader("hot").frequency();
        read(replica, "hot", 20_000);

        assertThat(report()).isLessThan(100);
        assertThat(atLeader("hot").frequency())
                .isGreaterThan(alone + 15)
                .isBetween(atLeader("near").frequency() - 15, atLeader("near").frequency() + 15);
    }

    @Test
    void otherPoliciesAndWritesReportNothing() {
        begin(EvictionPolicy.ALLKEYS_RANDOM);
        read(replica, "hot", 1);
        replica.useClock().policies(EvictionPolicy.ALLKEYS_LRU, new TreeMap<>());
        apply(replica, entries.entry(1_000, entries.batch("INCR cold", "EVAL return(redis.call('get','near')) 0")));

        assertThat(report()).isZero();
    }

    @Test
    void tooManyReadsAreSampledEvenly() {
        ReplicaReads reads = new ReplicaReads();
        int count = 4 * ReplicaReads.REPORT_MAX;
        for (int hash = 0; hash < count; hash++) {
            reads.record(65_535, 15, hash, 255);
        }
        List<Integer> hashes = new ArrayList<>();
        reads.receive(reads.takeOwn());
        reads.takeReceived((database, number, hash, frequency) -> {
            if (database == 65_535 && number == 15 && frequency == 255) {
                hashes.add(hash);
            }
        });

        assertThat(hashes).hasSize(ReplicaReads.REPORT_MAX);
        assertThat(hashes.stream().filter(hash -> hash >= count / 2).count())
                .isBetween(ReplicaReads.REPORT_MAX * 45L / 100, ReplicaReads.REPORT_MAX * 55L / 100);
    }
}
