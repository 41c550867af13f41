// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A small tmpfs for each node's data, which can be wiped or filled. */
public final class Disks implements AutoCloseable {
    /** Mounts are named with this prefix and the harness's pid, so that those of a killed harness can be found. */
    private static final String NAME = "meridian-chaos-";

    private static final Path MOUNTS = Path.of("/proc/mounts");

    /** The size of each disk, more than any run needs. Only written bytes use memory. */
    private static final long STANDARD_BYTES = 4L << 30;

    private static final Duration MOUNT_TIMEOUT = Duration.ofSeconds(20);

    private static final int FILL_TRIES = 50;

    private final Path folder;
    private final List<Path> mounted = new ArrayList<>();

    private Disks(Path folder) {
        this.folder = folder;
    }

    /** Mounts a disk for each node under the folder; empty if this process may not mount. */
    public static Optional<Disks> of(Path folder, List<String> nodes) throws IOException {
        if (!"root".equals(System.getProperty("user.name")) || !Files.exists(MOUNTS)) {
            return Optional.empty();
        }
        removeOrphans();
        Disks disks = new Disks(folder);
        try {
            for (String node : nodes) {
                disks.mount(disks.path(node));
            }
            return Optional.of(disks);
        } catch (IOException | RuntimeException e) {
            if (e instanceof IllegalStateException && disks.mounted.isEmpty()) {
                // Root in an unprivileged container may not mount either.
                return Optional.empty();
            }
            disks.close();
            throw e;
        }
    }

    private void mount(Path path) throws IOException {
        Files.createDirectories(path);
        String name = NAME + ProcessHandle.current().pid();
        // World-writable, because a node in a container runs as another user.
        run("mount", "-t", "tmpfs", "-o", "mode=0777,size=" + STANDARD_BYTES, name, path.toString());
        mounted.add(path);
    }

    private static void removeOrphans() throws IOException {
        for (String line : Files.readAllLines(MOUNTS)) {
            String[] fields = line.split(" ", 3);
            if (fields[0].startsWith(NAME)
                    && ProcessHandle.of(Long.parseLong(fields[0].substring(NAME.length())))
                            .isEmpty()) {
                unmount(fields[1]);
            }
        }
    }

    /** The host path of the node's data directory. */
    Path path(String node) {
        return folder.resolve(node);
    }

    /** Shrinks the node's disk so that at most {@code freeBytes} remain free. */
    public void fill(String node, long freeBytes) {
        try {
            FileStore disk = Files.getFileStore(path(node));
            Cluster.Exit exit;
            int tries = 0;
            do {
                exit = remount(node, disk.getTotalSpace() - disk.getUnallocatedSpace() + freeBytes);
                // The node keeps writing, and the remount fails if the data has outgrown the new size.
            } while (exit.status() != 0 && ++tries < FILL_TRIES);
            check(exit, "the disk of " + node + " cannot be filled");
        } catch (IOException e) {
            throw new UncheckedIOException("the disk of " + node + " cannot be filled", e);
        }
    }

    /** Restores the disk's normal size. */
    public void restoreSize(String node) {
        check(remount(node, STANDARD_BYTES), "the disk of " + node + " cannot be enlarged");
    }

    private Cluster.Exit remount(String node, long bytes) {
        // At least 1, because 0 means unlimited.
        String size = "remount,size=" + Math.max(1, bytes);
        return Cluster.Exit.of(
                new ProcessBuilder("mount", "-o", size, path(node).toString()), MOUNT_TIMEOUT);
    }

    /** Deletes the replicas of a region's groups from the disk of a node that is down. */
    public void deleteReplicas(String node, String region) {
        Path groups = path(node).resolve("store/groups");
        if (!Files.exists(groups)) {
            return; // the node was killed before it wrote anything
        }
        try (Stream<Path> replicas = Files.list(groups)) {
            for (Path replica : replicas.filter(
                            path -> path.getFileName().toString().contains(region))
                    .toList()) {
                Folders.delete(replica);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the disk of " + node + " cannot be emptied", e);
        }
    }

    /** Wipes the disk of a node that is down. */
    public void wipe(String node) {
        try (Stream<Path> files = Files.list(path(node))) {
            for (Path file : files.toList()) {
                Folders.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the disk of " + node + " cannot be emptied", e);
        }
    }

    /** Unmounts the disks and discards their content. The nodes must be down. */
    @Override
    public void close() {
        Cleanup.runAll(mounted, path -> unmount(path.toString()));
        mounted.clear();
    }

    /** Unmounts a disk, after any {@link Devices} file system on top of it. */
    private static void unmount(String path) {
        run("umount", "-l", path);
        if (Cluster.Exit.of(new ProcessBuilder("mountpoint", "-q", path), MOUNT_TIMEOUT)
                        .status()
                == 0) {
            run("umount", "-l", path);
        }
    }

    /** Runs a program that must succeed, and returns its output. */
    static String run(String... command) {
        Cluster.Exit exit = Cluster.Exit.of(new ProcessBuilder(command), MOUNT_TIMEOUT);
        check(exit, String.join(" ", command) + " failed");
        return exit.output();
    }

    private static void check(Cluster.Exit exit, String what) {
        if (exit.status() != 0) {
            throw new IllegalStateException(what + ": " + exit.output());
        }
    }
}
