// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.demo;

import io.meridian.console.ConsoleSite;
import io.meridian.queue.common.QueueToken;
import io.meridian.server.cli.DemoAccount;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The demo's welcome text: where to connect, a write with remote reads of it, and commands to try. */
public final class DemoPage {
    private final DemoCluster cluster;
    private final PrintWriter out;

    public DemoPage(DemoCluster cluster, PrintWriter out) {
        this.cluster = cluster;
        this.out = out;
    }

    /** Prints a line for each node. */
    public void table() {
        List<String> regions = cluster.settings().regions();
        out.printf(
                "%-12s %-10s %-16s %-22s %-34s %s%n", "NODE", "REGION", "RESP", "REST", "ROLE", "TOKEN OF ITS REGION");
        for (DemoCluster.Member member : cluster.members()) {
            out.printf(
                    "%-12s %-10s %-16s %-22s %-34s %s%n",
                    member.name(),
                    member.region(),
                    address(member.resp()),
                    "http://" + address(member.rest()),
                    role(member),
                    DemoCluster.token(regions.indexOf(member.region())));
        }
        out.println();
        out.println(
                "Each region is home to a database, whose token works on every node of every region. " + "Without a");
        out.println("token, RESP connections use the database of " + regions.getFirst() + ".");
        if (cluster.settings().groups() > 1) {
            out.println("The roles are those for each region's first database. Each further group has a "
                    + "database too: its token");
            out.println("is the region's token followed by -group-1, -group-2 and so on.");
        }
        out.printf(
                "Keys and values may use %d MiB, because all nodes share one heap: "
                        + "MERIDIAN_JAVA_OPTS=-Xmx%dm doubles it.%n",
                cluster.members().getFirst().node().serving().maxMemory() >> 20,
                Runtime.getRuntime().maxMemory() >> 19);
        out.println();
    }

    private String role(DemoCluster.Member member) {
        List<String> learns = new ArrayList<>();
        for (String region : cluster.settings().regions()) {
            if (cluster.roleOf(member, region).equals("learner")) {
                learns.add(region);
            }
        }
        return cluster.roleOf(member, member.region())
                + (learns.isEmpty() ? "" : ", learns " + String.join(" ", learns));
    }

    private static String address(java.net.InetSocketAddress address) {
        return "127.0.0.1:" + address.getPort();
    }

    /** Shows a write in the home region, and reads of it at each consistency level in the farthest region. */
    public void tour() throws IOException {
        List<String> regions = cluster.settings().regions();
        DemoCluster.Member home = cluster.in(regions.getFirst()).getFirst();
        DemoCluster.Member far = farthest(home);
        try (DemoClient writer = new DemoClient(home.resp());
                DemoClient reader = new DemoClient(far.resp());
                DemoClient byDefault = new DemoClient(far.resp())) {
            warmUp(writer, reader);
            byDefault.call("GET", "greeting");
            Timed write = Timed.of(() -> writer.call("SET", "greeting", "hello"));
            String token = writer.call("MERIDIAN", "TOKEN");
            out.printf("A write in %s:%n", home.region());
            out.printf("  SET greeting hello                  %-8s in %s%n", write.reply(), write.millis());
            if (!far.region().equals(home.region())) {
                out.printf(
                        "Immediately afterwards, reads in %s (%d ms round trip):%n",
                        far.region(), cluster.settings().wideArea().roundTripMillis(home.region(), far.region()));
            } else {
                out.println("Reads:");
            }
            read(reader, "eventual", "may be stale");
            show(byDefault, "region", "the default: includes all writes made in " + far.region());
            reader.call("MERIDIAN", "CONSISTENCY", "session");
            Timed sync = Timed.of(() -> reader.call("MERIDIAN", "SYNC", token));
            out.printf("  MERIDIAN SYNC <the writer's token>  %-8s in %s%n", sync.reply(), sync.millis());
            read(reader, "session", "includes what the token covers");
            read(reader, "linearizable", "the latest, confirmed by " + home.region());
        }
        out.println();
    }

