// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.check;

import io.meridian.engine.Bytes;
import io.meridian.engine.apply.GroupState;
import io.meridian.metadata.Group;
import io.meridian.metadata.GroupId;
import io.meridian.metadata.NodeId;
import io.meridian.metadata.Topology;
import io.meridian.simulation.cluster.Cluster;
import io.meridian.simulation.cluster.Database;
import io.meridian.simulation.cluster.Invariant;
import io.meridian.simulation.cluster.Machine;
import io.meridian.simulation.disk.Disk;
import io.meridian.simulation.plan.Clients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that what must survive is synced: each entry when it is first applied, each write when it is acknowledged or
 * confirmed, and each record of a topic when a copy of it is deleted. No fault has to strike at the right moment.
 */
public final class DurabilityWatch {
    /** These have an entry's time and its random seed, which make it unique. */
    private static final int START_BYTES = 18;

    /** An entry commits in the configuration of its append. A change of voters appends two more. */
    private static final int RECENT_CONFIGURATIONS = 3;

    /** A leader may act on what the replicas have reported this long ago. */
    private static final long POLL_NANOS_MAX = TimeUnit.SECONDS.toNanos(8);

    private static final Pattern VALUE = Pattern.compile("\\(w\\d+\\)");
    private static final Pattern UUID = Pattern.compile("-\\p{XDigit}{4}-\\p{XDigit}{12}");
    private static final Pattern SEGMENTS = Pattern.compile("store/groups/[^/]+/topics/.+");

    private final Cluster cluster;
    private final History history;
    private final Predicate<Database> mayBeDeleted;
    // By group and leader. An old leader may still commit entries after a failover.
    private final Map<String, Map<String, List<List<String>>>> voters = new HashMap<>();
    // By value: the entries that have it.
    private final Map<String, List<Entry>> entries = new HashMap<>();
    private final Map<String, Write> records = new HashMap<>();
    // The entries that may revoke a right, with their text.
    private final Map<Entry, String> revoking = new LinkedHashMap<>();
    private final RestoreWatch restores;
    private long movedNanos;
    private long changingNanos;

    /** @param start its first bytes, in ISO 8859-1 */
    record Entry(String group, long incarnation, long index, long groupMillis, String start, long nanos) {}

    public DurabilityWatch(Cluster cluster, History history, Predicate<Database> mayBeDeleted) {
        this.mayBeDeleted = mayBeDeleted;
        this.cluster = cluster;
        this.history = history;
        this.restores = new RestoreWatch(history);
        history.reportTo(this);
    }

    /** Records that a group has entered another stage of a move. */
    void moved() {
        movedNanos = cluster.scheduler().nowNanos();
    }

    /** Records that a leader appends a configuration with these voters. */
    void configured(String group, List<String> names) {
        List<List<String>> recent = voters.computeIfAbsent(group, _ -> new TreeMap<>())
                .computeIfAbsent(cluster.scheduler().currentProcess().name(), _ -> new ArrayList<>());
        recent.remove(names);
        recent.add(names);
        if (recent.size() > RECENT_CONFIGURATIONS) {
            recent.removeFirst();
        }
    }

    /** Checks an entry that no replica has applied before. */
    Entry committed(String group, long index, Bytes bytes, GroupState after) {
        String text = new String(bytes.array(), bytes.offset(), bytes.length(), StandardCharsets.ISO_8859_1);
        Entry entry = new Entry(
                group,
                after.incarnation(),
                index,
                after.epochMillis(),
                text.substring(0, Math.min(START_BYTES, text.length())).replaceFirst("\0+\\z", ""),
                cluster.scheduler().nowNanos());
        restores.committed(entry, after);
        VALUE.matcher(text)
                .results()
                .forEach(value -> entries.computeIfAbsent(value.group(), _ -> new ArrayList<>())
                        .add(entry));
        if (text.contains("DELUSER")
                || text.contains("SETUSER")
                || UUID.matcher(text).find()) {
            revoking.put(entry, text);
        }
        changingNanos = cluster.topology().filter(Topology::isChanging).isPresent() ? entry.nanos() : changingNanos;
        List<List<String>> recent = voters.getOrDefault(group, Map.of()).values().stream()
                .flatMap(List::stream)
                .toList();
        if (!recent.isEmpty()
                && recent.reversed().stream()
                        .noneMatch(names -> 2
                                        * holders(entry, names.stream().map(cluster::machine))
                                                .count()
                                > names.size())) {
            throw Invariant.DURABILITY.violated(
                    "entry %d of group %s is applied, but of the voters %s only %s have synced it"
                            .formatted(
                                    index,
                                    group,
                                    recent.getLast(),
                                    holders(entry, cluster.machines().stream()).toList()));
        }
        return entry;
    }

    private static Stream<Machine> holders(Entry entry, Stream<Machine> machines) {
        return machines.filter(machine -> machine.disk().hasSynced(entry.group(), entry.index(), entry.start()));
    }

