// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One listing of a group's files in a backup target: backups, archives and leftovers. */
public final class Inventory {
    /** Matches a piece of a topic's segment, and captures the incarnation. */
    private static final Pattern PIECE = Pattern.compile("([0-9a-f]{16})/" + StoredSegment.FOLDER + ".+");

    private final List<Backup> backups = new ArrayList<>();
    private final Map<String, String> damaged = new TreeMap<>();
    private final Map<Long, List<ArchiveSegment>> segments = new HashMap<>();
    private final Map<Long, List<ArchiveSegment>> ends = new HashMap<>();
    private final Map<Long, List<EpochMarker>> markers = new HashMap<>();
    private final Map<Long, List<Origin>> origins = new HashMap<>();
    private final Map<Long, Archive> archives = new HashMap<>();
    // By incarnation: the time of its last backup or entry.
    private final Map<Long, Long> lastMillis = new HashMap<>();
    private final Set<String> sleeperParts = new HashSet<>();
    private final Set<Long> withSleepers = new HashSet<>();
    private final Set<String> pieces = new HashSet<>();
    private final Set<Long> withPieces = new HashSet<>();
    // By file name: when writing it started.
    private final Map<String, Long> leftovers = new HashMap<>();
    // By incarnation: one of the backups whose key this node lacks.
    private final Map<Long, UnusableException> missingKeys = new TreeMap<>();

    /**
     * A backup, and how far the archive continues from it.
     *
     * @param untilMillis the latest time that can be restored from it
     * @param isBeforeGap whether the group continued past the end, but the archive does not connect to that
     * @param mayCatchUp whether that gap may still close: only backups lie beyond it, and every backup is ahead of
     *     the archive until the leader has uploaded its log
     */
    public record Coverage(Backup backup, Position end, long untilMillis, boolean isBeforeGap, boolean mayCatchUp) {}

    private Inventory() {}

    /** Lists the group's files and reads the manifests. Files with unrecognized names are ignored. */
    public static Inventory read(GroupFiles files) throws IOException {
        return read(files, files.list(""));
    }

    /** The same for the incarnations that these ids select; see {@link Incarnations#chosenBy}. */
    static Inventory read(GroupFiles files, Set<Long> ids) throws IOException {
        List<String> names = files.list("");
        Inventory all = read(files, names);
        Set<Long> chosen = new Incarnations(all).chosenBy(ids);
        if (chosen.equals(all.incarnations())) {
            return all;
        }
        List<String> folders = chosen.stream().map(GroupFiles::folderOf).toList();
        return read(
                files,
                names.stream()
                        .filter(name -> folders.stream().anyMatch(name::startsWith))
                        .toList());
    }

    private static Inventory read(GroupFiles files, List<String> names) throws IOException {
        Inventory found = new Inventory();
        Map<Backup.Names, Set<String>> ofBackups = new HashMap<>();
        for (String name : names) {
            Matcher segment = ArchiveSegment.NAME.matcher(name);
            Matcher backup = Backup.NAME.matcher(name);
            Matcher marker = EpochMarker.NAME.matcher(name);
            Matcher origin = Origin.NAME.matcher(name);
            Matcher sleeper = SleeperFile.NAME.matcher(name);
            Matcher piece = PIECE.matcher(name);
            if (piece.matches()) {
                found.pieces.add(name);
                found.withPieces.add(HexFormat.fromHexDigitsToLong(piece.group(1)));
            } else if (sleeper.matches()) {
                found.sleeperParts.add(name);
                found.withSleepers.add(HexFormat.fromHexDigitsToLong(sleeper.group(1)));
            } else if (origin.matches()) {
                found.add(name, HexFormat.fromHexDigitsToLong(origin.group(1)), Origin.of(origin));
            } else if (segment.matches()) {
                found.add(name, ArchiveSegment.of(segment));
            } else if (marker.matches()) {
                found.add(name, EpochMarker.of(marker));
            } else if (backup.matches()) {
                ofBackups
                        .computeIfAbsent(Backup.Names.of(backup), _ -> new HashSet<>())
                        .add(name);
            }
        }
        found.addUnlistedEnds(files);
        for (Map.Entry<Backup.Names, Set<String>> backup : ofBackups.entrySet()) {
            found.add(files, backup.getKey(), backup.getValue());
        }
        found.backups.sort(Comparator.comparingLong(Backup::millis).thenComparing(Backup::position));
        return found;
    }

    private void add(String name, ArchiveSegment segment) {
        if (name.equals(segment.name())) {
            segments.computeIfAbsent(segment.incarnation(), _ -> new ArrayList<>())
                    .add(segment);
            lastMillis.merge(segment.incarnation(), segment.lastMillis(), Math::max);
        } else if (name.equals(segment.markerName())) {
            ends.computeIfAbsent(segment.incarnation(), _ -> new ArrayList<>()).add(segment);
        } else {
            leftovers.put(name, segment.lastMillis());
        }
    }

