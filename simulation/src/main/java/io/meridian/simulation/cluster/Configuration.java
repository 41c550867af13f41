// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.cluster;

import io.meridian.engine.FeatureLevels;
import io.meridian.server.config.ConfigException;
import io.meridian.server.config.ConfigLoader;
import io.meridian.server.config.NodeConfig;
import io.meridian.simulation.plan.Action;
import io.meridian.simulation.plan.Plan;
import io.meridian.simulation.plan.Shape;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Writes the nodes' configuration file. */
public final class Configuration {
    public static final String DATABASE = "shop";
    public static final String DATABASE_TOKEN = "shop-token";
    public static final String PEER_SECRET = "simulation-peer-secret";
    public static final String API_KEY = "simulation-api-key";
    public static final String ISSUER = "https://login.example";
    public static final String CLIENT_ID = "meridian";
    public static final String DOMAIN = "example.com";
    public static final String OPERATORS_GROUP = "platform";

    /** The only port of the harness to which the queue may deliver. */
    public static final int RECEIVER_PORT = 3000;

    /** Of each node, in a plan with memory pressure. */
    public static final int MEMORY_BYTES = 2 << 20;

    /** The feature level at which a plan with an upgrade begins. */
    public static final int CAPPED_LEVEL = FeatureLevels.LEVEL_4;

    /** Of backups, if it is short. */
    public static final Duration RETENTION = Duration.ofSeconds(6);

    private final Plan plan;
    private final Shape shape;
    private final Path backups;
    private final String rebalancer;
    private final String encryption;
    private final Set<String> capped = new HashSet<>();

    Configuration(Plan plan, Path backups) {
        this.plan = plan;
        this.shape = plan.shape();
        this.rebalancer = plan.has(Action.REBALANCE)
                ? ", rebalance: false, rebalance-interval: 1s, replace-after: 3s, group-writes-per-second: 1"
                : "";
        this.backups = backups;
        this.encryption = plan.seed() % 2 == 0 ? "" : ", key-file: " + writeKey(backups.resolveSibling("backup-key"));
    }

