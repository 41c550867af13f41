// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.Bytes;
import io.meridian.engine.Threshold;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The files of one group in a backup target, each with a checksum of its name and content. Thread-safe.
 *
 * <pre>
 * cluster/group/incarnation/backups/id/description     the manifest, written last; see Backup
 *                                     /snapshot-n      a snapshot, split into parts
 *                                     /entries-n       from the snapshot up to the backup's index; see EntryPack
 *                                     /sleepers        the files of sleeping databases that it needs
 *                                     /segments        the segments of topics that it needs
 *                          /sleeping/file-n            the files of sleeping databases, shared; see SleeperFile
 *                          /segments/upload-n          the pieces of segments, shared; see StoredSegment
 *                          /log/segment                the archive; see {@code ArchiveSegment}
 *                          /end/marker                 where the archive ends; see {@code ArchiveSegment}
 *                          /epochs/marker              which history is current; see EpochMarker
 *                          /origin/marker              which cluster it belongs to; see Origin
 *
 * file = "MERIDBAK" format:u8 content crc:i32    crc = CRC32C of the name from the incarnation on, and all prior bytes
 * </pre>
 */
public final class GroupFiles {
    /**
     * Limit (backups): Entries buffered for a group's archive | {FILE_BYTES} plus one entry | They are sent; while the
     * target is unavailable, no more are read
     *
     * <p>Limit (backups): Concurrent backups, per node | One, with {FILE_BYTES} in memory | The others wait
     *
     * <p>The approximate size of a file: few requests for a large state, and little memory for each.
     */
    static final Threshold FILE_BYTES = new Threshold("backup file bytes", 8 << 20, 16 << 10);

    private static final long MAGIC = 0x4d4552494442414bL;
    private static final byte FORMAT = 1;
    private static final int HEAD_BYTES = Long.BYTES + 1;
    private static final Pattern OF_GROUP = Pattern.compile("(.+?)/[0-9a-f]{16}/(?:backups|log)/.*");

    private final Target target;
    private final String group;
    private final String folder;

    public GroupFiles(Target target, String cluster, String group) {
        this.target = target;
        this.group = group;
        this.folder = cluster + "/" + group + "/";
    }

    /** The groups of a cluster that have files in the target. */
    public static SortedSet<String> groups(Target target, String cluster) throws IOException {
        SortedSet<String> groups = new TreeSet<>();
        for (String name : target.list(cluster + "/")) {
            Matcher file = OF_GROUP.matcher(name);
            if (file.matches()) {
                groups.add(file.group(1));
            }
        }
        return groups;
    }

    /** Whether these bytes begin as such a file does. */
    public static boolean hasMagic(byte[] file) {
        return file.length >= HEAD_BYTES && ByteBuffer.wrap(file).getLong() == MAGIC;
    }

    static String folderOf(long incarnation) {
        return HexFormat.of().toHexDigits(incarnation) + "/";
    }

    public String group() {
        return group;
    }

    public void put(String name, Bytes content) throws IOException {
        ByteBuffer file = ByteBuffer.allocate(HEAD_BYTES + content.length() + Integer.BYTES);
        file.putLong(MAGIC).put(FORMAT).put(content.array(), content.offset(), content.length());
        file.putInt(checksum(name, file.array()));
        target.put(folder + name, file.array());
    }

    /**
     * A file's content; throws {@link UnusableException} if it is missing, damaged, or was written under another name.
     */
    public Bytes get(String name) throws IOException {
        byte[] file;
        try {
            file = target.get(folder + name);
        } catch (NoSuchFileException _) {
            throw new UnusableException(folder + name + " is missing");
        }
        int length = file.length - HEAD_BYTES - Integer.BYTES;
        if (length < 0 || ByteBuffer.wrap(file).getInt(HEAD_BYTES + length) != checksum(name, file)) {
            throw new UnusableException(folder + name + " is damaged: its checksum does not match its content");
        }
        if (file[Long.BYTES] != FORMAT) {
            throw new UnusableException(folder + name + " was written by a newer version of Meridian");
        }
        return Bytes.of(file, HEAD_BYTES, length);
    }

    /** Whether a file is encrypted as a new one would be; throws {@link UnusableException} if it is missing. */
    public boolean hasCurrentKey(String name) throws IOException {
        try {
            return target.hasCurrentKey(folder + name);
        } catch (NoSuchFileException _) {
            throw new UnusableException(folder + name + " is missing");
        }
    }

    /** Why a file is unusable; empty if it is intact. */
    Optional<String> errorOf(String name) throws IOException {
        try {
            var _ = get(name);
            return Optional.empty();
        } catch (UnusableException unusable) {
            return Optional.of(String.valueOf(unusable.getMessage()));
        }
    }

    boolean isIntact(String name) throws IOException {
        return errorOf(name).isEmpty();
    }

    private static int checksum(String name, byte[] file) {
        CRC32C sum = new CRC32C();
        sum.update(name.getBytes(StandardCharsets.UTF_8));
        sum.update(file, 0, file.length - Integer.BYTES);
        return (int) sum.getValue();
    }

    /** Lists the files below one of the group's folders, given with its trailing slash; an empty name lists all. */
    public List<String> list(String below) throws IOException {
        return target.list(folder + below);
    }

    public void delete(String name) throws IOException {
        target.delete(folder + name);
    }

    @Override
    public String toString() {
        return target + "/" + folder;
    }
}
