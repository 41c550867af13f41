// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.segment;

import io.meridian.store.log.Folders;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/** A folder of segments on the real file system. The folder is created with its first file. */
final class FileSystemDisk implements SegmentDisk {
    /** The JDK passes each read through a direct buffer of its size, which the thread then keeps. */
    private static final int READ_BYTES_MAX = 256 << 10;

    /**
     * Limit (segments): Concurrent syncs of files, per snapshot | {CONCURRENT_SYNCS} | They wait
     *
     * <p>Concurrent syncs share the file system's journal commits, and the round trips of a network volume.
     */
    private static final int CONCURRENT_SYNCS = 16;

    private final Path folder;
    private final OpenFiles openFiles;
    private volatile boolean isFolderSynced;
    private volatile boolean isClosed;

    private interface Operation {
        void run(FileChannel channel) throws IOException;
    }

    FileSystemDisk(Path folder, OpenFiles openFiles) {
        this.folder = folder;
        this.openFiles = openFiles;
    }

    @Override
    public List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    @Override
    public long size(String name) throws IOException {
        return Files.size(resolve(name));
    }

    @Override
    public void read(String name, long position, byte[] into, int length) throws IOException {
        use(name, false, channel -> {
            int done = 0;
            while (done < length) {
                ByteBuffer part = ByteBuffer.wrap(into, done, Math.min(length - done, READ_BYTES_MAX));
                done += readSome(channel, part, position + done);
            }
        });
    }

    private static int readSome(FileChannel channel, ByteBuffer into, long position) throws IOException {
        int count;
        try {
            count = channel.read(into, position);
        } catch (ClosedChannelException interrupted) {
            throw interrupted;
        } catch (IOException failed) {
            throw new UnreadableException(failed.toString());
        }
        if (count < 0) {
            throw new UnreadableException("the file ends before byte " + position);
        }
        return count;
    }

    @Override
    public void write(String name, long position, ByteBuffer bytes) throws IOException {
        use(name, true, channel -> {
            long at = position;
            while (bytes.hasRemaining()) {
                at += channel.write(bytes, at);
            }
        });
    }

    @Override
    public void sync(String name) throws IOException {
        use(name, false, channel -> {
            try {
                channel.force(false);
            } catch (ClosedChannelException interrupted) {
                throw interrupted;
            } catch (IOException failed) {
                throw new SyncFailedException(failed.toString());
            }
        });
    }

    @Override
    public int concurrentSyncs() {
        return CONCURRENT_SYNCS;
    }

    private void use(String name, boolean mayCreate, Operation operation) throws IOException {
        Path file = resolve(name);
        FileChannel idle = openFiles.take(file);
        FileChannel channel = idle != null ? idle : open(file, mayCreate);
        try {
            operation.run(channel);
        } finally {
            openFiles.giveBack(file, channel);
            if (isClosed) {
                openFiles.close(file);
            }
        }
    }

    private FileChannel open(Path file, boolean mayCreate) throws IOException {
        try {
            return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        } catch (NoSuchFileException _) {
            if (!mayCreate) {
                throw new UnreadableException("the file does not exist");
            }
        }
        if (!Files.isDirectory(folder)) {
            createFolder();
        }
        return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
    }

    /** Creates no parent, because the replica's directory may just have been removed. */
    private void createFolder() throws IOException {
        try {
            Files.createDirectory(folder);
        } catch (FileAlreadyExistsException exists) {
            if (!Files.isDirectory(folder)) {
                throw exists;
            }
        }
        // After a power failure, the folder shows that the replica's log may have records.
        syncNames();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        openFiles.close(resolve(from));
        openFiles.close(resolve(to));
        Files.move(resolve(from), resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void delete(String name) throws IOException {
        openFiles.close(resolve(name));
        Files.deleteIfExists(resolve(name));
    }

    @Override
    public void syncNames() throws IOException {
        requireOpen();
        Folders.sync(folder);
        if (!isFolderSynced) {
            Folders.sync(folder.resolve(".."));
            isFolderSynced = true;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        openFiles.closeAllIn(folder);
    }

    @Override
    public String path(String name) {
        return folder.resolve(name).toString();
    }

    private Path resolve(String name) throws IOException {
        requireOpen();
        return folder.resolve(name);
    }

    private void requireOpen() throws IOException {
        if (isClosed) {
            throw new IOException("the replica with the folder " + folder + " is closed");
        }
    }
}