    /** A listing is not atomic, so it may have the marker of a segment that was being written, but not the segment. */
    private void addUnlistedEnds(GroupFiles files) throws IOException {
        for (ArchiveSegment end : ends.values().stream().flatMap(List::stream).toList()) {
            if (!segments(end.incarnation()).contains(end) && files.isIntact(end.name())) {
                add(end.name(), end);
            }
        }
    }

    private void add(String name, long incarnation, Origin origin) {
        if (name.equals(origin.nameFor(incarnation))) {
            origins.computeIfAbsent(incarnation, _ -> new ArrayList<>()).add(origin);
        } else {
            leftovers.put(name, 0L);
        }
    }

    private void add(String name, EpochMarker marker) {
        if (name.equals(marker.name())) {
            markers.computeIfAbsent(marker.incarnation(), _ -> new ArrayList<>())
                    .add(marker);
            lastMillis.putIfAbsent(marker.incarnation(), 0L);
        } else {
            leftovers.put(name, 0L);
        }
    }

    private void add(GroupFiles files, Backup.Names names, Set<String> present) throws IOException {
        // Even an unusable backup shows that its incarnation existed.
        lastMillis.merge(names.incarnation(), names.millis(), Math::max);
        Set<String> unused = new HashSet<>(present);
        // A backup without a manifest is still being written, or was abandoned.
        if (present.contains(names.description())) {
            try {
                Backup backup = Backup.decoded(names, files.get(names.description()));
                for (String name : backup.files()) {
                    if (!present.contains(name)) {
                        throw new UnusableException(name + " is missing");
                    }
                }
                requireSleepers(files, backup);
                requirePieces(files, backup);
                backups.add(backup);
                lastMillis.merge(backup.incarnation(), backup.millis(), Math::max);
                backup.files().forEach(unused::remove);
            } catch (UnusableException unusable) {
                damaged.put(names.id(), String.valueOf(unusable.getMessage()));
                if (unusable.lacksKey()) {
                    missingKeys.put(names.incarnation(), unusable);
                }
            }
        }
        unused.forEach(name -> leftovers.put(name, names.millis()));
    }

    private void requireSleepers(GroupFiles files, Backup backup) throws IOException {
        if (backup.sleepers() == 0) {
            return;
        }
        for (SleeperFile file : SleeperFile.decoded(files.get(backup.names().sleepers()))) {
            for (String part : file.parts(backup.incarnation())) {
                if (!sleeperParts.contains(part)) {
                    throw new UnusableException(part + " is missing");
                }
            }
        }
    }

    private void requirePieces(GroupFiles files, Backup backup) throws IOException {
        if (backup.segmentBytes() == 0) {
            return;
        }
        SharedFiles<StoredSegment> shared = StoredSegment.ofGroup(files, backup.incarnation());
        for (StoredSegment segment : shared.readList(backup.names().segments())) {
            for (StoredSegment.Piece piece : segment.pieces()) {
                if (!pieces.contains(shared.pathOf(piece.name()))) {
                    throw new UnusableException(shared.pathOf(piece.name()) + " is missing");
                }
            }
        }
    }

    /** The incarnations that have pieces of topics' segments. */
    Set<Long> incarnationsWithPieces() {
        return withPieces;
    }

    /** The incarnations that have files of sleeping databases. */
    Set<Long> incarnationsWithSleepers() {
        return withSleepers;
    }

    /** All backups whose files are present, oldest first. */
    public List<Coverage> coverages() {
        return backups.stream().map(this::coverageOf).toList();
    }