    /** Makes one call of each kind before timing any: the first calls open streams and load classes. */
    private static void warmUp(DemoClient writer, DemoClient reader) throws IOException {
        writer.call("SET", "greeting", "before");
        reader.call("MERIDIAN", "SYNC", writer.call("MERIDIAN", "TOKEN"));
        for (String level : List.of("eventual", "session", "linearizable")) {
            reader.call("MERIDIAN", "CONSISTENCY", level);
            reader.call("GET", "greeting");
        }
    }

    private void read(DemoClient reader, String level, String guarantee) throws IOException {
        reader.call("MERIDIAN", "CONSISTENCY", level);
        show(reader, level, guarantee);
    }

    private void show(DemoClient reader, String level, String guarantee) throws IOException {
        Timed read = Timed.of(() -> reader.call("GET", "greeting"));
        out.printf("  GET greeting, %-20s  %-8s in %-8s %s%n", level, read.reply(), read.millis(), guarantee);
    }

    private DemoCluster.Member farthest(DemoCluster.Member home) {
        DemoCluster.Member farthest = home;
        for (String region : cluster.settings().regions()) {
            if (millis(home.region(), region) >= millis(home.region(), farthest.region())) {
                farthest = cluster.in(region).getFirst();
            }
        }
        return farthest;
    }

    private long millis(String one, String other) {
        return cluster.settings().wideArea().roundTripMillis(one, other);
    }

    /** Prints commands for the reader to try in another shell. */
    public void linesToPaste() {
        List<String> regions = cluster.settings().regions();
        DemoCluster.Member home = cluster.in(regions.getFirst()).getFirst();
        DemoCluster.Member far = farthest(home);
        int homeResp = home.resp().getPort();
        int farResp = far.resp().getPort();
        out.println("To paste into another shell:");
        out.printf("  redis-cli -p %d SET city Lisbon%n", homeResp);
        out.printf("  sleep 1; redis-cli -p %d GET city%n", farResp);
        out.printf(
                "  redis-cli -p %d --user default+linearizable --pass %s --no-auth-warning GET city%n",
                farResp, DemoCluster.TOKEN);
        out.printf("  redis-cli -p %d MERIDIAN HELP%n", farResp);
        out.printf(
                "  curl -H 'Authorization: Bearer %s' http://127.0.0.1:%d/get/city%n",
                DemoCluster.TOKEN, far.rest().getPort());
        out.printf("  curl http://%s/metrics%n", home.admin());
        out.println();
        howToPublish("http://127.0.0.1:" + home.rest().getPort());
        howToProduce(home, far);
        howToCreate(home.consoleUrl());
        out.println("To check the cluster, or run any other admin command:");
        out.printf("  bin/meridian admin doctor --admin %s%n%n", home.admin());
        cluster.regionToKill().ifPresent(this::howToLoseRegion);
        out.printf(
                "To try a failure, type 'kill %1$s' here, and later 'start %1$s'.%n",
                nodeToKill().name());
        out.println("Ctrl-C stops it.");
    }

    private void howToLoseRegion(String region) {
        DemoCluster.Member survivor = cluster.members().stream()
                .filter(member -> !member.region().equals(region))
                .findFirst()
                .orElseThrow();
        out.printf(
                "To try the loss of a region, create a database that survives it, and write from %s:%n",
                survivor.region());
        out.printf(
                "  eval \"$(bin/meridian database create ledger --region %s --survive region%s)\"%n",
                region, urlOption(survivor.consoleUrl()));
        out.printf(
                "  redis-cli -p %d --pass \"$UPSTASH_REDIS_REST_TOKEN\" --no-auth-warning INCR visits%n",
                survivor.resp().getPort());
        out.printf(
                "Type 'kill %1$s' here, and repeat the write: the count goes on. 'start %1$s' ends the outage.%n%n",
                region);
    }