    /** The entry that has a value, unless there are several, or keys have moved since. */
    Optional<Entry> onlyEntryOf(String value) {
        return Optional.ofNullable(entries.get(value))
                .filter(all -> all.size() == 1)
                .map(List::getFirst)
                .filter(entry -> entry.nanos() > movedNanos);
    }

    boolean isSyncedIn(String region, Entry entry) {
        return holders(entry, cluster.machinesOf(region).stream()).findAny().isPresent();
    }

    void acknowledged(Write write) {
        if (!entries.containsKey(write.value())) {
            throw Invariant.DURABILITY.violated("no replica has applied " + write);
        }
        cluster.find(write.database().uuid())
                .ifPresent(database ->
                        restores.acknowledged(write, database.id(), entries.getOrDefault(write.value(), List.of())));
        if (write.kind() == Clients.TOPICS) {
            records.put(write.value(), write);
        }
    }

    /** Without read regions, WAITAOF counts replicas, so this only requires that many machines. */
    void confirmed(String value, int others) {
        List<Entry> copies = entries.getOrDefault(value, List.of());
        if (copies.stream().allMatch(entry -> entry.nanos() <= movedNanos)) {
            // The count may be that of another group.
            return;
        }
        List<Machine> holders = copies.stream()
                .flatMap(entry -> holders(entry, cluster.machines().stream()))
                .distinct()
                .toList();
        boolean countsRegions = copies.stream()
                .allMatch(entry -> cluster.regionsOf(entry.group()).size() > 1);
        // WAITAOF does not count the home, where a leader may commit an entry before it has synced it itself.
        Stream<String> homes = copies.stream()
                .flatMap(entry ->
                        cluster.topology().flatMap(known -> known.findGroup(GroupId.parse(entry.group()))).stream())
                .map(group -> group.home().name());
        long count = countsRegions
                ? Stream.concat(homes, holders.stream().map(Machine::region))
                        .distinct()
                        .count()
                : holders.size();
        if (count <= others && history.isUnbroken()) {
            throw Invariant.DURABILITY.violated(
                    "WAITAOF counts %d others for %s, but only %s have synced it".formatted(others, value, holders));
        }
    }

    /**
     * A revocation must survive the loss of a region: if its group has several, two have synced it. Half of the
     * replicas of one outside its home have, unless it needs no failover.
     */
    void revoked(String mark, long requestedNanos) {
        Entry earliest = revoking.keySet().stream()
                .filter(entry -> entry.nanos() >= requestedNanos
                        && revoking.getOrDefault(entry, "").contains(mark))
                .findFirst()
                .orElse(null);
        if (earliest != null
                && Math.max(movedNanos, changingNanos) < requestedNanos
                && history.breaksNanos().isEmpty()
                && cluster.regionsOf(earliest.group()).size() > 1
                && !survivesRegion(earliest)) {
            throw Invariant.DURABILITY.violated(
                    "a revocation is acknowledged, but only %s have synced entry %d of group %s"
                            .formatted(
                                    holders(earliest, cluster.machines().stream())
                                            .toList(),
                                    earliest.index(),
                                    earliest.group()));
        }
    }

    private boolean survivesRegion(Entry entry) {
        Optional<Group> group = cluster.topology()
                .filter(known -> !known.isChanging())
                .flatMap(known -> known.findGroup(GroupId.parse(entry.group())));
        return cluster.regions().stream()
                                .filter(region -> isSyncedIn(region, entry))
                                .count()
                        > 1
                && group.filter(known -> known.voters().stream()
                                .allMatch(voter ->
                                        regionOf(voter).equals(known.home().name())))
                        .map(known ->
                                known.nodes().stream()
                                        .collect(Collectors.groupingBy(this::regionOf))
                                        .entrySet()
                                        .stream()
                                        .anyMatch(region -> !region.getKey()
                                                        .equals(known.home().name())
                                                && 2
                                                                * holders(
                                                                                entry,
                                                                                region.getValue().stream()
                                                                                        .map(node -> cluster.machine(
                                                                                                node.name())))
                                                                        .count()
                                                        >= region.getValue().size()))
                        .orElse(true);
    }

    private String regionOf(NodeId node) {
        return cluster.machine(node.name()).region();
    }

    /** Requires another replica to have the acknowledged records of a segment that a node is about to delete. */
    public void beforeDeletion(Path file) {
        if (!history.breaksNanos().isEmpty()
                || !history.isUnbroken()
                || !file.toString().contains("/topics/")
                || !Files.isRegularFile(file)) {
            return;
        }
        Set<String> last = valuesIn(file);
        last.removeIf(value -> !records.containsKey(value)
                || mayBeDeleted.test(records.get(value).database()));
        for (Machine machine : cluster.machines()) {
            if (machine.disk().isUnmounted() || machine.hasLostDisk()) {
                return;
            }
            for (Path other : last.isEmpty()
                    ? Set.<Path>of()
                    : machine.disk().sizes(SEGMENTS).keySet()) {
                Path copy = machine.disk().folder().resolve(other);
                if (!copy.equals(file) && Files.isRegularFile(copy)) {
                    last.removeAll(valuesIn(copy));
                }
            }
        }
        if (!last.isEmpty()) {
            throw Invariant.LAST_COPY.violated("no other replica has " + last + " when a node deletes " + file);
        }
    }