    private static Path writeKey(Path file) {
        try {
            return Files.writeString(file, "0123456789abcdef".repeat(4));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Whether a machine's configuration holds the groups at {@link #CAPPED_LEVEL}. */
    public boolean isCapped(Machine machine) {
        return capped.contains(machine.name());
    }

    void cap(Machine machine) {
        capped.add(machine.name());
    }

    public void upgrade(Machine machine) {
        capped.remove(machine.name());
    }

    /** What a node does once its memory is full. */
    public enum FullMemory {
        EVICTS,
        SPILLS,
        REFUSES
    }

    /** Empty if the plan does not fill the memory. */
    public Optional<FullMemory> fullMemory() {
        return Optional.of(plan.tuning()
                        .oneOf(
                                "full memory",
                                List.of(FullMemory.EVICTS, FullMemory.EVICTS, FullMemory.SPILLS, FullMemory.REFUSES)))
                .filter(_ -> plan.has(Action.MEMORY_PRESSURE));
    }

    public boolean hasRightClocks() {
        return !plan.has(Action.CLOCK_SKEW);
    }

    /** Whether all clocks are ahead during the bootstrap. The first groups' time then stays ahead of later groups'. */
    public boolean startsAhead() {
        return plan.tuning().isRarely("clocks ahead at first", 5);
    }

    public boolean evicts() {
        return fullMemory().equals(Optional.of(FullMemory.EVICTS));
    }

    private boolean backsUpOften() {
        return plan.tuning().isRarely("frequent backups", plan.has(Action.BACK_UP_CLUSTER) ? 2 : 5);
    }

    /** A restore needs the backup that its plan has made. */
    public boolean hasShortRetention() {
        return backsUpOften() && !plan.has(Action.RESTORE_CLUSTER);
    }

    /** The settings that the plan's tuning and steps choose, as lines of YAML. */
    public List<String> drawnSettings() {
        List<String> lines = new ArrayList<>();
        BiConsumer<String, List<String>> draw =
                (name, values) -> lines.add(name + ": " + plan.tuning().oneOf(name, values));
        draw.accept("threads.event-loops", List.of("1", "1", "2"));
        draw.accept("timeouts.session-wait", List.of("50ms", "50ms", "0ms", "500ms"));
        draw.accept("timeouts.request", List.of("10s", "10s", "2s", "4s"));
        draw.accept("raft.relay", List.of("true", "true", "false"));

        draw.accept("raft.repair-bytes-per-second", List.of("64MiB", "4KiB"));
        draw.accept("backup.archive-interval", List.of("1s", "1s", "300ms"));
        if (backsUpOften()) {
            lines.add("backup.interval: 4s");
        }
        if (hasShortRetention()) {
            lines.add("backup.retention: " + RETENTION.toSeconds() + "s");
        }
        fullMemory().ifPresent(reaction -> {
            lines.add("limits.maxmemory: " + MEMORY_BYTES);
            lines.add("databases." + DATABASE + ".cold-values: " + (reaction == FullMemory.SPILLS));
        });
        if (evicts()) {
            draw.accept(
                    "limits.maxmemory-policy",
                    List.of("volatile-lru", "volatile-lfu", "volatile-ttl", "volatile-random"));
        }
        return lines;
    }

    /** @param listed the nodes under {@code regions} */
    NodeConfig of(String cluster, boolean isNew, Machine machine, Collection<Machine> listed) {
        boolean survivesRegion = shape.spread() == Shape.Spread.ALL
                && listed.stream().map(Machine::region).distinct().count()
                        == shape.regions().size();
        StringBuilder yaml = new StringBuilder("""
            cluster: %s
            node: %s
            data: %s
            initial-cluster-state: %s
            peer-secret: %s
            listen:
              resp: 0.0.0.0:%d
              rest: 0.0.0.0:%d
              console: 0.0.0.0:%d
              admin: 0.0.0.0:%d
            threads: {transport: nio}
            raft: {snapshot-interval: %ds, retained-log-bytes: %s, level-max: %d}
            backup: {folder: %s%s}
            placement: {empty-group-timeout: 5s, spread-metadata: %s%s}
            queue: {destinations: {allow: ["10.0.0.1:%d", "10.0.0.0/24:%d"]}, follow-redirects: true}
            management:
              token-key: simulation-0123456789-0123456789-0123456789
              accounts: {owner: {key: %s}}
              per-owner: {dedicated: 2}
              sign-in: {issuer: "%s", client-id: %s, domains: %s, groups: {%s: {operator-role: admin}}}
            databases:
              %s: {id: 0, home: %s, survive: %s, users: {default: {token: %s}}}
            regions:
            """.formatted(
                        cluster,
                        machine.name(),
                        machine.disk().folder(),
                        isNew ? "new" : "existing",
                        PEER_SECRET,
                        Machine.RESP_PORT,
                        Machine.REST_PORT,
                        Machine.CONSOLE_PORT,
                        Machine.ADMIN_PORT,
                        shape.snapshotSeconds(),
                        shape.retainsLog() ? "1GiB" : "0",
                        isCapped(machine) ? CAPPED_LEVEL : 0,
                        backups,
                        encryption,
                        shape.spread() != Shape.Spread.NONE,
                        rebalancer,
                        RECEIVER_PORT,
                        // No rule may open a node's own port.
                        Machine.ADMIN_PORT,
                        API_KEY,
                        ISSUER,
                        CLIENT_ID,
                        DOMAIN,
                        OPERATORS_GROUP,
                        DATABASE,
                        shape.regions().getFirst(),
                        survivesRegion ? "region" : "node",
                        DATABASE_TOKEN));
        for (String region : listed.stream().map(Machine::region).distinct().toList()) {
            boolean hasGroups =
                    shape.groups() > 1 && region.equals(shape.regions().getFirst());
            yaml.append(listed.stream()
                    .filter(node -> node.region().equals(region))
                    .map(node -> node.name() + ": \"" + node.peerAddress() + "\"")
                    .collect(Collectors.joining(
                            ", ",
                            "  " + region + ": {" + (hasGroups ? "groups: " + shape.groups() + ", " : "") + "nodes: {",
                            "}}\n")));
        }
        drawnSettings().forEach(line -> yaml.append(line).append('\n'));
        try {
            return ConfigLoader.parse(machine.name(), yaml.toString(), backups, Map.of())
                    .config();
        } catch (ConfigException invalid) {
            throw new IllegalStateException("the simulator's configuration is invalid:\n" + yaml, invalid);
        }
    }
}
