// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.backup;

import io.meridian.engine.Args;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.FeatureLevels;
import io.meridian.engine.apply.EntryCursor;
import io.meridian.engine.apply.GroupState;
import io.meridian.engine.apply.SleepFile;
import io.meridian.engine.apply.SnapshotCursor;
import io.meridian.engine.database.SleepingKeys;
import io.meridian.engine.entry.CommandBatch;
import io.meridian.engine.entry.EntryWriter;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Sleepers;
import io.meridian.engine.family.AllCommands;
import io.meridian.engine.family.topic.TopicCommands;
import io.meridian.engine.segment.BatchHeader;
import io.meridian.engine.segment.LostSegmentException;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.segment.SegmentAppend;
import io.meridian.engine.testing.Batches;
import io.meridian.engine.topic.TopicOperation;
import io.meridian.engine.topic.model.TopicLimits;
import io.meridian.store.log.LogRecord;
import io.meridian.store.segment.Extent;
import io.meridian.store.segment.Extents;
import io.meridian.store.segment.SegmentName;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/** A replica without Raft: a real state, and a log that a test writes, compacts and copies, at one entry per second. */
final class History implements Source {
    static final long BEGIN_MILLIS = Instant.parse("2026-03-01T00:00:00Z").toEpochMilli();

    /** The ids of the segments that no replica has. */
    final Set<Long> lostSegments = new HashSet<>();

    final Set<LostBatch> lostBatches = new HashSet<>();

    record LostBatch(long segmentId, long baseOffset) {}

    /** The ids of the sleeping databases whose files no replica has. */
    final Set<Integer> lostSleepers = new HashSet<>();

    private final long incarnation;
    private final GroupState state = new GroupState(AllCommands.TABLE);
    private final List<LogRecord> log = new ArrayList<>();
    private final List<String> digests = new ArrayList<>();
    private final List<Long> times = new ArrayList<>();
    private final List<Long> aheads = new ArrayList<>();
    private final Map<String, byte[]> sleepFiles = new HashMap<>();
    private final Map<SegmentName, List<Bytes>> segmentFiles = new HashMap<>();
    private final Random random;
    private long term = 10;
    private long epoch;
    private long version;
    private long nowMillis = BEGIN_MILLIS;
    private long firstIndex = 1;
    private boolean hasNewerSnapshot;
    private int saves;
    private boolean reportsWrongDigest;

    History(long incarnation, long seed) {
        this.incarnation = incarnation;
        this.random = new Random(seed);
    }

    History started() {
        elect(term);
        append(writer -> writer.add(new Section.Genesis(7, incarnation)));
        return this;
    }

    /** Another replica with this log up to an index, at this replica's time. */
    History upTo(long index) {
        History copy = new History(incarnation, random.nextLong());
        for (LogRecord record : log.subList(0, (int) index)) {
            copy.nowMillis = millisAt(record.index());
            copy.take(record);
            copy.term = record.term();
        }
        copy.nowMillis = nowMillis;
        return copy;
    }

    /** Starts a term with an internal Raft entry. */
    void elect(long newTerm) {
        term = newTerm;
        take(new LogRecord(log.size() + 1L, term, true, ByteBuffer.allocate(3)));
    }

    /** Continues from this log after a failover. */
    void beginEpoch(long number, long newTerm) {
        epoch = number;
        version = number;
        elect(newTerm);
    }

    /** Adopts a later topology version that leaves the group in its epoch. */
    void follow(long newVersion) {
        version = newVersion;
    }

    /** Writes commands that depend on randomness, on time, and on all earlier writes. */
    void write(int entries) {
        for (int i = 0; i < entries; i++) {
            int n = random.nextInt(20);
            run("INCR n", "SADD s a" + n + " b" + n, "SPOP s", "SET k" + n + " v EX 5", "XADD x MAXLEN 5 * f v");
        }
    }

    /** Raises the feature level to that of sleeping databases. */
    void allowSleep() {
        append(writer -> writer.add(new Section.FeatureLevel(FeatureLevels.LEVEL_3, "0.3.0")));
        SleepFile.wakeFrom(state, this::open);
    }

