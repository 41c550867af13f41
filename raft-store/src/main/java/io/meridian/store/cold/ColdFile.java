// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.cold;

import io.meridian.engine.Bytes;
import io.meridian.engine.cold.ColdRecord;
import io.meridian.engine.cold.ColdValueException;
import io.meridian.store.files.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The format of a file of cold values. It is append-only, and immutable once a snapshot links it.
 *
 * <pre>
 * file  = block*
 * block = length:i32 crc:i32 record*      the length and the CRC-32C of the records; see ColdRecord
 * </pre>
 *
 * <p>Each access opens the file, which costs little beside the disk. There are thus no descriptors to bound, and an
 * interrupted reader closes nobody else's channel.
 */
public final class ColdFile {
    static final int BLOCK_HEAD = 8;

    private static final String PREFIX = "cold-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "[0-9a-f]{16}");
    private static final int CHECKED_BYTES = 256 << 10;

    /** The file was read, and its content is wrong. */
    private static final class DamageException extends IOException {
        private static final long serialVersionUID = 1L;

        DamageException(String message) {
            super(message);
        }
    }

    private ColdFile() {}

    /** Whether a read failed for good: the record is changed or gone, rather than out of reach for now. */
    static boolean isDamage(ColdValueException failed, Path folder) {
        return failed.getCause() instanceof DamageException
                || (failed.getCause() instanceof NoSuchFileException && Files.isDirectory(folder));
    }

    public static String nameOf(long id) {
        return PREFIX + HexFormat.of().toHexDigits(id);
    }

    public static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /** The ids of the files in a folder, in ascending order. */
    public static List<Long> idsIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(ColdFile::isName)
                    .map(name -> HexFormat.fromHexDigitsToLong(name.substring(PREFIX.length())))
                    .sorted()
                    .toList();
        }
    }

    public static int checksumOf(Bytes bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), bytes.offset(), bytes.length());
        return (int) crc.getValue();
    }

    static ByteBuffer blockOf(List<Bytes> values) {
        int length = values.stream().mapToInt(Bytes::length).sum();
        ByteBuffer block =
                ByteBuffer.allocate(BLOCK_HEAD + length).putInt(length).putInt(0);
        values.forEach(value -> block.put(value.array(), value.offset(), value.length()));
        return block.putInt(Integer.BYTES, checksumOf(Bytes.of(block.array(), BLOCK_HEAD, length)))
                .flip();
    }

    /** Reads a record from its file in a folder, and verifies it; throws {@link ColdValueException}. */
    static Bytes read(Path folder, ColdRecord record) {
        Path path = folder.resolve(nameOf(record.file()));
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            Bytes bytes = Bytes.of(fill(ByteBuffer.allocate(record.length()), file, record.offset())
                    .array());
            if (checksumOf(bytes) != record.checksum()) {
                throw new DamageException("its checksum is wrong");
            }
            return bytes;
        } catch (IOException failed) {
            throw new ColdValueException(
                    "the cold value at byte " + record.offset() + " of " + path + " cannot be read: "
                            + FileErrors.text(failed),
                    failed);
        }
    }

    /** Reads a whole file, and returns what is wrong with it; empty if it is intact. */
    public static Optional<String> problemWith(Path path, long length) {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
            ByteBuffer buffer = ByteBuffer.allocate(Math.clamp(length, BLOCK_HEAD, CHECKED_BYTES));
            for (long at = 0; at < length; ) {
                long end = at
                        + BLOCK_HEAD
                        + fill(buffer.clear().limit(BLOCK_HEAD), file, at).getInt();
                int expected = buffer.getInt();
                at += BLOCK_HEAD;
                boolean hasValidLength = end > at && end <= length;
                CRC32C crc = new CRC32C();
                for (; hasValidLength && at < end; at += buffer.limit()) {
                    crc.update(fill(buffer.clear().limit((int) Math.min(buffer.capacity(), end - at)), file, at));
                }
                if (!hasValidLength || (int) crc.getValue() != expected) {
                    return Optional.of("it is damaged before byte " + at);
                }
            }
            return Optional.empty();
        } catch (IOException failed) {
            return Optional.of(FileErrors.text(failed));
        }
    }

    static ByteBuffer fill(ByteBuffer buffer, FileChannel file, long offset) throws IOException {
        while (buffer.hasRemaining()) {
            if (file.read(buffer, offset + buffer.position()) < 0) {
                throw new DamageException("the file is too short");
            }
        }
        return buffer.flip();
    }
}
