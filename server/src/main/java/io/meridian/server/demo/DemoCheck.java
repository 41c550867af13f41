// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.meridian.engine.placement.Layout;
import io.meridian.metadata.Survival;
import io.meridian.server.cli.DemoAccount;
import io.meridian.server.node.ExitCode;
import io.meridian.server.node.Serving;
import io.meridian.server.node.StartException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The self-check: measures latencies, and verifies the consistency levels and recovery from a lost region or leader.
 *
 * <p>A violation is printed and counted, and the check continues so that it finds all of them. An error or a timeout
 * violates nothing: its step is repeated, and if it keeps failing, the check ends without a verdict.
 */
public final class DemoCheck {
    private static final int LOCAL_READS = 2_000;
    private static final int HOME_WRITES = 200;
    private static final int REMOTE_CALLS = 15;
    private static final int ROUNDS = 12;
    private static final int WRITES_BEFORE_KILL = 6;
    private static final long CONVERGE_SECONDS = 120;
    private static final int ATTEMPTS = 10;

    /** A slow machine makes fewer calls: a warm-up or a measurement ends after this long. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final DemoCluster cluster;
    private final PrintWriter out;
    private final DemoProgress progress;
    private final String home;
    private final List<String> remote;
    private final CountDownLatch stopping;
    private int violations;

    /** @param stopping reaches 0 to cancel the check */
    public DemoCheck(DemoCluster cluster, PrintWriter out, DemoProgress progress, CountDownLatch stopping) {
        this.cluster = cluster;
        this.out = out;
        this.progress = progress;
        this.stopping = stopping;
        this.home = cluster.settings().regions().getFirst();
        this.remote = cluster.settings()
                .regions()
                .subList(1, cluster.settings().regions().size());
    }

    /** Thrown when the check is cancelled. */
    private static final class StoppedException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /** Thrown when repeating a step would not help. */
    private static final class StuckException extends IOException {
        private static final long serialVersionUID = 1L;

        StuckException(String reason) {
            super(reason);
        }
    }

    /** Throws if the check was cancelled. */
    private void checkpoint() throws StoppedException {
        if (stopping.getCount() == 0) {
            throw new StoppedException();
        }
    }

    private void print(String line) {
        out.println(line);
        out.flush();
    }

    /** Runs all checks and returns the exit status: 1 after a violation, otherwise 69 if a step kept failing. */
    public int run() throws InterruptedException {
        String unfinished = null;
        try {
            warmUp();
            settle();
            latencies();
            levels();
            outage();
            failover();
            digests();
        } catch (StoppedException _) {
            progress.stop();
            print("Stopped before the end.");
            return violations == 0 ? ExitCode.OK : 1;
        } catch (IOException failed) {
            unfinished = "The check could not finish: " + failed.getMessage() + ".";
        }
        progress.stop();
        out.println();
        if (unfinished != null) {
            print(unfinished);
        }
        if (violations > 0) {
            print(violations == 1 ? "1 guarantee was violated." : violations + " guarantees were violated.");
            return 1;
        }
        print(unfinished == null ? "All guarantees held." : "No guarantee was violated until then.");
        return unfinished == null ? ExitCode.OK : ExitCode.UNAVAILABLE;
    }

    /** A part of the check that can be repeated. */
    @FunctionalInterface
    private interface Step<T> {
        T run(int attempt) throws IOException;
    }

    /** Runs a step, and repeats it after an error, with a growing pause. */
    private <T> T step(String doing, Step<T> step) throws IOException, InterruptedException {
        progress.step(() -> doing);
        for (int attempt = 1; ; attempt++) {
            checkpoint();
            try {
                return step.run(attempt);
            } catch (StoppedException | StuckException last) {
                throw last;
            } catch (IOException failed) {
                if (attempt == ATTEMPTS) {
                    throw new IOException(
                            doing + " failed " + ATTEMPTS + " times, last with " + failed.getMessage(), failed);
                }
                print("Trying again after an error while " + doing + ": " + failed.getMessage());
                var _ = stopping.await(attempt, TimeUnit.SECONDS);
            }
        }
    }

    /** The node that a step connects to. */
    private DemoCluster.Member firstIn(String region) throws IOException {
        return cluster.in(region).stream()
                .findFirst()
                .orElseThrow(() -> new StuckException("no node of " + region + " runs"));
    }

