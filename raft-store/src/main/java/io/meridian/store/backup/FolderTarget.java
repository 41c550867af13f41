// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.store.log.Folders;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Stores backups in a folder. The folder is never created here: if it is missing, a volume is not mounted, and writing
 * would fill the underlying disk.
 */
public final class FolderTarget implements Target {
    /**
     * Limit (backups): Writes to a backup folder | Until {RESERVE_BYTES} is free there | The target counts as
     * unavailable
     *
     * <p>The node's own data may share the disk; this is twice what its replicas require.
     */
    private static final long RESERVE_BYTES = 1L << 30;

    private final Path root;
    private final long reserveBytes;

    public FolderTarget(Path root) {
        this(root, RESERVE_BYTES);
    }

    FolderTarget(Path root, long reserveBytes) {
        this.root = root.toAbsolutePath().normalize();
        this.reserveBytes = reserveBytes;
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        requireRoot();
        if (Files.getFileStore(root).getUsableSpace() - content.length < reserveBytes) {
            throw new IOException("less than " + (reserveBytes >> 20) + " MiB would be left free in " + root);
        }
        Path file = root.resolve(name);
        Path folder = Objects.requireNonNull(file.getParent());
        createDurably(folder);
        // Two nodes may write the same name concurrently.
        Path temporary = root.resolve(name + "."
                + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()) + ".tmp");
        try {
            try (FileChannel out =
                    FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                Channels.newOutputStream(out).write(content);
                out.force(true);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(temporary);
        }
        Folders.sync(folder);
    }

    /** Creates a folder below the root, and any missing parents, durably. */
    private void createDurably(Path folder) throws IOException {
        if (!folder.equals(root) && !Files.isDirectory(folder)) {
            Path parent = Objects.requireNonNull(folder.getParent());
            createDurably(parent);
            Files.createDirectories(folder);
            Folders.sync(parent);
        }
    }

    private void requireRoot() throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException("there is no folder " + root + ": create it, or mount its volume");
        }
    }

    @Override
    public byte[] get(String name) throws IOException {
        requireRoot();
        return Files.readAllBytes(root.resolve(name));
    }

    @Override
    public List<String> list(String folder) throws IOException {
        requireRoot();
        List<String> names = new ArrayList<>();
        addNames(root.resolve(folder), "", names);
        return names;
    }

    private static void addNames(Path folder, String prefix, List<String> names) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                if (Files.isDirectory(file)) {
                    addNames(file, prefix + file.getFileName() + "/", names);
                } else {
                    names.add(prefix + file.getFileName());
                }
            }
        } catch (NoSuchFileException _) {
            // Nothing was stored there yet, or another node has deleted it meanwhile; either way it has no files.
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Path file = root.resolve(name);
        Files.deleteIfExists(file);
        try {
            for (Path folder = file.getParent(); folder != null && !folder.equals(root); folder = folder.getParent()) {
                Files.deleteIfExists(folder);
            }
        } catch (DirectoryNotEmptyException _) {
            // A folder is deleted only with its last file.
        }
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root.toString();
    }
}
