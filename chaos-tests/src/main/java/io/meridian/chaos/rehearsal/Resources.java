// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.rehearsal;

import io.meridian.chaos.check.Verdict;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Samples of what the nodes hold during a soak test. A CSV file gets each node's, but only their sums are judged,
 * because databases and leaderships move between nodes.
 */
final class Resources {
    private static final int MIB = 1 << 20;

    private enum Resource {
        HEAP_MIB(16),
        THREADS(4),
        DESCRIPTORS(16),
        DISK_MIB(128);

        /** The growth that counts as noise. */
        private final long slack;

        Resource(long slack) {
            this.slack = slack;
        }
    }

    private final InstalledCluster cluster;
    private final Path file;
    private final Map<Resource, List<Long>> samples = new EnumMap<>(Resource.class);

    Resources(InstalledCluster cluster, Path file) throws IOException {
        this.cluster = cluster;
        this.file = Files.writeString(file, "time,node,heap_mib,threads,descriptors,disk_mib\n");
    }

    void sample() throws IOException {
        Map<Resource, Long> sums = new EnumMap<>(Resource.class);
        for (String node : cluster.running()) {
            String metrics = cluster.admin().metrics(cluster.address(node, "ADMIN"));
            StringBuilder line = new StringBuilder(Instant.now() + "," + node);
            for (Resource resource : Resource.values()) {
                long value = (long)
                        switch (resource) {
                            case HEAP_MIB -> AdminPorts.sum(metrics, "jvm_memory_used_bytes{area=\"heap\"") / MIB;
                            case THREADS -> AdminPorts.sum(metrics, "jvm_threads_live_threads");
                            case DESCRIPTORS -> AdminPorts.sum(metrics, "process_files_open_files");
                            case DISK_MIB -> (double) bytesIn(cluster.dataOf(node)) / MIB;
                        };
                sums.merge(resource, value, Long::sum);
                line.append(',').append(value);
            }
            Files.writeString(file, line + "\n", StandardOpenOption.APPEND);
        }
        sums.forEach((resource, sum) ->
                samples.computeIfAbsent(resource, _ -> new ArrayList<>()).add(sum));
    }

    /** One verdict for each resource. */
    Map<String, Verdict> judge() {
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        samples.forEach((resource, sums) -> verdicts.put(
                "plateau of " + resource.name().toLowerCase(Locale.ROOT),
                Plateau.judge("the sum of all nodes", sums, resource.slack)));
        return verdicts;
    }

    /** Counts a file with several links once, because snapshots link to the files of cold values and topics. */
    private static long bytesIn(Path folder) throws IOException {
        Map<Object, Long> sizes = new HashMap<>();
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                if (failure instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE; // the node has deleted it meanwhile
                }
                throw failure;
            }
        });
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