    private void require(boolean holds, String guarantee, Object... seen) {
        if (!holds) {
            violations++;
            out.printf("WRONG: " + guarantee + "%n", seen);
        }
    }

    /** Warms up the JIT, so that the latencies are those of a running system. */
    private void warmUp() throws IOException, InterruptedException {
        print("Warming up ...");
        long nanosEach = REPEAT_NANOS / cluster.members().size();
        for (DemoCluster.Member member : cluster.members()) {
            var _ = step("warming up", _ -> repeat(member, "eventual", LOCAL_READS, nanosEach, "GET", "check:warm"));
        }
        var _ = step(
                "warming up",
                _ -> repeat(firstIn(home), "session", LOCAL_READS / 4, REPEAT_NANOS, "SET", "check:warm", "x"));
    }

    private void settle() throws IOException {
        progress.step(() -> "waiting for the cluster to place its voters: " + cluster.status());
        await("the cluster to settle", () -> cluster.isSettled() && cluster.isServing());
    }

    private void latencies() throws IOException, InterruptedException {
        print("Latencies (median, p99), one call at a time:");
        measure("write from home", home, "session", HOME_WRITES, "SET", "check:latency", "x");
        for (String region : remote) {
            measure("remote write", region, "session", REMOTE_CALLS, "SET", "check:latency", "x");
        }
        for (String region : cluster.settings().regions()) {
            measure("local read, session", region, "session", LOCAL_READS, "GET", "check:latency");
            measure("local read, region", region, "region", LOCAL_READS, "GET", "check:latency");
        }
        for (String region : remote) {
            measure("remote read, linearizable", region, "linearizable", REMOTE_CALLS, "GET", "check:latency");
        }
    }

    private void measure(String what, String region, String level, int times, String... command)
            throws IOException, InterruptedException {
        long[] nanos = step("measuring latencies", _ -> repeat(firstIn(region), level, times, REPEAT_NANOS, command));
        print(String.format(
                Locale.ROOT,
                "  %-36s %8.2f ms %8.2f ms",
                what + ", " + region,
                nanos[nanos.length / 2] / 1e6,
                nanos[nanos.length * 99 / 100] / 1e6));
    }

    /** Times a command at least once, after one untimed call, and returns the sorted durations. */
    private long[] repeat(DemoCluster.Member member, String level, int timesMax, long nanosMax, String... command)
            throws IOException {
        try (DemoClient client = new DemoClient(member.resp())) {
            client.call("MERIDIAN", "CONSISTENCY", level);
            client.call(command);
            long[] nanos = new long[timesMax];
            int times = 0;
            long started = System.nanoTime();
            do {
                checkpoint();
                nanos[times++] = DemoPage.Timed.of(() -> client.call(command)).nanos();
            } while (times < timesMax && System.nanoTime() - started < nanosMax);
            return Arrays.stream(nanos, 0, times).sorted().toArray();
        }
    }

    private void levels() throws IOException, InterruptedException {
        if (remote.isEmpty()) {
            out.println("Levels: skipped, they need a second region.");
            return;
        }
        int violationsBefore = violations;
        int older = 0;
        int ahead = 0;
        for (String region : remote) {
            LevelCheck check = step("checking the levels in " + region, attempt -> {
                LevelCheck levels = new LevelCheck(cluster, region, attempt, this::require, this::checkpoint);
                levels.run(ROUNDS);
                return levels;
            });
            older += check.staleReads();
            ahead += check.tokensAhead();
        }
        out.printf(
                "Levels: %d reads in %s right after writes in %s; %s, %d of the %d eventual reads " + "were stale.%n",
                LevelCheck.READS_PER_ROUND * ROUNDS * remote.size(),
                String.join(" and ", remote),
                home,
                violations == violationsBefore
                        ? "session, region and linearizable reads saw every write"
                        : "some were WRONG, see above",
                older,
                ROUNDS * remote.size());
        out.printf(
                "  %d of the %d session tokens presented there were ahead of the replica.%n",
                ahead, LevelCheck.TOKENS_PER_ROUND * ROUNDS * remote.size());
        out.flush();
    }

