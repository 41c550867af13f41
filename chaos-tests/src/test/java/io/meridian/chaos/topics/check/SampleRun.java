// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.topics.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.chaos.check.Verdict;
import io.meridian.chaos.history.Outcome;
import io.meridian.chaos.topics.check.Client.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Builds the history of one partition in two regions. It starts out valid, with just enough operations. */
final class SampleRun {
    static final String HOME = "home";
    static final String FAR = "far";
    private static final List<String> REGIONS = List.of(HOME, FAR);

    final List<Send> sends = new ArrayList<>();
    final List<Read> reads = new ArrayList<>();
    final List<Reset> resets = new ArrayList<>();
    final List<Commit> commits = new ArrayList<>();
    final Set<String> keys = new HashSet<>();

    private final List<CommittedOffset> fetched = new ArrayList<>();
    private final Map<Client, Long> positions = new HashMap<>();
    private Optional<Failover> failover = Optional.empty();
    private long endOffset;
    private long nanos;

    SampleRun() {
        for (int i = 1; i <= TopicChecks.OPERATIONS_MIN; i++) {
            for (String region : REGIONS) {
                store(send(Role.IDEMPOTENT, region, 0, Outcome.OK));
                store(send(Role.TRANSACTIONAL, region, i, Outcome.OK));
                keys.add(store(send(Role.BRIDGE, region, 0, Outcome.OK)).value());
            }
            send(Role.TRANSACTIONAL, HOME, 100 + i, Outcome.FAIL);
            for (Role role : List.of(Role.CLASSIC_MEMBER, Role.KIP_848_MEMBER, Role.TRANSACTIONAL)) {
                commit(role, i, Outcome.OK);
                fetch(role, FAR, i);
            }
        }
    }

    long now() {
        return ++nanos;
    }

    /** Produces a record, which takes the next offset. Nobody reads it unless it is stored. */
    Send send(Role role, String region, int transaction, Outcome outcome) {
        Send send = new Send(
                new Client(role, region), sends.size() + 1, transaction, 0, endOffset++, outcome, now(), now());
        sends.add(send);
        return send;
    }

    /** Lets all consumers read the record at its offset. */
    Send store(Send send) {
        store(send.value(), send.offset());
        return send;
    }

    void store(String value, long offset) {
        for (Role role : List.of(Role.ASSIGNED, Role.FINAL)) {
            REGIONS.forEach(region -> read(new Client(role, region), value, offset));
        }
        read(new Client(Role.CLASSIC_MEMBER, HOME), value, offset);
        read(new Client(Role.KIP_848_MEMBER, FAR), value, offset);
    }

    long nextOffset() {
        return endOffset++;
    }

    void read(Client client, String value, long offset) {
        reads.add(new Read(client, 0, positions.getOrDefault(client, 0L), offset, 0, value, now()));
        seek(client, offset + 1);
    }

    void seek(Client client, long offset) {
        positions.put(client, offset);
    }

    /** Commits in the home region, to the group that is named after the role. */
    void commit(Role role, long offset, Outcome outcome) {
        commits.add(new Commit(new Client(role, HOME), role.toString(), 0, offset, outcome, now(), now()));
    }

    void commitSlowly(Role role, long offset) {
        long callNanos = now();
        nanos += Offsets.RETRIED_NANOS;
        commits.add(new Commit(new Client(role, HOME), role.toString(), 0, offset, Outcome.OK, callNanos, now()));
    }

    void fetch(Role role, String region, long offset) {
        fetched.add(new CommittedOffset(new Client(Role.OBSERVER, region), role.toString(), 0, offset, now(), now()));
    }

    /** Loses the home region now, and lets it return after the outage. */
    void failOver(Runnable outage) {
        long lostNanos = now();
        outage.run();
        failover = Optional.of(new Failover(HOME, lostNanos, now()));
    }

    /** The explanations of the checks that fail, by their names without the word "topic". */
    Map<String, String> failures() {
        TopicAudit audit = new TopicAudit(List.of(endOffset), keys);
        Map<String, String> failures = new HashMap<>();
        TopicChecks.of(new TopicHistory(REGIONS, sends, reads, resets, commits, fetched, List.of(), audit, failover))
                .forEach((check, verdict) -> {
                    if (verdict instanceof Verdict.Broken(String explanation)) {
                        failures.put(check.replace("topic ", ""), explanation);
                    }
                });
        return failures;
    }

    void assertValid() {
        assertThat(failures()).isEmpty();
    }

    /** Asserts that this check fails, and no other. */
    void assertBroken(String check, String explanation) {
        assertThat(failures()).containsOnlyKeys(check);
        assertThat(failures().get(check)).contains(explanation);
    }
}