    void sleep(int database) {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        SleepFile.write(state, database, block -> file.write(block.array(), block.offset(), block.length()))
                .ifPresent(stub -> sleepFiles.put(stub.fileName(), file.toByteArray()));
    }

    private InputStream open(SleepingKeys stub) {
        return new ByteArrayInputStream(Objects.requireNonNull(sleepFiles.get(stub.fileName())));
    }

    void run(String... lines) {
        runIn(0, lines);
    }

    void runIn(int database, String... lines) {
        CommandBatch batch = new CommandBatch(1, log.size());
        batch.ackedBelow(log.size());
        for (String line : lines) {
            Batches.write(batch, database, 0, Args.of(line.split(" ")));
        }
        append(writer -> writer.add(batch));
    }

    void runOnTopics(TopicOperation<?> operation) {
        CommandBatch batch = new CommandBatch(1, log.size());
        batch.ackedBelow(log.size());
        Batches.write(batch, 0, 0, TopicCommands.lineOf(operation, TopicLimits.DEFAULT));
        append(writer -> writer.add(batch));
    }

    /** The content of each segment's file, by its name. */
    Map<String, Bytes> segmentFiles() {
        Map<String, Bytes> named = new HashMap<>();
        for (Segment segment : state.topics().segments(0)) {
            SegmentName name = new SegmentName(0, segment.id());
            ByteWriter file = new ByteWriter(64);
            batchesOf(name).forEach(batch -> file.raw(batch.array(), batch.offset(), batch.length()));
            named.put(name.fileName(), file.toBytes());
        }
        return named;
    }

    private List<Bytes> batchesOf(SegmentName name) {
        return segmentFiles.computeIfAbsent(name, _ -> new ArrayList<>());
    }

    void append(Consumer<EntryWriter> sections) {
        nowMillis += 1_000;
        EntryWriter writer = new EntryWriter();
        writer.begin(nowMillis, random.nextLong());
        sections.accept(writer);
        take(new LogRecord(
                log.size() + 1, term, false, ByteBuffer.wrap(writer.finish().toArray())));
    }

    private void take(LogRecord record) {
        if (!record.isRaftInternal()) {
            EntryCursor sections =
                    state.open(record.index(), Bytes.of(record.content().array()));
            while (sections.hasNext()) {
                var _ = sections.applyNext(null);
            }
            for (SegmentAppend append : state.effects().takeAppends()) {
                byte[] batch = new byte[append.header().totalBytes()];
                append.header().bytes().copyTo(batch, 0);
                append.records().copyTo(batch, BatchHeader.BYTES);
                batchesOf(new SegmentName(append.database(), append.before().id()))
                        .add(Bytes.of(batch));
            }
        }
        log.add(record);
        digests.add(state.digest().toString());
        aheads.add(state.aheadMillis());
        times.add(agreedClockMillis());
    }

    void pass(Duration time) {
        nowMillis += time.toMillis();
    }

    /** Logs that the agreed wall clock is this far behind group time from now on. */
    void setAgreedClockBack(Duration inAll) {
        append(writer -> writer.add(new Section.ClockOffset(inAll.toMillis())));
    }

    /** Compacts all entries. */
    void compact() {
        firstIndex = log.size() + 1L;
    }

    /** Compacts the entries up to an earlier snapshot, as every new snapshot does. */
    void compactUpTo(long index) {
        firstIndex = index + 1;
        hasNewerSnapshot = true;
    }

    void reportWrongDigest() {
        reportsWrongDigest = true;
    }

    String digestAt(long index) {
        return digests.get((int) index - 1);
    }

    long millisAt(long index) {
        return times.get((int) index - 1);
    }

    int saves() {
        return saves;
    }

    @Override
    public boolean isLeader() {
        return true;
    }

