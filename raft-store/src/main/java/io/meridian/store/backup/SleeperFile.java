// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * One upload of a sleeping database's file, which any number of an incarnation's backups share.
 *
 * <p>The uploader is part of its name, so a name that retention has found unused is never written again.
 *
 * <pre>
 * list = (name:bytes uploader:bytes bytes:varint)*
 * </pre>
 *
 * @param name see {@link SleepingKeys#fileName}
 * @param uploader the id of the backup that uploaded it
 * @param bytes 0 if no reachable node had an intact copy, so that the backup lacks it
 */
record SleeperFile(String name, String uploader, long bytes) {
    static final String FOLDER = "sleeping/";

    /** Matches a part, or the leftover of an interrupted write, and captures the incarnation. */
    static final Pattern NAME = Pattern.compile("([0-9a-f]{16})/" + FOLDER + ".+");

    private static final SharedFiles.Format<SleeperFile> FORMAT = new SharedFiles.Format<>(
            Pattern.compile("(db-\\d+-[0-9a-f]{32}\\.\\d{8}T\\d{6}Z-[0-9a-f]{6})-\\d+(\\..*)?"),
            name -> backupOfList(name).isPresent(),
            SleeperFile::encoded,
            SleeperFile::decoded,
            file -> List.of(file.stem()));

    static SharedFiles<SleeperFile> ofGroup(GroupFiles files, long incarnation) {
        String folder = GroupFiles.folderOf(incarnation);
        return new SharedFiles<>(files, folder + FOLDER, folder + "backups/", FORMAT);
    }

    /** The backup whose list of sleeping databases has this name; empty for any other file. */
    static Optional<Backup.Names> backupOfList(String name) {
        return Optional.of(Backup.NAME.matcher(name))
                .filter(Matcher::matches)
                .map(Backup.Names::of)
                .filter(backup -> backup.sleepers().equals(name));
    }

    boolean isLost() {
        return bytes == 0;
    }

    /** What the names of all its parts start with, below {@link #FOLDER}. */
    String stem() {
        return name + "." + uploader;
    }

    List<String> parts(long incarnation) {
        return LongStream.range(0, Math.ceilDiv(bytes, GroupFiles.FILE_BYTES.get()))
                .mapToObj(part -> GroupFiles.folderOf(incarnation) + FOLDER + stem() + "-" + part)
                .toList();
    }

    static Bytes encoded(List<SleeperFile> list) {
        ByteWriter out = new ByteWriter(256);
        for (SleeperFile file : list) {
            out.bytes(Bytes.of(file.name));
            out.bytes(Bytes.of(file.uploader));
            out.varint(file.bytes);
        }
        return out.toBytes();
    }

    static List<SleeperFile> decoded(Bytes encoded) {
        List<SleeperFile> list = new ArrayList<>();
        ByteReader in = new ByteReader(encoded);
        while (!in.isAtEnd()) {
            list.add(new SleeperFile(in.bytes().toString(), in.bytes().toString(), in.varint()));
        }
        return list;
    }
}
