// SPDX-License-Identifier: Apache-2.0
package io.meridian.bench.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Which of the machine's cores servers run on, and which the load: set by {@code taskset}, numbered as Linux does.
 *
 * @param ofServers one for each node of a cluster; a server that is alone has them all. Empty where all share all
 * @param ofLoad for this process, and all else that it starts
 */
public record Cores(List<Integer> ofServers, List<Integer> ofLoad) {
    /** Everything runs wherever Linux puts it. */
    public static final Cores SHARED = new Cores(List.of(), List.of());

    /** A core for each of three nodes, and one for the load. */
    public static final int NEEDED = 4;

    private static final String ALLOWED = "Cpus_allowed_list:";

    // One for the whole process, as its own cores are.
    private static volatile Cores inUse = SHARED;

    /** Deals out the cores that this process may use; {@link #SHARED} where they are fewer than {@link #NEEDED}. */
    public static Cores dealt() throws IOException {
        return dealt(allowedTo(ProcessHandle.current().pid()));
    }

    static Cores dealt(List<Integer> all) {
        return all.size() < NEEDED
                ? SHARED
                : new Cores(all.subList(0, NEEDED - 1), all.subList(NEEDED - 1, all.size()));
    }

    static List<Integer> allowedTo(long pid) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + pid + "/status"), StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.startsWith(ALLOWED))
                .flatMap(line -> parse(line.substring(ALLOWED.length()).strip()).stream())
                .toList();
    }

    /** Reads a list such as {@code 0-3,8}, see cpuset(7). */
    static List<Integer> parse(String list) {
        return Arrays.stream(list.split(",", -1))
                .map(range -> range.split("-", -1))
                .flatMap(ends -> IntStream.rangeClosed(
                                Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]))
                        .boxed())
                .toList();
    }

    /** Moves this process to the load's cores, and has servers start on theirs from now on. */
    public void use() throws IOException, InterruptedException {
        moveToLoad(ProcessHandle.current().pid());
        inUse = this;
    }

    void moveToLoad(long pid) throws IOException, InterruptedException {
        if (ofLoad.isEmpty()) {
            return;
        }
        Process taskset = new ProcessBuilder(
                        "taskset", "--all-tasks", "--pid", "--cpu-list", text(ofLoad), Long.toString(pid))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        String complaint = new String(taskset.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        if (taskset.waitFor() != 0) {
            throw new IOException("the load cannot be given cores of its own: " + complaint.strip());
        }
    }

    static Cores inUse() {
        return inUse;
    }

    /** The command that starts a node of a cluster, counted from 0; one beyond the voters runs beside the load. */
    List<String> asNode(int node, List<String> command) {
        return node < ofServers.size() ? on(List.of(ofServers.get(node)), command) : command;
    }

    /** The command that starts a server which has what a whole cluster has. */
    List<String> asOnlyServer(List<String> command) {
        return ofServers.isEmpty() ? command : on(ofServers, command);
    }

    private static List<String> on(List<Integer> cores, List<String> command) {
        List<String> pinned = new ArrayList<>(List.of("taskset", "--cpu-list", text(cores)));
        pinned.addAll(command);
        return pinned;
    }

    /** A few words for the heading of a table. */
    public String description() {
        return ofServers.isEmpty()
                ? "servers and load on the same cores"
                : "each node on a core of its own (%s), the load on %s".formatted(text(ofServers), text(ofLoad));
    }

    private static String text(List<Integer> cores) {
        return cores.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