    private static String urlOption(String url) {
        return url.endsWith(":" + DemoAccount.PORT) ? "" : " --url " + url;
    }

    private void howToProduce(DemoCluster.Member home, DemoCluster.Member far) {
        out.println("Every node is a Kafka broker. Without SASL, clients use the same database as over RESP:");
        for (String region : cluster.settings().regions()) {
            out.println(cluster.in(region).stream()
                    .map(member -> "  " + member.name() + " " + address(member.kafka()))
                    .collect(Collectors.joining()));
        }
        out.printf("  echo hello | kcat -b %s -P -t clicks%n", address(home.kafka()));
        out.printf("  kcat -b %s -C -t clicks -e%n%n", address(far.kafka()));
    }

    private void howToPublish(String url) {
        out.println("The message queue delivers only to this machine. With a receiver on port 3000:");
        out.printf(
                "  curl -X POST %s/v1/publish/http://127.0.0.1:3000/webhook -H 'Authorization: Bearer %s' -d 'Hello'%n",
                url, DemoCluster.TOKEN);
        out.println("For @upstash/qstash and @upstash/workflow:");
        out.println("  export QSTASH_URL=" + url);
        out.println("  export QSTASH_TOKEN=" + new QueueToken("default", DemoCluster.TOKEN).text());
        out.println("  export QSTASH_CURRENT_SIGNING_KEY=" + DemoConfiguration.SIGNING_KEYS.current());
        out.println("  export QSTASH_NEXT_SIGNING_KEY=" + DemoConfiguration.SIGNING_KEYS.next());
        out.println();
    }

    /** A leader, so that an election follows; but not the first node, which serves the console's link. */
    private DemoCluster.Member nodeToKill() {
        List<DemoCluster.Member> members = cluster.members();
        return members.stream()
                .skip(1)
                .filter(member -> cluster.roleOf(member, member.region()).equals("leader"))
                .findFirst()
                .orElse(members.getLast());
    }

    /** Prints each node's console port, and then the link that signs in, or how to get the console. */
    public void console() {
        out.println();
        out.println("Every node serves the console and the management API. While one is down, use another's port:");
        for (String region : cluster.settings().regions()) {
            out.println(cluster.in(region).stream()
                    .map(member -> "  " + member.name() + " " + member.consoleUrl())
                    .collect(Collectors.joining()));
        }
        if (!ConsoleSite.bundled().isBuilt()) {
            out.printf("%n%s%n%n", ConsoleSite.HOW_TO_BUILD);
            return;
        }
        out.printf(
                "%nOpen the console:%n%n    %s/console/#token=%s%n%n",
                cluster.members().getFirst().consoleUrl(), DemoCluster.OPERATOR_TOKEN);
    }

    private void howToCreate(String url) {
        out.printf(
                "The management API is at %s, with the account %s and the key %s. To create a database:%n",
                url, DemoAccount.NAME, DemoAccount.KEY);
        out.println("  bin/meridian database create shop" + urlOption(url));
        out.printf(
                "  curl -u %s:%s %s/v2/redis/database -d '{\"database_name\":\"blog\",\"primary_region\":\"%s\"}'%n",
                DemoAccount.NAME,
                DemoAccount.KEY,
                url,
                cluster.settings().regions().getFirst());
        out.println();
    }

    /** A call's reply and duration. */
    record Timed(String reply, long nanos) {
        /** A client call. */
        @FunctionalInterface
        interface Call {
            String make() throws IOException;
        }

        static Timed of(Call call) throws IOException {
            long started = System.nanoTime();
            String reply = call.make();
            return new Timed(reply, System.nanoTime() - started);
        }

        String millis() {
            return String.format(Locale.ROOT, "%.1f ms", nanos / 1e6);
        }
    }
}