    /** Requires most voters of a move's target to have the acknowledged records that its source is about to give up. */
    void beforeSweep(int database, String source, String target) {
        String files = "db-" + database + "-";
        Set<String> needed = recordsOf(files, source, cluster.machines());
        needed.retainAll(records.keySet());
        Predicate<List<Machine>> haveAll =
                machines -> recordsOf(files, target, machines).containsAll(needed);
        List<Machine> voters = cluster
                .topology()
                .filter(known -> !known.isChanging())
                .flatMap(known -> known.findGroup(GroupId.parse(target)))
                .stream()
                .flatMap(group -> group.voters().stream())
                .map(voter -> cluster.machine(voter.name()))
                .toList();
        List<Machine> lacking =
                voters.stream().filter(voter -> !haveAll.test(List.of(voter))).toList();
        if ((!haveAll.test(cluster.machines()) || (!lacking.isEmpty() && 2 * lacking.size() >= voters.size()))
                && cluster.machines().stream()
                        .noneMatch(machine ->
                                machine.hasLostDisk() || machine.disk().isUnmounted())) {
            throw Invariant.LAST_COPY.violated(
                    "group " + source + " gives up " + needed + ", of which " + lacking + " lack some in " + target);
        }
    }

    /** Requires enough of the voters that remain to have the records that all earlier ones had, or their entries. */
    void beforeRemoval(String group, Set<String> before, Set<String> after) {
        Set<String> needed = new TreeSet<>(records.keySet());
        before.forEach(name -> needed.retainAll(recordsOf("db-", group, List.of(cluster.machine(name)))));
        needed.removeIf(value ->
                entries.getOrDefault(value, List.of()).stream().anyMatch(entry -> entry.nanos() <= movedNanos));
        List<Machine> complete = after.stream()
                .map(cluster::machine)
                .filter(machine -> {
                    Set<String> own = recordsOf("db-", group, List.of(machine));
                    return needed.stream()
                            .allMatch(value -> own.contains(value)
                                    || entries.getOrDefault(value, List.of()).stream()
                                            .anyMatch(entry -> machine.disk().hasLogged(group, entry.start())));
                })
                .toList();
        // One suffices if a voter that leaves is down.
        boolean areAllUp =
                before.stream().allMatch(name -> cluster.machine(name).isServing());
        if (complete.size() < (areAllUp ? after.size() / 2 + 1 : 1)) {
            throw Invariant.LAST_COPY.violated("group %s goes from %s to %s, of which only %s have its records"
                    .formatted(group, before, after, complete));
        }
    }

    /**
     * The same while all voters respond: most of those that are wanted have every record of those that leave, except
     * recent ones that they have yet to apply.
     */
    void beforeOrderlyRemoval(String group, Set<String> leaving, List<String> wanted) {
        Set<String> needed =
                recordsOf("db-", group, leaving.stream().map(cluster::machine).toList());
        needed.retainAll(records.keySet());
        List<String> lacking = wanted.stream()
                .filter(name -> {
                    Set<String> own = recordsOf("db-", group, List.of(cluster.machine(name)));
                    return needed.stream()
                            .filter(value -> !own.contains(value))
                            .flatMap(value -> onlyEntryOf(value).stream())
                            .anyMatch(entry -> history.reads().appliedIndex(name, entry.incarnation()) > entry.index()
                                    || cluster.scheduler().nowNanos() - entry.nanos() > POLL_NANOS_MAX);
                })
                .toList();
        if (2 * lacking.size() >= wanted.size()) {
            throw Invariant.LAST_COPY.violated(
                    "group %s removes %s, although of %s, %s lack records".formatted(group, leaving, wanted, lacking));
        }
    }

    private static Set<String> recordsOf(String prefix, String group, List<Machine> machines) {
        Set<String> values = new TreeSet<>();
        for (Machine machine : machines) {
            machine.disk().sizes(SEGMENTS).keySet().stream()
                    .filter(file -> Disk.groupOf(file.getName(2)).equals(group)
                            && file.getFileName().toString().startsWith(prefix))
                    .forEach(file ->
                            values.addAll(valuesIn(machine.disk().folder().resolve(file))));
        }
        return values;
    }

    private static Set<String> valuesIn(Path file) {
        try {
            return VALUE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .results()
                    .map(MatchResult::group)
                    .collect(Collectors.toCollection(TreeSet::new));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
