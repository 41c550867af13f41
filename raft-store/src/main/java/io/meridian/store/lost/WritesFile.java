// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

/**
 * The file with all lost writes of a folder. It gets its name once it is complete.
 *
 * <pre>
 * file   = header (length:i32 crc32c:i32 record)* 0:i32
 * record = index:varint origin:i64 sequence:i64 position:varint item
 * </pre>
 */
final class WritesFile {
    static final String NAME = "writes";
    private static final byte[] HEADER = "meridian lost writes 1\n".getBytes(StandardCharsets.US_ASCII);

    private WritesFile() {}

    /** Receives each write with the index of its entry, 0 if unknown. */
    interface Visitor<E extends Exception> {
        void visit(LostWrite write, long index) throws E;
    }

    /** Reads the file of a folder; fails at the first record that is damaged. */
    static <E extends Exception> void read(Path folder, Visitor<E> visitor) throws IOException, E {
        Path path = folder.resolve(NAME);
        long size = Files.size(path);
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(path)))) {
            if (!Arrays.equals(in.readNBytes(HEADER.length), HEADER)) {
                throw new IOException(path + " is damaged, or was written by a newer version");
            }
            for (int length = in.readInt(); length != 0; length = in.readInt()) {
                int checksum = in.readInt();
                byte[] record = in.readNBytes(Math.clamp(Math.min(length, size), 0, Integer.MAX_VALUE));
                if (record.length != length || checksum(record) != checksum) {
                    throw new IOException(path + " is damaged: a record does not match its checksum");
                }
                ByteReader fields = new ByteReader(Bytes.of(record));
                long index = fields.varint();
                LostWrite.Id id = new LostWrite.Id(fields.i64(), fields.i64(), (int) fields.varint());
                visitor.visit(LostWrite.read(id, fields), index);
            }
            if (in.read() >= 0) {
                throw new IOException(path + " is damaged: it has bytes after its end");
            }
        } catch (EOFException truncated) {
            throw new IOException(path + " is damaged: it is truncated", truncated);
        }
    }

    /** Replaces the file of a folder atomically. It keeps its modification time, by which folders are ordered. */
    static void rewrite(Path folder, UnaryOperator<LostWrite> change) throws IOException {
        FileTime modified = Files.getLastModifiedTime(folder.resolve(NAME));
        Writer writer = new Writer(folder);
        try (writer) {
            WritesFile.<IOException>read(folder, (write, index) -> writer.add(change.apply(write), index));
            writer.end();
            Files.setLastModifiedTime(writer.partial, modified);
            writer.publish();
        } finally {
            Files.deleteIfExists(writer.partial);
        }
    }

    private static int checksum(byte[] record) {
        CRC32C sum = new CRC32C();
        sum.update(record);
        return (int) sum.getValue();
    }

    /** Writes the file. Not thread-safe. */
    static final class Writer implements Closeable {
        private final Path partial;
        private final FileOutputStream file;
        private final DataOutputStream out;

        Writer(Path folder) throws IOException {
            this.partial = folder.resolve(NAME + ".tmp");
            this.file = new FileOutputStream(partial.toFile());
            this.out = new DataOutputStream(new BufferedOutputStream(file));
            out.write(HEADER);
        }

        void add(LostWrite write, long index) throws IOException {
            Bytes item = write.item();
            ByteWriter fields = new ByteWriter(item.length() + 32);
            fields.varint(index);
            fields.i64(write.id().origin());
            fields.i64(write.id().sequence());
            fields.varint(write.id().position());
            fields.raw(item.array(), item.offset(), item.length());
            byte[] record = fields.toArray();
            out.writeInt(record.length);
            out.writeInt(checksum(record));
            out.write(record);
        }

        void finish() throws IOException {
            end();
            publish();
        }

        private void end() throws IOException {
            out.writeInt(0);
            out.flush();
        }

        private void publish() throws IOException {
            file.getFD().sync();
            Files.move(partial, partial.resolveSibling(NAME), StandardCopyOption.ATOMIC_MOVE);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
