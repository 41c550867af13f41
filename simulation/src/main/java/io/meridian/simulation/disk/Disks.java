// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.disk;

import io.meridian.simulation.hooks.FileHandler;
import io.meridian.simulation.hooks.Hooks;
import io.meridian.simulation.runtime.Scheduler;
import io.meridian.simulation.runtime.SimulatedProcess;
import io.meridian.simulation.runtime.ThreadHooks;
import java.io.Closeable;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The files of one scenario: a disk for each machine, and the backup target. */
public final class Disks implements FileHandler, AutoCloseable {
    private final Scheduler scheduler;
    private final Path root;
    private final BackupTarget backupTarget;
    private final Disk backupDisk;
    private final Listener listener;
    private final Map<String, Disk> disks = new LinkedHashMap<>();
    // By file key: when the file was last opened for writing.
    private final Map<Object, FileTime> modified = new HashMap<>();
    private boolean isTracking;

    /** Hears of the nodes' files, on their threads. */
    public interface Listener {
        /** A node is about to take a durable step, or has taken one. It may be crashed meanwhile. */
        void reach(String failpoint);

        void backupOpened();

        void beforeDeletion(Path file);

        void violated(String evidence);
    }

    private final class OpenFile implements Opened, SimulatedProcess.Resource {
        private final Path path;
        private final FileDescriptor descriptor;
        private final Closeable owner;
        private final @Nullable Disk disk;
        private final @Nullable UnsyncedWrites unsynced;

        OpenFile(
                Path path,
                FileDescriptor descriptor,
                Closeable owner,
                @Nullable Disk disk,
                @Nullable UnsyncedWrites unsynced) {
            this.path = path;
            this.descriptor = descriptor;
            this.owner = owner;
            this.disk = disk;
            this.unsynced = unsynced;
        }

        @Override
        public void beforeWrite(long position, long length) throws IOException {
            scheduler.delay(0);
            if (disk != null && unsynced != null && unsynced.isOpen() && descriptor.valid()) {
                disk.write(unsynced, position, length);
            }
        }

        @Override
        public void beforeTruncate() {
            scheduler.delay(0);
            try {
                if (unsynced != null) {
                    unsynced.truncating();
                }
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        @Override
        public void sync() throws IOException {
            if (disk != null) {
                reach("sync", path);
                disk.sync(path, unsynced);
                reach("synced", path);
            }
        }

        @Override
        public boolean isOpen() {
            return descriptor.valid();
        }

        @Override
        public void release() {
            try {
                owner.close();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
    }

    public Disks(Scheduler scheduler, Path root, Listener listener) throws IOException {
        this.listener = listener;
        this.backupTarget = new BackupTarget(Files.createDirectories(root.resolve("backups")));
        this.scheduler = scheduler;
        this.root = Files.createDirectories(root);
        this.backupDisk =
                new Disk(scheduler, backupTarget.folder(), evidence -> listener.violated("a backup " + evidence));
    }

    public BackupTarget backupTarget() {
        return backupTarget;
    }

    /** Adds the disk of all processes with this name. */
    public Disk add(String machine) {
        Disk disk = new Disk(scheduler, root.resolve(machine), evidence -> listener.violated(machine + " " + evidence));
        disks.put(machine, disk);
        return disk;
    }

    @Override
    public @Nullable Opened opened(
            String path, FileDescriptor descriptor, Closeable owner, boolean isWritable, boolean syncsEachWrite)
            throws IOException {
        SimulatedProcess process = scheduler.currentProcess();
        if (isTracking || process.equals(scheduler.harness()) || !path.startsWith(root.toString())) {
            return null;
        }
        Path file = Path.of(path).normalize();
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        Disk disk = diskOf(file);
        if (isWritable
                && modified.put(attributes.fileKey(), FileTime.from(Hooks.currentInstant())) == null
                && disk != null) {
            disk.rules().created(file);
        }
        OpenFile open;
        if (disk == null) {
            open = new OpenFile(file, descriptor, owner, null, null);
        } else {
            isTracking = true;
            try {
                open = new OpenFile(
                        file,
                        descriptor,
                        owner,
                        disk,
                        syncsEachWrite ? null : disk.track(file, attributes, isWritable));
            } finally {
                isTracking = false;
            }
        }
        process.own(open);
        if (disk != null && !isWritable) {
            disk.requireReadable(attributes);
        }
        if (file.startsWith(backupTarget.folder())) {
            backupTarget.requireAvailable();
            if (backupTarget.isOfDatabase(file)) {
                listener.backupOpened();
                // Lets the step begin before the node opens the next file.
                scheduler.delay(TimeUnit.MILLISECONDS.toNanos(1));
            }
        }
        return open;
    }

    /** Null unless a node is using its own disk or the backup target. */
    private @Nullable Disk diskOf(Path path) {
        Disk own = disks.get(scheduler.currentProcess().name());
        if (own == null || isTracking) {
            return null;
        }
        if (path.startsWith(backupTarget.folder())) {
            return backupDisk;
        }
        return path.startsWith(own.folder()) ? own : null;
    }

    private void reach(String step, Path path) {
        listener.reach(step + " " + path);
    }

    /** Lets the simulator read files on a node's thread, without a switch or any other effect on the scenario. */
    public void unobserved(Runnable check) {
        boolean wasTracking = isTracking;
        isTracking = true;
        try {
            check.run();
        } finally {
            isTracking = wasTracking;
        }
    }

    private interface Change {
        void check(Disk disk) throws IOException;
    }

    /** Lets other threads run, and then checks the change, which follows without another switch. */
    private void before(String step, Path path, Change change) {
        Disk disk = diskOf(path);
        if (disk != null) {
            reach(step, path);
            scheduler.delay(0);
            isTracking = true;
            try {
                change.check(disk);
            } catch (IOException failed) {
                scheduler.fail(failed);
            } finally {
                isTracking = false;
            }
        }
    }

    @Override
    public void beforeCreation(Path path) {
        if (!Files.exists(path)) {
            before("create", path, disk -> disk.rules().created(path));
        }
    }

    @Override
    public void beforeRename(Path from, Path to) {
        before("rename", to, disk -> {
            disk.rules().beforeRename(from, to);
            disk.release(to);
        });
    }

    @Override
    public void beforeDeletion(Path path) {
        before("delete", path, disk -> {
            listener.beforeDeletion(path);
            disk.rules().beforeDeletion(path);
            disk.release(path);
        });
    }

    @Override
    public long freeBytes() {
        Disk disk = disks.get(scheduler.currentProcess().name());
        return disk == null ? Long.MAX_VALUE : disk.freeBytes();
    }

    @Override
    public FileTime lastModified(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        FileTime unknown = FileTime.from(ThreadHooks.START);
        return attributes.isRegularFile() ? modified.getOrDefault(attributes.fileKey(), unknown) : unknown;
    }

    /** Deletes a folder with its contents, if it exists. */
    public static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.toList().reversed()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        disks.values().forEach(Disk::wipe);
        backupDisk.wipe();
        delete(root);
    }
}
