// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import io.meridian.engine.FeatureLevels;
import io.meridian.server.cli.DemoAccount;
import io.meridian.server.demo.DemoCluster.Member;
import io.meridian.server.node.StartException;
import io.meridian.store.Replica;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The part of the AOT training run that covers a restart. A single node creates a database through the management API,
 * puts it to sleep, restarts from its snapshot, and wakes the database.
 */
public final class RestartTraining {
    private static final DemoSettings SINGLE_NODE = new DemoSettings(List.of("home"), 1, 0, 0, WideArea.NONE);
    private static final Pattern TOKEN = Pattern.compile("\"rest_token\": ?\"([^\"]+)\"");
    // The admin token of a node that has neither operators nor a peer secret.
    private static final String NO_SECRET = "none";
    private static final int WAIT_SECONDS = 60;
    private static final int POLL_MILLIS = 20;
    // Enough for a file of several blocks, which are decoded in parallel.
    private static final int KEYS = 5_000;

    private RestartTraining() {}

    /** Keeps the node's data in this folder; throws if a step fails. */
    public static void run(Path data) throws StartException, IOException, InterruptedException {
        Files.createDirectories(data);
        String token;
        try (DemoCluster cluster = DemoCluster.startWithoutKafka(SINGLE_NODE, data)) {
            Member member = awaitReady(cluster);
            token = createDatabase(member);
            try (DemoClient client = connect(member, token)) {
                TrainingRun.fill(client, KEYS);
            }
            sleep(member);
        }
        try (DemoCluster cluster = DemoCluster.startWithoutKafka(SINGLE_NODE, data);
                DemoClient client = connect(awaitReady(cluster), token)) {
            client.call("DBSIZE");
            client.call("EXISTS", "key:0");
        }
    }

    private static Member awaitReady(DemoCluster cluster) throws IOException, InterruptedException {
        Member member = cluster.members().getFirst();
        await("is not ready", () -> isReady(member));
        return member;
    }

    private static boolean isReady(Member member) {
        try (DemoHttpClient admin = new DemoHttpClient(member.admin(), "")) {
            admin.call("GET /readyz", "");
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns the database's token. */
    private static String createDatabase(Member member) throws IOException, InterruptedException {
        await(
                "cannot manage databases",
                () -> member.node().serving().store().replicas().stream()
                        .allMatch(replica -> replica.featureLevel() >= FeatureLevels.LEVEL_3));
        try (DemoHttpClient api =
                new DemoHttpClient(member.node().consoleAddress().orElseThrow(), DemoAccount.KEY)) {
            String name = "training-" + System.currentTimeMillis(); // the folder may be from an earlier run
            Matcher token = TOKEN.matcher(api.call(
                    "POST /v2/redis/database", "{\"database_name\":\"" + name + "\",\"primary_region\":\"home\"}"));
            if (!token.find()) {
                throw new IOException("the management API returned no token for the training run's database");
            }
            return token.group(1);
        }
    }

    private static DemoClient connect(Member member, String token) throws IOException {
        DemoClient client = new DemoClient(member.resp());
        client.call("AUTH", token);
        return client;
    }

    /** Puts the database to sleep, and waits for the snapshot that records this. */
    private static void sleep(Member member) throws IOException, InterruptedException {
        Replica replica = member.node().serving().store().replica("home/0").orElseThrow();
        long snapshots = replica.counters().snapshotsSaved();
        try (DemoHttpClient admin = new DemoHttpClient(member.admin(), NO_SECRET)) {
            admin.call("POST /sleep?all", "");
        }
        await("has saved no snapshot", () -> replica.counters().snapshotsSaved() > snapshots);
    }

    private static void await(String problem, BooleanSupplier condition) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException("the training run's node " + problem + " after " + WAIT_SECONDS + " s");
            }
            Thread.sleep(POLL_MILLIS); // polls: the node reports none of these conditions as an event
        }
    }
}