    @Override
    public long incarnation() {
        return incarnation;
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public long versionWith(long asked) {
        return asked == epoch ? version : 0;
    }

    @Override
    public long appliedIndex() {
        return log.size();
    }

    @Override
    public long agreedClockMillis() {
        return nowMillis - state.aheadMillis();
    }

    @Override
    public long aheadMillisAt(long index) {
        return aheads.get((int) index - 1);
    }

    @Override
    public long stalenessMillis() {
        return 0;
    }

    @Override
    public void retainLogAfter(long index) {
        // Only a test compacts this log.
    }

    /** A log knows the term of its last compacted entry only while that is the last entry of its newest snapshot. */
    @Override
    public long termAt(long index) {
        return index < Math.max(1, hasNewerSnapshot ? firstIndex : firstIndex - 1) || index > log.size()
                ? 0
                : log.get((int) index - 1).term();
    }

    @Override
    public Optional<LogRecord> entry(long index) {
        return index < firstIndex ? Optional.empty() : Optional.of(log.get((int) index - 1));
    }

    @Override
    public HeldSegments holdSegments() {
        return new HeldSegments() {
            @Override
            public Bytes read(int database, Segment segment, long fromOffset) throws LostSegmentException {
                if (lostSegments.contains(segment.id())
                        || lostBatches.contains(new LostBatch(segment.id(), fromOffset))) {
                    throw new LostSegmentException("it is lost");
                }
                return batchesOf(new SegmentName(database, segment.id())).stream()
                        .filter(batch -> BatchHeader.of(batch).endOffset() > fromOffset)
                        .findFirst()
                        .orElseThrow();
            }

            @Override
            public Optional<List<Extent>> lostRanges(int database, Segment segment) {
                if (lostSegments.contains(segment.id())) {
                    return Optional.empty();
                }
                Extents lost = Extents.NONE;
                Segment seen = Segment.empty(segment.id(), segment.baseOffset(), 0);
                for (Bytes batch : batchesOf(new SegmentName(database, segment.id()))) {
                    Segment next = seen.with(BatchHeader.of(batch));
                    if (lostBatches.contains(new LostBatch(segment.id(), seen.endOffset()))) {
                        lost = lost.plus(Extent.between(seen, next));
                    }
                    seen = next;
                }
                return Optional.of(lost.all());
            }

            @Override
            public boolean startsWith(int database, Segment earlier) {
                long hash = 0;
                for (Bytes batch : batchesOf(new SegmentName(database, earlier.id()))) {
                    hash = Segment.chain(hash, BatchHeader.of(batch));
                    if (hash == earlier.hash()) {
                        return true;
                    }
                }
                return false;
            }

            @Override
            public void close() {}
        };
    }

    /** Two entries come between the snapshot and the digest, as under load. */
    @Override
    public Saved save() {
        saves++;
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        long snapshotIndex = log.size();
        SnapshotCursor cursor = state.beginSnapshot();
        for (boolean more = true; more; ) {
            more = cursor.take(SnapshotCursor.BLOCK_BYTES);
            cursor.write(block -> file.write(block.array(), block.offset(), block.length()));
        }
        cursor.close();
        Sleepers sleepers = new SavedSleepers(state.residency().sleepers());
        Map<Integer, List<Segment>> segments = RecoveredSegments.neededBy(state);
        write(2);
        return new Saved(
                new ByteArrayInputStream(file.toByteArray()),
                file.size(),
                snapshotIndex,
                new Position(log.size(), term),
                agreedClockMillis(),
                digestAt(log.size() - (reportsWrongDigest ? 1 : 0)),
                sleepers,
                segments,
                () -> LostKeys.NONE);
    }

    private final class SavedSleepers implements Sleepers {
        private final List<SleepingKeys> stubs;

        SavedSleepers(List<SleepingKeys> stubs) {
            this.stubs = stubs;
        }

        @Override
        public List<SleepingKeys> stubs() {
            return stubs;
        }

        @Override
        public long check(SleepingKeys stub) throws IOException {
            if (lostSleepers.contains(stub.database())) {
                return 0;
            }
            return open(stub).available();
        }

        @Override
        public InputStream open(SleepingKeys stub) {
            return History.this.open(stub);
        }

        @Override
        public void close() {}
    }
}
