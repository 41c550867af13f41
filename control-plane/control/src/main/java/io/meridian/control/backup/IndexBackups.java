// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup;

import io.meridian.engine.Bytes;
import io.meridian.store.Replica;
import io.meridian.store.backup.GroupFiles;
import io.meridian.store.backup.Target;
import io.meridian.store.backup.UnusableException;
import io.meridian.store.files.FileErrors;
import io.meridian.store.log.Folders;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of one group's search indexes in the backup target, which spare a restore the linking of their graphs.
 *
 * <p>A node reconciles any files with its keys, so the latest copy serves every restore point. It is never required: an
 * index whose copy is missing or damaged is built from the keys. Files are immutable, and are uploaded once.
 *
 * <pre>
 * cluster/_indexes/group/index/contents     the names of the parts, one per line; written last
 *                             /file@id@n    a part; the id tells files of the same name from different nodes apart
 * </pre>
 */
public final class IndexBackups {
    private static final Logger LOG = LoggerFactory.getLogger(IndexBackups.class);
    private static final int PART_BYTES = 8 << 20;
    /** Lucene's footer: a magic number, an algorithm, and the CRC32 of all bytes before it as a long. */
    private static final int FOOTER_BYTES = 16;

    private static final int FOOTER_MAGIC = 0xC02893E8;
    private static final String CONTENTS = "/contents";
    private static final Pattern PART = Pattern.compile("(\\w[\\w-]*/\\w[\\w.]*)@[0-9a-f]+@\\d+");

    private final GroupFiles files;

    /** The indexes of a running node. */
    public interface Local {
        /** The files of each index of a replica that is worth saving. The last one makes the others count. */
        Stream<List<Path>> filesOf(Replica replica, Duration retention) throws IOException;
    }

    IndexBackups(Target target, String cluster, String group) {
        // Region names contain no underscore.
        this.files = new GroupFiles(target, cluster, "_indexes/" + group);
    }

    /** The folder in a node's data folder that has a folder for each index. */
    public static Path rootIn(Path data) {
        return data.resolve("indexes").toAbsolutePath().normalize();
    }

    /** Makes these indexes the group's only ones in the target. */
    void save(Stream<List<Path>> indexes) throws IOException {
        Set<String> stored = Set.copyOf(files.list(""));
        Set<String> unused = new TreeSet<>(stored);
        for (Iterator<List<Path>> all = indexes.iterator(); all.hasNext(); ) {
            List<Path> index = all.next();
            String folder = index.getFirst()
                    .getName(index.getFirst().getNameCount() - 2)
                    .toString();
            try {
                save(folder, index, stored).forEach(unused::remove);
                unused.remove(folder + CONTENTS);
            } catch (NoSuchFileException _) {
                // A merge has just replaced a file, so the earlier copy stays.
                unused.removeIf(name -> name.startsWith(folder + "/"));
            }
        }
        for (String name : unused) {
            files.delete(name);
        }
    }

    private List<String> save(String folder, List<Path> index, Set<String> stored) throws IOException {
        boolean mayShare = stored.contains(folder + CONTENTS) && files.hasCurrentKey(folder + CONTENTS);
        List<String> parts = new ArrayList<>();
        Map<Path, FileChannel> open = new LinkedHashMap<>();
        try {
            // An open file stays readable if a merge deletes it.
            for (Path file : index) {
                open.put(file, FileChannel.open(file));
            }
            for (Map.Entry<Path, FileChannel> file : open.entrySet()) {
                FileChannel in = file.getValue();
                // Lucene's files end with their checksum.
                byte[] id = read(in, Math.max(0, in.size() - Integer.BYTES));
                String prefix = folder + "/" + file.getKey().getFileName() + "@"
                        + HexFormat.of().formatHex(id) + Long.toHexString(in.size()) + "@";
                for (long offset = 0; offset < in.size(); offset += PART_BYTES) {
                    String part = prefix + offset / PART_BYTES;
                    if (!mayShare || !stored.contains(part)) {
                        files.put(part, Bytes.of(read(in, offset)));
                    }
                    parts.add(part);
                }
            }
        } finally {
            for (FileChannel in : open.values()) {
                in.close();
            }
        }
        files.put(folder + CONTENTS, Bytes.of(String.join("\n", parts)));
        return parts;
    }

