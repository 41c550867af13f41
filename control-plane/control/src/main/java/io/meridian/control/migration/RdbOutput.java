// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.migration;

import io.meridian.engine.Bytes;
import io.meridian.engine.rdb.Crc64;
import io.meridian.engine.rdb.RdbFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * Writes an RDB file, whole or with a header that is known only at the end. The file is renamed into place once
 * it is complete and synced. Not thread-safe.
 */
public final class RdbOutput implements Closeable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final Path path;
    private final Path folder;
    private final Path partial;
    private final FileChannel file;

    public RdbOutput(Path path) throws IOException {
        this.path = path;
        this.folder = Objects.requireNonNull(path.toAbsolutePath().getParent());
        if (Files.notExists(folder)) {
            throw new NoSuchFileException(folder.toString());
        }
        this.partial = Files.createTempFile(folder, "export-", ".partial");
        partial.toFile().deleteOnExit();
        this.file = FileChannel.open(partial, StandardOpenOption.READ, StandardOpenOption.WRITE)
                .position(RdbFile.HEAD_BYTES);
    }

    /** The stream for everything between the header and the checksum; unbuffered, and must not be closed. */
    public OutputStream body() {
        return Channels.newOutputStream(file);
    }

    /** The stream for a whole file, which {@link #finish()} ends; unbuffered, and must not be closed. */
    OutputStream whole() throws IOException {
        return Channels.newOutputStream(file.position(0));
    }

    public void finish(byte[] header) throws IOException {
        Channels.newOutputStream(file.position(0)).write(header);
        long checksum = checksumOf(Channels.newInputStream(file.position(0)));
        Channels.newOutputStream(file)
                .write(ByteBuffer.allocate(Long.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(checksum)
                        .array());
        finish();
    }

    void finish() throws IOException {
        file.force(true);
        file.close();
        Files.move(partial, path, StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel names = FileChannel.open(folder)) {
            names.force(true);
        }
    }

    private static long checksumOf(InputStream in) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long checksum = 0;
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            checksum = Crc64.of(checksum, Bytes.of(buffer, 0, count));
        }
        return checksum;
    }

    /** Removes the file unless it was finished. */
    @Override
    public void close() throws IOException {
        try (file) {
            Files.deleteIfExists(partial);
        }
    }
}