    private void outage() throws IOException, InterruptedException {
        String lost = cluster.regionToKill().orElse(null);
        if (lost == null) {
            print("Outage: skipped, it needs a control plane in three regions.");
            return;
        }
        String token = step("creating a database", _ -> create(lost, Survival.REGION));
        settle();
        killWhileWriting(lost, token, _ -> {
            cluster.kill(lost);
            return "Outage: killed " + lost + ", home to the control plane and to a database that survives a region,";
        });
        String other = cluster.members().getFirst().region();
        long started = System.nanoTime();
        var _ = step("creating a database during the outage", _ -> {
            try (DemoClient client = DemoClient.logIn(firstIn(other).resp(), create(other, Survival.NODE))) {
                return client.call("SET", "check:created", "x");
            }
        });
        print(String.format(
                Locale.ROOT,
                "  Without %s, creating a database in %s and writing to it took %.2f s.",
                lost,
                other,
                (System.nanoTime() - started) / 1e9));
        progress.step(() -> "starting " + lost + " again: " + cluster.status());
        try {
            var _ = cluster.restart(lost);
        } catch (StartException failed) {
            throw new IOException(lost + " did not start again: " + failed.getMessage(), failed);
        }
        settle();
    }

    /** Creates a database and returns its token. The name is new, because an earlier attempt may have left one. */
    private String create(String region, Survival survival) throws IOException {
        ObjectMapper json = new ObjectMapper();
        String body = json.createObjectNode()
                .put("database_name", "check-" + System.currentTimeMillis())
                .put("owner", DemoAccount.NAME)
                .put("primary_region", region)
                .put("survive", survival.word())
                .toString();
        try (DemoHttpClient api =
                new DemoHttpClient(firstIn(region).node().consoleAddress().orElseThrow(), DemoCluster.OPERATOR_TOKEN)) {
            return json.readTree(api.call("POST /v2/redis/database", body))
                    .path("password")
                    .asText();
        }
    }

    private void failover() throws IOException, InterruptedException {
        if (cluster.settings().nodesPerRegion() < 3) {
            out.println("Failover: skipped, it needs three nodes in a region.");
            return;
        }
        killWhileWriting(home, DemoCluster.TOKEN, _ -> {
            DemoCluster.Member leader = cluster.leaderOf(home)
                    .orElseThrow(() -> new IOException("the group of " + home + " has no leader"));
            cluster.kill(leader.name());
            return "Failover: killed the leader " + leader.name();
        });
    }

    /**
     * Writes from each node of a database's home and from each other region, and requires that a kill loses nothing.
     *
     * @param kill returns the start of the report
     */
    private void killWhileWriting(String databaseHome, String token, Step<String> kill)
            throws IOException, InterruptedException {
        int violationsBefore = violations;
        progress.step(() -> "writing before the kill");
        List<CheckWriter> writers = new ArrayList<>();
        for (DemoCluster.Member member : cluster.members()) {
            if (member.region().equals(databaseHome) || member.equals(firstIn(member.region()))) {
                writers.add(new CheckWriter(cluster, member, token, writers.size()));
            }
        }
        writers.forEach(CheckWriter::start);
        String killed;
        try {
            await(
                    "every client to write",
                    () -> writers.stream().allMatch(writer -> writer.acknowledged() >= WRITES_BEFORE_KILL));
            killed = step("looking for the nodes to kill", kill);
            progress.step(() -> "waiting for writes after the kill: " + cluster.status());
            awaitAcknowledgedAfter(writers, System.nanoTime());
        } finally {
            for (CheckWriter writer : writers) {
                writer.stop();
            }
        }
        double gap = longestGapNanos(writers) / 1e9;
        int acknowledged = writers.stream().mapToInt(CheckWriter::acknowledged).sum();
        int unknown = writers.stream().mapToInt(CheckWriter::unknown).sum();
        int refused = writers.stream().mapToInt(CheckWriter::notApplied).sum();
        out.printf(
                Locale.ROOT,
                "%s with %d clients writing; for %.2f s no write was acknowledged.%n",
                killed,
                writers.size(),
                gap);
        String reading = cluster.members().getLast().region();
        for (String problem : step("reading the writes back", _ -> problems(writers, reading, token))) {
            require(false, "%s", problem);
        }
        out.printf(
                "  %d writes acknowledged, %d of unknown outcome, %d not applied; read from %s, %s.%n",
                acknowledged,
                unknown,
                refused,
                reading,
                violations == violationsBefore
                        ? "each acknowledged write is present exactly once"
                        : "some are WRONG, see above");
        out.flush();
    }

