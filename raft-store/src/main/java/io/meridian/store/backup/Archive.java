// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The segments of one incarnation's archive and the histories that they form, derived from file names alone.
 *
 * <p>Segments may overlap, because each leader continues from what it found, and they may leave gaps. They may also
 * diverge, where a group continued from an earlier index in another term. A history is therefore followed backwards
 * from its end: each position has exactly one predecessor, whatever else followed that.
 *
 * <p>Of two histories, the newer is the one whose epoch appears in the later topology version, regardless of terms:
 * voters abandoned by a failover can reach any term.
 */
final class Archive {
    // By term: the last topology version containing an epoch in which a segment or a backup ended in that term.
    private final Map<Long, Long> versions = new HashMap<>();
    private final List<ArchiveSegment> ends;
    // By term, newest first; each list is also newest first.
    private final NavigableMap<Long, List<Run>> runs = new TreeMap<>(Comparator.<Long>comparingLong(this::versionOf)
            .thenComparing(Comparator.naturalOrder())
            .reversed());

    /** The entries of a segment after one index and up to another. */
    record Slice(ArchiveSegment segment, long afterIndex, long lastIndex) {}

    /** A gapless run of segments of one term, ordered by their start. */
    private static final class Run {
        final List<ArchiveSegment> segments = new ArrayList<>();
        final Position after;
        Position last;

        Run(ArchiveSegment first) {
            after = first.after();
            last = first.last();
        }

        boolean hasEntryAt(Position position) {
            return position.term() == last.term()
                    && position.index() > after.index()
                    && position.index() <= last.index();
        }
    }

    /** The entries of a run after one index and up to another. */
    private record Span(Run run, long afterIndex, long lastIndex) {}

    /** @param ends the segments that were marked as the last ones, whether or not they still exist */
    Archive(List<ArchiveSegment> segments, List<ArchiveSegment> ends, List<Backup> backups, List<EpochMarker> notes) {
        this.ends = List.copyOf(ends);
        Map<Long, Long> byEpoch = new HashMap<>();
        notes.forEach(record -> byEpoch.merge(record.epoch(), record.version(), Math::max));
        // An epoch's number is the first topology version that contains it.
        LongUnaryOperator lastVersion = epoch -> byEpoch.getOrDefault(epoch, epoch);
        Stream.concat(segments.stream(), ends.stream())
                .forEach(segment ->
                        versions.merge(segment.last().term(), lastVersion.applyAsLong(segment.epoch()), Math::max));
        backups.forEach(
                backup -> versions.merge(backup.position().term(), lastVersion.applyAsLong(backup.epoch()), Math::max));
        List<ArchiveSegment> sorted = new ArrayList<>(segments);
        sorted.sort(Comparator.comparingLong(segment -> segment.after().index()));
        for (ArchiveSegment segment : sorted) {
            List<Run> ofTerm = runs.computeIfAbsent(segment.last().term(), _ -> new ArrayList<>());
            if (ofTerm.isEmpty()
                    || segment.after().index() > ofTerm.getFirst().last.index()) {
                ofTerm.addFirst(new Run(segment));
            }
            Run run = ofTerm.getFirst();
            run.segments.add(segment);
            if (segment.last().index() > run.last.index()) {
                run.last = segment.last();
            }
        }
    }

    long versionOf(long term) {
        return versions.getOrDefault(term, 0L);
    }

    /** Whether a position belongs to a newer history than another, or is later in the same one. */
    boolean isNewer(Position one, Position other) {
        int byVersion = Long.compare(versionOf(one.term()), versionOf(other.term()));
        return byVersion == 0 ? one.compareTo(other) > 0 : byVersion > 0;
    }

    boolean isEmpty() {
        return runs.isEmpty();
    }

    private Stream<Run> newestFirst() {
        return runs.values().stream().flatMap(List::stream);
    }

    /**
     * The end of the newest history that continues from a position without a gap; the position itself if there is none.
     */
    Position endFrom(Position from) {
        return newestFirst()
                .map(run -> run.last)
                .filter(end -> leads(from, end))
                .findFirst()
                .orElse(from);
    }

    /** Whether the archive has entries of a newer history than the one that ends here, or of this one after a gap. */
    boolean hasNewerThan(Position end) {
        return newestFirst().anyMatch(run -> isNewer(run.last, end))
                || lostEndAfter(end).isPresent();
    }

    /** A segment beyond a position that was archived, but is gone together with all later ones. */
    Optional<ArchiveSegment> lostEndAfter(Position position) {
        return ends.stream()
                .filter(end ->
                        isNewer(end.last(), position) && newestFirst().allMatch(run -> isNewer(end.last(), run.last)))
                .findFirst();
    }

    /** Whether one position is in the history of another, and the archive has all entries between them. */
    boolean leads(Position from, Position to) {
        return spans(from, to).isPresent();
    }

    private Optional<Deque<Span>> spans(Position from, Position to) {
        Deque<Span> spans = new ArrayDeque<>();
        Position at = to;
        while (at.index() > from.index()) {
            Run run = runWith(at);
            if (run == null) {
                return Optional.empty();
            }
            Position before = run.hasEntryAt(from) ? from : run.after;
            spans.addFirst(new Span(run, before.index(), at.index()));
            at = before;
        }
        return at.equals(from) ? Optional.of(spans) : Optional.empty();
    }

    private @Nullable Run runWith(Position position) {
        return runs.getOrDefault(position.term(), List.of()).stream()
                .filter(run -> run.hasEntryAt(position))
                .findFirst()
                .orElse(null);
    }

    /** All entries from a position to one that it {@link #leads} to, in order and without duplicates. */
    List<Slice> slices(Position from, Position to) {
        List<Slice> slices = new ArrayList<>();
        for (Span span : spans(from, to).orElseThrow()) {
            long at = span.afterIndex();
            for (ArchiveSegment segment : span.run().segments) {
                long reach = Math.min(segment.last().index(), span.lastIndex());
                if (reach > at) {
                    slices.add(new Slice(segment, at, reach));
                    at = reach;
                }
            }
        }
        return slices;
    }

    /** The newest archived position that a replica has also applied, and from which its log continues. */
    Optional<Position> lastSharedWith(Source source) {
        long applied = source.appliedIndex();
        return newestFirst()
                .flatMap(run -> lastShared(run, source, applied).stream())
                .findFirst();
    }

    /** A binary search: terms never decrease along a log, and its compacted prefix counts as term 0. */
    private static Optional<Position> lastShared(Run run, Source source, long applied) {
        if (endsWhereLogBegins(run, source, applied)) {
            return Optional.of(run.last);
        }
        long term = run.last.term();
        long low = run.after.index();
        long high = Math.min(run.last.index(), applied);
        while (low < high) {
            long middle = (low + high + 1) >>> 1;
            if (source.termAt(middle) <= term) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low > run.after.index() && source.termAt(low) == term
                ? Optional.of(new Position(low, term))
                : Optional.empty();
    }

    /**
     * The usual case in an idle group. The log does not know the term of the last compacted entry, but only committed
     * entries are archived, and within an epoch those are the same everywhere.
     */
    private static boolean endsWhereLogBegins(Run run, Source source, long applied) {
        long end = run.last.index();
        return end < applied
                && source.termAt(end) == 0
                && source.termAt(end + 1) >= run.last.term()
                && source.entry(end + 1).isPresent()
                && run.segments.stream()
                        .anyMatch(segment -> segment.last().equals(run.last) && segment.epoch() == source.epoch());
    }
}