    private static byte[] read(FileChannel in, long offset) throws IOException {
        return Channels.newInputStream(in.position(offset)).readNBytes(PART_BYTES);
    }

    /** Writes the intact indexes into the root folder of a node that is not running. */
    void restore(Path root) throws IOException {
        for (String index : savedIndexes()) {
            Path folder = root.resolve(index);
            Folders.deleteAll(folder);
            try {
                Files.createDirectories(folder);
                read(partsOf(index), file -> Files.newOutputStream(root.resolve(file)));
            } catch (IOException unusable) {
                LOG.warn("the index in {} will be built from the keys: {}", folder, FileErrors.text(unusable));
                Folders.deleteAll(folder);
            }
        }
    }

    /** Reads all indexes as a restore does, and describes each that it would leave out. */
    List<String> check() throws IOException {
        List<String> problems = new ArrayList<>();
        for (String index : savedIndexes()) {
            List<String> parts = List.of();
            try {
                parts = partsOf(index);
                read(parts, _ -> OutputStream.nullOutputStream());
            } catch (UnusableException unusable) {
                // A running cluster may have replaced or deleted the copy meanwhile.
                boolean isCurrent = savedIndexes().contains(index) && (parts.isEmpty() || parts.equals(partsOf(index)));
                if (isCurrent) {
                    problems.add("an index must be rebuilt from its keys: " + unusable.getMessage() + ". Delete "
                            + files + index + ", and the next backup uploads it again");
                }
            }
        }
        return problems;
    }

    private List<String> savedIndexes() throws IOException {
        return files.list("").stream()
                .filter(name -> name.matches("\\w[\\w-]*" + CONTENTS))
                .map(name -> name.substring(0, name.indexOf('/')))
                .toList();
    }

    private List<String> partsOf(String index) throws IOException {
        return files.get(index + CONTENTS).toString().lines().toList();
    }

    private interface Destination {
        OutputStream create(String file) throws IOException;
    }

    private void read(List<String> parts, Destination destination) throws IOException {
        Map<String, List<String>> byFile = new LinkedHashMap<>();
        for (String name : parts) {
            Matcher part = PART.matcher(name);
            if (!part.matches()) {
                throw new UnusableException("not a part of an index: " + name);
            }
            byFile.computeIfAbsent(part.group(1), _ -> new ArrayList<>()).add(name);
        }
        for (Map.Entry<String, List<String>> file : byFile.entrySet()) {
            try (OutputStream out = destination.create(file.getKey())) {
                copy(file.getKey(), file.getValue(), out);
            }
        }
    }

    /** The checksums of the parts do not show damage from before the upload; the one in Lucene's footer does. */
    private void copy(String file, List<String> parts, OutputStream out) throws IOException {
        CRC32 sum = new CRC32();
        // The last bytes read, which are not in the sum yet.
        byte[] end = {};
        for (String name : parts) {
            Bytes part = files.get(name);
            out.write(part.array(), part.offset(), part.length());
            byte[] unsummed = Arrays.copyOf(end, end.length + part.length());
            System.arraycopy(part.array(), part.offset(), unsummed, end.length, part.length());
            int length = Math.max(0, unsummed.length - FOOTER_BYTES);
            sum.update(unsummed, 0, length);
            end = Arrays.copyOfRange(unsummed, length, unsummed.length);
        }
        ByteBuffer footer = ByteBuffer.wrap(end);
        if (end.length == FOOTER_BYTES && footer.getInt(0) == FOOTER_MAGIC) {
            sum.update(end, 0, FOOTER_BYTES - Long.BYTES);
            if (sum.getValue() != footer.getLong(FOOTER_BYTES - Long.BYTES)) {
                throw new UnusableException(file + " was damaged before it was uploaded");
            }
        }
    }
}
