// SPDX-License-Identifier: Apache-2.0
package io.meridian.simulation.disk;

import io.meridian.simulation.hooks.FileHandler;
import io.meridian.simulation.hooks.Hooks;
import io.meridian.simulation.plan.Trigger;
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
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The files of one scenario: a disk for each machine, and the backup target. */
public final class Disks implements FileHandler, AutoCloseable {
    private final Scheduler scheduler;
    private final Path root;
    private final boolean mayLosePower;
    private final BackupTarget backupTarget;
    private final BiConsumer<Trigger, String> triggers;
    private final Map<String, Disk> disks = new LinkedHashMap<>();
    // By file key: when the file was last opened for writing.
    private final Map<Object, FileTime> modified = new HashMap<>();
    private boolean isTracking;

    private final class OpenFile implements Opened, SimulatedProcess.Resource {
        private final FileDescriptor descriptor;
        private final Closeable owner;
        private final @Nullable Disk disk;
        private final @Nullable UnsyncedWrites unsynced;

        OpenFile(FileDescriptor descriptor, Closeable owner, @Nullable Disk disk, @Nullable UnsyncedWrites unsynced) {
            this.descriptor = descriptor;
            this.owner = owner;
            this.disk = disk;
            this.unsynced = unsynced;
        }

        @Override
        public void beforeWrite(long position, long length) throws IOException {
            scheduler.delay(0);
            if (unsynced != null && descriptor.valid()) {
                unsynced.add(position, length);
            }
        }

        @Override
        public void beforeTruncate() {
            scheduler.delay(0);
            if (unsynced != null) {
                unsynced.syncUpTo(unsynced.count());
            }
        }

        @Override
        public void sync() throws IOException {
            if (disk != null) {
                disk.sync(unsynced);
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

    /** @param mayLosePower whether to keep undo logs */
    public Disks(Scheduler scheduler, Path root, boolean mayLosePower, BiConsumer<Trigger, String> triggers)
            throws IOException {
        this.triggers = triggers;
        this.backupTarget = new BackupTarget(Files.createDirectories(root.resolve("backups")));
        this.scheduler = scheduler;
        this.root = Files.createDirectories(root);
        this.mayLosePower = mayLosePower;
    }

    public BackupTarget backupTarget() {
        return backupTarget;
    }

    /** Adds the disk of all processes with this name. */
    public Disk add(String machine) {
        Disk disk = new Disk(scheduler, root.resolve(machine), mayLosePower);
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
        Path file = Path.of(path);
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        if (isWritable) {
            modified.put(attributes.fileKey(), FileTime.from(Hooks.currentInstant()));
        }
        Disk disk = disks.get(process.name());
        OpenFile open;
        if (disk == null || !file.startsWith(disk.folder())) {
            open = new OpenFile(descriptor, owner, null, null);
        } else {
            isTracking = true;
            try {
                open = new OpenFile(
                        descriptor, owner, disk, syncsEachWrite ? null : disk.track(file, attributes, isWritable));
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
                triggers.accept(Trigger.BACKUP_OPENED, process.name());
                // Lets the step begin before the node opens the next file.
                scheduler.delay(TimeUnit.MILLISECONDS.toNanos(1));
            }
        }
        return open;
    }

    @Override
    public void beforeChange() {
        if (!scheduler.currentProcess().equals(scheduler.harness())) {
            triggers.accept(Trigger.FILE_CHANGING, scheduler.currentProcess().name());
            scheduler.delay(0);
        }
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
        delete(root);
    }
}
