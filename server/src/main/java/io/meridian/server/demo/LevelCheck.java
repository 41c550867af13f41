// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import java.io.IOException;
import java.util.List;

/**
 * Checks reads at each consistency level in one remote region, right after writes in the home region. Not thread-safe.
 *
 * <p>The local replica catches up during a linearizable read, so a session read after it would pass even if sessions
 * were broken. Every second round therefore starts with the session read. The session gets its token without waiting
 * for the replica, so the read itself must wait or be forwarded.
 */
final class LevelCheck {
    /** One eventual read, one linearizable read, one at the default level, and three session reads. */
    static final int READS_PER_ROUND = 6;

    /** The writer's token, and that of a session that moves between nodes. */
    static final int TOKENS_PER_ROUND = 2;

    private static final String NOT_FRESH = "ERR not fresh";

    private final DemoCluster cluster;
    private final String home;
    private final String region;
    private final Assertions assertions;
    private final Interruption interruption;
    private final String key;
    private int staleReads;
    private int tokensAhead;

    /** Records whether a guarantee held; {@code guarantee} and {@code seen} are passed to {@link String#format}. */
    @FunctionalInterface
    interface Assertions {
        void require(boolean holds, String guarantee, Object... seen);
    }

    /** Throws if the check was cancelled. */
    @FunctionalInterface
    interface Interruption {
        void check() throws IOException;
    }

    /** @param attempt selects the keys: an earlier attempt's write of unknown outcome may still be applied */
    LevelCheck(DemoCluster cluster, String region, int attempt, Assertions assertions, Interruption interruption) {
        this.cluster = cluster;
        this.home = cluster.settings().regions().getFirst();
        this.region = region;
        this.assertions = assertions;
        this.interruption = interruption;
        this.key = "check:level:" + region + ":" + attempt;
    }

    /** How many eventual reads were stale. */
    int staleReads() {
        return staleReads;
    }

    /** How many tokens were ahead of the replica that received them. */
    int tokensAhead() {
        return tokensAhead;
    }

    void run(int rounds) throws IOException {
        DemoCluster.Member there = cluster.in(region).getFirst();
        try (DemoClient writer = new DemoClient(cluster.in(home).getFirst().resp());
                DemoClient eventual = at(there, "eventual");
                DemoClient session = at(there, "session");
                DemoClient neighbour =
                        new DemoClient(cluster.in(region).getLast().resp());
                DemoClient homeNeighbour =
                        new DemoClient(cluster.in(home).getLast().resp());
                DemoClient linearizable = at(there, "linearizable")) {
            writer.call("SET", key, "0");
            eventual.call("MERIDIAN", "SYNC", writer.call("MERIDIAN", "TOKEN"));
            for (int round = 1; round <= rounds; round++) {
                interruption.check();
                writer.call("SET", key, Integer.toString(round));
                region(homeNeighbour, home, key, Integer.toString(round));
                String token = writer.call("MERIDIAN", "TOKEN");
                eventual(eventual, round);
                if (round % 2 == 0) {
                    session(session, token, round);
                    linearizable(linearizable, round);
                } else {
                    linearizable(linearizable, round);
                    session(session, token, round);
                }
                own(session, neighbour, round);
                moving(writer, round);
            }
        }
    }

    private static DemoClient at(DemoCluster.Member member, String level) throws IOException {
        DemoClient client = new DemoClient(member.resp());
        client.call("MERIDIAN", "CONSISTENCY", level);
        return client;
    }

    private void eventual(DemoClient client, int round) throws IOException {
        String seen = client.call("GET", key);
        staleReads += seen.equals(Integer.toString(round)) ? 0 : 1;
        assertions.require(isBetween(seen, 0, round), "eventual read in %s shows %s, never written", region, seen);
    }

    private void linearizable(DemoClient client, int round) throws IOException {
        String seen = client.call("GET", key);
        assertions.require(isBetween(seen, round, round), "linearizable read shows %s, not %s", seen, round);
    }

    private void session(DemoClient client, String token, int round) throws IOException {
        tokensAhead += isAhead(client, token) ? 1 : 0;
        String seen = client.call("GET", key);
        assertions.require(isBetween(seen, round, round), "session read shows %s, not %s", seen, round);
    }

    /** Reads at the default level and without a token, after a write at another node of the same region. */
    private void region(DemoClient client, String where, String writtenKey, String written) throws IOException {
        String seen = client.call("GET", writtenKey);
        assertions.require(seen.equals(written), "region read in %s shows %s, not %s", where, seen, written);
    }

    private void own(DemoClient client, DemoClient neighbour, int round) throws IOException {
        String written = region + round;
        client.call("SET", key + ":own", written);
        region(neighbour, region, key + ":own", written);
        String seen = client.call("GET", key + ":own");
        assertions.require(seen.equals(written), "a session in %s reads %s after writing %s", region, seen, written);
    }

    /**
     * A session reads in the home region and continues here, on a different node each round; its reads must be
     * monotonic.
     */
    private void moving(DemoClient writer, int round) throws IOException {
        String moved = key + ":moved";
        writer.call("SET", moved, Integer.toString(round));
        String token;
        try (DemoClient reader = at(cluster.in(home).getLast(), "session")) {
            var _ = isAhead(reader, writer.call("MERIDIAN", "TOKEN"));
            String seen = reader.call("GET", moved);
            assertions.require(isBetween(seen, round, round), "session read at home shows %s, not %s", seen, round);
            token = reader.call("MERIDIAN", "TOKEN");
        }
        List<DemoCluster.Member> nodes = cluster.in(region);
        try (DemoClient reader = at(nodes.get(round % nodes.size()), "session")) {
            tokensAhead += isAhead(reader, token) ? 1 : 0;
            String seen = reader.call("GET", moved);
            assertions.require(
                    isBetween(seen, round, round), "a session is shown %s in %s after %s at home", seen, region, round);
        }
    }

    /** Gives the session a token, which it keeps either way; true if the replica does not reach it within 1 ms. */
    private static boolean isAhead(DemoClient client, String token) throws IOException {
        try {
            client.call("MERIDIAN", "SYNC", token, "1");
            return false;
        } catch (DemoClient.ErrorReply notFresh) {
            if (!String.valueOf(notFresh.getMessage()).startsWith(NOT_FRESH)) {
                throw notFresh;
            }
            return true;
        }
    }

    private static boolean isBetween(String seen, int min, int max) {
        return seen.matches("[0-9]{1,9}") && Integer.parseInt(seen) >= min && Integer.parseInt(seen) <= max;
    }
}
