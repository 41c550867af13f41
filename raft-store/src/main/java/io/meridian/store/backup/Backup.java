// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.codec.Codec;
import io.meridian.store.segment.LostSegments;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The manifest of a backup: a snapshot and the entries after it up to a position, with the live replica's digest at
 * that position. It does not depend on the archive.
 *
 * @param id its creation time and some random digits
 * @param epoch the epoch of the source replica
 * @param millis the agreed wall clock time of the backed-up state
 * @param digest {@link #NO_DIGEST} if the replica could not read all of its values
 * @param bytes the total size of its parts, including those that it shares with other backups
 * @param databases the names of the configured databases at that time, by id. The state has only the ids of those, but
 *     the records of managed ones
 * @param sleepers how many databases were asleep; their files are in a list of its own, see {@link SleeperFile}
 * @param segmentBytes the total length of its topics' segments, which are in another list; see {@link SharedFiles}
 * @param lostSegments those that its state names, but that are not in that list
 * @param lostSleepers the ids of the sleeping databases whose files it lacks
 * @param lostKeys the keys whose cold values it lacks; from feature level 5
 */
public record Backup(
        long incarnation,
        String id,
        long epoch,
        Position position,
        long millis,
        String digest,
        int snapshotParts,
        int entryParts,
        long bytes,
        Map<Integer, String> databases,
        int sleepers,
        long segmentBytes,
        LostSegments lostSegments,
        List<Integer> lostSleepers,
        LostKeys lostKeys) {
    public static final String NO_DIGEST = "-";

    /** Follows the lost sleepers of a manifest that has lost keys. It is no database's id. */
    private static final int LOST_KEYS_MARK = Integer.MAX_VALUE;

    private static final Codec<LostKeys> LOST_KEYS = Codec.of(LostKeys.class);

    /** Matches any file of a backup, and captures the incarnation, the id, and the time within the id. */
    static final Pattern NAME = Pattern.compile("([0-9a-f]{16})/backups/((\\d{8}T\\d{6}Z)-[0-9a-f]{6})/.+");

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssX", Locale.ROOT).withZone(ZoneOffset.UTC);

    private static final Codec<LostSegments> LOST_SEGMENTS = Codec.of(LostSegments.class);

    public Backup {
        databases = Map.copyOf(databases);
        lostSleepers = List.copyOf(lostSleepers);
    }

    /** What the backup lacks, for the operator. */
    public List<String> omissions() {
        List<String> all = new ArrayList<>();
        if (!lostSegments.isEmpty()) {
            all.add(lostSegments.summarize());
        }
        if (!lostSleepers.isEmpty()) {
            all.add(describeLost(lostSleepers));
        }
        if (!lostKeys.isEmpty()) {
            all.add(lostKeys.describe());
        }
        return all;
    }

    /** How many sleeping databases and keys it lacks. An earlier backup and the archive may have them. */
    long lostCount() {
        return lostSleepers.size() + lostKeys.count();
    }

    static String describeLost(List<Integer> sleepers) {
        return "lacks the sleeping databases " + sleepers + ", of which no reachable node had an intact file";
    }

    /** The names of a backup's files. */
    record Names(long incarnation, String id) {
        static Names fresh(long incarnation, long millis) {
            String random =
                    HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong(), 6);
            return new Names(incarnation, TIME.format(Instant.ofEpochMilli(millis)) + "-" + random);
        }

        /** The names for the backup of a file whose name matched {@link Backup#NAME}. */
        static Names of(Matcher name) {
            return new Names(HexFormat.fromHexDigitsToLong(name.group(1)), name.group(2));
        }

        /** When the backup started, to the second. */
        long millis() {
            return Instant.from(TIME.parse(id.substring(0, id.indexOf('-')))).toEpochMilli();
        }

        String description() {
            return folder() + "description";
        }

        String snapshot(int part) {
            return folder() + "snapshot-" + part;
        }

        String entries(int part) {
            return folder() + "entries-" + part;
        }

        String sleepers() {
            return folder() + "sleepers";
        }

        String segments() {
            return folder() + StoredSegment.LIST;
        }

        private String folder() {
            return GroupFiles.folderOf(incarnation) + "backups/" + id + "/";
        }
    }

    Names names() {
        return new Names(incarnation, id);
    }

    /** The names of the files that it shares with no other backup, the manifest first. */
    List<String> files() {
        List<String> all = new ArrayList<>(List.of(names().description()));
        for (int part = 0; part < snapshotParts; part++) {
            all.add(names().snapshot(part));
        }
        for (int part = 0; part < entryParts; part++) {
            all.add(names().entries(part));
        }
        if (sleepers > 0) {
            all.add(names().sleepers());
        }
        if (segmentBytes > 0) {
            all.add(names().segments());
        }
        return all;
    }

    Bytes encoded() {
        ByteWriter out = new ByteWriter(256);
        out.varint(epoch);
        out.varint(position.index());
        out.varint(position.term());
        out.i64(millis);
        out.bytes(Bytes.of(digest));
        out.varint(snapshotParts);
        out.varint(entryParts);
        out.varint(bytes);
        out.varint(databases.size());
        new TreeMap<>(databases).forEach((database, name) -> {
            out.varint(database);
            out.bytes(Bytes.of(name));
        });
        boolean hasSegments = segmentBytes > 0 || !omissions().isEmpty();
        if (sleepers > 0 || hasSegments) {
            out.varint(sleepers);
        }
        if (hasSegments) {
            out.varint(segmentBytes);
        }
        if (!omissions().isEmpty()) {
            out.bytes(LOST_SEGMENTS.encode(lostSegments));
        }
        lostSleepers.forEach(out::varint);
        if (!lostKeys.isEmpty()) {
            out.varint(LOST_KEYS_MARK);
            out.bytes(LOST_KEYS.encode(lostKeys));
        }
        return out.toBytes();
    }

    static Backup decoded(Names names, Bytes encoded) {
        ByteReader in = new ByteReader(encoded);
        long epoch = in.varint();
        Position position = new Position(in.varint(), in.varint());
        long millis = in.i64();
        String digest = in.bytes().toString();
        int snapshotParts = (int) in.varint();
        int entryParts = (int) in.varint();
        long bytes = in.varint();
        Map<Integer, String> databases = new HashMap<>();
        for (int left = in.count(); left > 0; left--) {
            databases.put((int) in.varint(), in.bytes().toString());
        }
        return new Backup(
                names.incarnation(),
                names.id(),
                epoch,
                position,
                millis,
                digest,
                snapshotParts,
                entryParts,
                bytes,
                databases,
                in.isAtEnd() ? 0 : (int) in.varint(),
                in.isAtEnd() ? 0 : in.varint(),
                in.isAtEnd() ? LostSegments.NONE : LOST_SEGMENTS.decode(in.bytes()),
                lostSleepersIn(in),
                in.isAtEnd() ? LostKeys.NONE : LOST_KEYS.decode(in.bytes()));
    }

    private static List<Integer> lostSleepersIn(ByteReader in) {
        List<Integer> ids = new ArrayList<>();
        while (!in.isAtEnd()) {
            int id = (int) in.varint();
            if (id == LOST_KEYS_MARK) {
                break;
            }
            ids.add(id);
        }
        return ids;
    }
}