    private List<String> problems(List<CheckWriter> writers, String region, String token) throws IOException {
        try (DemoClient reader = DemoClient.logIn(firstIn(region).resp(), token)) {
            reader.call("MERIDIAN", "CONSISTENCY", "linearizable");
            List<String> problems = new ArrayList<>();
            for (CheckWriter writer : writers) {
                problems.addAll(writer.problems(reader));
            }
            String counter = reader.call("GET", CheckWriter.COUNTER);
            int sum = counter.equals("(nil)") ? 0 : Integer.parseInt(counter);
            int counted = writers.stream().mapToInt(CheckWriter::counted).sum();
            int mayCount =
                    writers.stream().mapToInt(CheckWriter::mayHaveCounted).sum();
            if (sum < counted || sum > counted + mayCount) {
                problems.add("the counter is " + sum + " after " + counted + " acknowledged increments and " + mayCount
                        + " of unknown outcome");
            }
            return problems;
        }
    }

    private static long longestGapNanos(List<CheckWriter> writers) {
        long[] times = writers.stream()
                .flatMapToLong(writer -> writer.acknowledgedNanos().stream().mapToLong(Long::longValue))
                .sorted()
                .toArray();
        long longest = 0;
        for (int i = 1; i < times.length; i++) {
            longest = Math.max(longest, times[i] - times[i - 1]);
        }
        return longest;
    }

    private void awaitAcknowledgedAfter(List<CheckWriter> writers, long nanos) throws IOException {
        await(
                "writes after the kill",
                () -> writers.stream().allMatch(w -> w.firstStartedAfter(nanos) < Long.MAX_VALUE));
    }

    /** A condition to wait for. */
    @FunctionalInterface
    private interface Condition {
        boolean holds() throws IOException;
    }

    private void await(String what, Condition condition) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CONVERGE_SECONDS);
        while (!condition.holds()) {
            checkpoint();
            if (System.nanoTime() - deadline > 0) {
                throw new StuckException("timed out after " + CONVERGE_SECONDS + " s waiting for " + what);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    /** Adds a node's digests, by database, group and index. A client sees only those of its own database. */
    private void collectDigests(DemoCluster.Member member, Map<String, Map<String, String>> digests)
            throws IOException {
        try (DemoClient client = new DemoClient(member.resp())) {
            for (int region = 0; region < cluster.settings().regions().size(); region++) {
                for (int group = 0; group < cluster.settings().groups(); group++) {
                    var _ = client.call("AUTH", DemoConfiguration.token(region, group));
                    int database = region * cluster.settings().groups() + group;
                    Serving serving = member.node().serving();
                    Layout layout = serving.topology()
                            .layoutOf(serving.router().catalog().find(database).orElseThrow());
                    String[] words = client.call("MERIDIAN", "DIGEST").split(" ", -1);
                    for (int i = 0; i + 2 < words.length; i += 3) {
                        // The reply also lists other groups, which need not be on all nodes.
                        if (layout.has(words[i])) {
                            String state = "database " + database + " in " + words[i] + " at index " + words[i + 1];
                            digests.computeIfAbsent(state, _ -> new TreeMap<>()).put(member.name(), words[i + 2]);
                        }
                    }
                }
            }
        }
    }

    /** Requires the same data at the same index on all running replicas, including learners. Lag is no violation. */
    private void digests() throws IOException, InterruptedException {
        List<DemoCluster.Member> members = cluster.members();
        if (members.size() < 2) {
            out.println("Digests: skipped, they need a second node.");
            return;
        }
        Set<String> differences = new TreeSet<>();
        Condition isDecided = () -> {
            Map<String, Map<String, String>> digests = new TreeMap<>();
            for (DemoCluster.Member member : members) {
                collectDigests(member, digests);
            }
            digests.forEach((state, byNode) -> {
                if (Set.copyOf(byNode.values()).size() > 1) {
                    differences.add("the digests of " + state + " differ: " + byNode);
                }
            });
            return !differences.isEmpty()
                    || (!digests.isEmpty()
                            && digests.values().stream().allMatch(byNode -> byNode.size() == members.size()));
        };
        boolean areEqual = step("comparing digests", _ -> {
            await("all replicas to reach the same index", isDecided);
            return differences.isEmpty();
        });
        differences.forEach(difference -> require(false, "%s", difference));
        if (areEqual) {
            out.printf(
                    "Digests: %d nodes hold identical data in %s.%n",
                    members.size(),
                    DemoSettings.counted(
                            (remote.size() + 1) * cluster.settings().groups(), "group"));
        }
    }
}