    /** The error of a backup that is unusable only because this node lacks its key. */
    Optional<UnusableException> missingKey(LongPredicate ofIncarnation) {
        return missingKeys.entrySet().stream()
                .filter(entry -> ofIncarnation.test(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /**
     * By backup: the error of an archived segment after it that cannot be read. This reads only the first and the last
     * segment of each term. That finds a missing key, which changes only with the leader, but not all damage.
     */
    public Map<String, String> archiveErrors(GroupFiles files) throws IOException {
        Map<ArchiveSegment, Optional<String>> errors = new HashMap<>();
        Map<String, String> byBackup = new TreeMap<>();
        for (Coverage reach : coverages()) {
            Backup backup = reach.backup();
            List<ArchiveSegment> needed = archive(backup.incarnation()).slices(backup.position(), reach.end()).stream()
                    .map(Archive.Slice::segment)
                    .toList();
            for (int i = 0; i < needed.size(); i++) {
                ArchiveSegment segment = needed.get(i);
                boolean isInner = i > 0
                        && i + 1 < needed.size()
                        && needed.get(i - 1).last().term()
                                == needed.get(i + 1).last().term();
                if (isInner) {
                    continue;
                }
                if (!errors.containsKey(segment)) {
                    errors.put(segment, files.errorOf(segment.name()));
                }
                errors.getOrDefault(segment, Optional.empty())
                        .ifPresent(error -> byBackup.putIfAbsent(backup.id(), error));
            }
        }
        return byBackup;
    }

    /** What is wrong with the other backups, by id. */
    public Map<String, String> damaged() {
        return new TreeMap<>(damaged);
    }

    /** What is wrong with a backup made after this one, if any such backup is damaged. */
    Optional<String> damageAfter(Backup backup) {
        return damaged.entrySet().stream()
                .filter(other -> new Backup.Names(backup.incarnation(), other.getKey()).millis()
                        >= backup.names().millis())
                .map(other -> "the newer backup " + other.getKey() + " cannot be used: " + other.getValue())
                .findFirst();
    }

    /** The databases listed by any backup of an incarnation, by id. Ids are never reused within a cluster. */
    Map<Integer, String> databases(long incarnation) {
        Map<Integer, String> all = new TreeMap<>();
        backups(incarnation).forEach(backup -> all.putAll(backup.databases()));
        return all;
    }

    private Coverage coverageOf(Backup backup) {
        Archive archive = archive(backup.incarnation());
        Position end = archive.endFrom(backup.position());
        long untilMillis = archive.slices(backup.position(), end).stream()
                .filter(leg -> leg.lastIndex() == leg.segment().last().index())
                .mapToLong(leg -> leg.segment().lastMillis())
                .reduce(backup.millis(), Math::max);
        List<Position> newer = backups(backup.incarnation()).stream()
                .map(Backup::position)
                .filter(position -> archive.isNewer(position, end))
                .toList();
        boolean isLeftBehind = archive.hasNewerThan(end)
                || newer.stream().anyMatch(position -> position.index() <= end.index())
                || incarnations().stream()
                        .anyMatch(other -> other != backup.incarnation() && lastMillis(other) > untilMillis);
        return new Coverage(
                backup, end, untilMillis, isLeftBehind || !newer.isEmpty(), !isLeftBehind && !newer.isEmpty());
    }

    /** Whether the target has nothing later from the same incarnation, as when the group was removed at that point. */
    boolean endsIncarnation(Coverage reach) {
        long incarnation = reach.backup().incarnation();
        Archive archive = archive(incarnation);
        return !archive.hasNewerThan(reach.end())
                && backups(incarnation).stream().noneMatch(other -> archive.isNewer(other.position(), reach.end()));
    }

    /** Among the matching backups, the last one of the newest history. */
    Optional<Coverage> best(Predicate<Coverage> filter) {
        return coverages().stream()
                .filter(filter)
                .max(Comparator.comparingLong(
                                (Coverage reach) -> lastMillis(reach.backup().incarnation()))
                        .thenComparingLong(reach -> archive(reach.backup().incarnation())
                                .versionOf(reach.end().term()))
                        .thenComparing(Coverage::end)
                        // An earlier backup and the archive have the databases and keys that a later one lacks.
                        .thenComparingLong(reach -> -reach.backup().lostCount())
                        .thenComparing(reach -> reach.backup().position())
                        .thenComparingLong(reach -> reach.backup().millis()));
    }

    Set<Long> incarnations() {
        return Set.copyOf(lastMillis.keySet());
    }

    /** The time of an incarnation's last backup or entry. */
    long lastMillis(long incarnation) {
        return lastMillis.getOrDefault(incarnation, 0L);
    }

    /** Oldest first. */
    List<Backup> backups(long incarnation) {
        return backups.stream()
                .filter(backup -> backup.incarnation() == incarnation)
                .toList();
    }

    List<ArchiveSegment> segments(long incarnation) {
        return segments.getOrDefault(incarnation, List.of());
    }

    /** The segments that are marked as a leader's last one; empty for older releases. */
    List<ArchiveSegment> ends(long incarnation) {
        return ends.getOrDefault(incarnation, List.of());
    }

    /** Empty for older releases; two if the first leader did not yet know the cluster's incarnation. */
    List<Origin> origin(long incarnation) {
        return origins.getOrDefault(incarnation, List.of());
    }

    List<EpochMarker> markers(long incarnation) {
        return markers.getOrDefault(incarnation, List.of());
    }

    Archive archive(long incarnation) {
        return archives.computeIfAbsent(
                incarnation,
                _ -> new Archive(segments(incarnation), ends(incarnation), backups(incarnation), markers(incarnation)));
    }

    /** The files of damaged or unfinished backups and of interrupted writes, each with its time. */
    Map<String, Long> leftovers() {
        return leftovers;
    }
}
