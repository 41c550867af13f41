// SPDX-License-Identifier: Apache-2.0
package io.meridian.store;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import io.meridian.engine.entry.EntryReader;
import io.meridian.engine.entry.ItemReader;
import io.meridian.engine.entry.Section;
import io.meridian.engine.entry.Transaction;
import io.meridian.proto.Epoch;
import io.meridian.store.log.LogRecord;
import io.meridian.store.log.SegmentLog;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Writes down what a replica's log has and its group's present epoch has not, as files for {@code redis-cli --pipe}.
 *
 * <p>There is one file for each database. Transactions with WATCH are in another one: whether they ran depended on a
 * state that is gone. For one thread.
 */
final class LostWrites implements Closeable {
    private final Path folder;
    private final CommandTable commands;
    private final Map<String, CommandFile> files = new TreeMap<>();
    // A bundle that was sent again is in the log twice, and was applied once. Bundles need not come in order.
    private final Map<Long, NavigableSet<Long>> sequencesByOrigin = new HashMap<>();
    // A group applies no bundle that its origin has given up, or has had the answer to.
    private final Map<Long, Long> floorByOrigin = new HashMap<>();
    private long writes;

    /**
     * What was lost.
     *
     * @param writes how many commands and transactions were written down
     * @param isWhole false where the log begins behind the last entry that both have, or where that entry is not known:
     *     the epoch names only its last terms
     */
    record Found(long writes, boolean isWhole) {}

    private LostWrites(Path folder, CommandTable commands) {
        this.folder = folder;
        this.commands = commands;
    }

    /**
     * Reads a log that nobody else has open; the files in the folder, which is made if need be, are synced.
     *
     * @param leftAfter the entry behind which the log has left the epoch, for a fail-over that has been given up since
     */
    static Found save(Path logFolder, Epoch epoch, OptionalLong leftAfter, CommandTable commands, Path folder)
            throws IOException {
        try (SegmentLog log = SegmentLog.open(logFolder, _ -> {});
                LostWrites lost = new LostWrites(folder, commands)) {
            long common = leftAfter.isPresent() ? leftAfter.getAsLong() : lastNotLacking(log, epoch);
            // From the beginning: a lost entry may repeat a bundle that the group has.
            for (long index = log.firstIndex(); common < log.lastIndex() && index <= log.lastIndex(); index++) {
                lost.add(log.read(index).orElseThrow(), index > common);
            }
            boolean isWhole =
                    leftAfter.isPresent() ? common + 1 >= log.firstIndex() : common == 0 || isKept(log, common, epoch);
            return new Found(lost.writes, isWhole);
        }
    }

    private static long lastNotLacking(SegmentLog log, Epoch epoch) throws IOException {
        long index = log.lastIndex();
        while (index >= log.firstIndex()
                && Epochs.lacks(epoch, log.read(index).orElseThrow().term(), index)) {
            index--;
        }
        return index;
    }

    private static boolean isKept(SegmentLog log, long index, Epoch epoch) throws IOException {
        return index >= log.firstIndex()
                && Epochs.has(epoch, log.read(index).orElseThrow().term(), index);
    }

    private void add(LogRecord record, boolean isLost) throws IOException {
        if (record.isOfRaft()) {
            return;
        }
        byte[] entry = new byte[record.content().remaining()];
        record.content().duplicate().get(entry);
        for (Section section : EntryReader.open(Bytes.of(entry)).sections()) {
            if (section instanceof Section.Writes bundle && isFirst(bundle) && isLost) {
                add(bundle);
            }
        }
    }

    /** Notes a bundle, and tells whether the group would have applied it here. */
    private boolean isFirst(Section.Writes bundle) {
        NavigableSet<Long> seen = sequencesByOrigin.computeIfAbsent(bundle.origin(), _ -> new TreeSet<>());
        long floor = floorByOrigin.merge(bundle.origin(), bundle.ackedBelow(), Math::max);
        seen.headSet(floor).clear();
        return bundle.sequence() >= floor && seen.add(bundle.sequence());
    }

    private void add(Section.Writes bundle) throws IOException {
        ByteReader in = new ByteReader(bundle.bytes());
        ItemReader items = new ItemReader();
        while (in.remaining() > 0) {
            switch (items.next(in)) {
                case ItemReader.Line line -> {
                    if (isClients(line.args())) {
                        file(items.database(), "").write(line.number(), line.args());
                        writes++;
                    }
                }
                case Transaction transaction ->
                    add(
                            transaction,
                            file(items.database(), transaction.watches().isEmpty() ? "" : "-watched"));
            }
        }
    }

    private void add(Transaction transaction, CommandFile file) throws IOException {
        file.write(Args.of("MULTI"));
        for (Transaction.Step step : transaction.commands()) {
            if (step instanceof Transaction.Queued queued && isClients(queued.args())) {
                file.write(queued.number(), queued.args());
            }
        }
        file.write(Args.of("EXEC"));
        writes++;
    }

    /** Whether a client has sent the line as it is: one that was refused for full memory has lost its words. */
    private boolean isClients(Args line) {
        Spec spec = commands.requireAgain(line).spec();
        boolean isEmptied = spec.has(Flag.DENYOOM)
                && IntStream.range(spec.isSubcommand() ? 2 : 1, line.count())
                        .allMatch(word -> line.lengthAt(word) == 0);
        return !spec.has(Flag.FROM_NODES) && !isEmptied;
    }

    private CommandFile file(int database, String kind) throws IOException {
        String name = "database-" + database + kind + ".resp";
        CommandFile file = files.get(name);
        if (file == null) {
            file = new CommandFile(Files.createDirectories(folder).resolve(name));
            files.put(name, file);
        }
        return file;
    }

    @Override
    public void close() throws IOException {
        for (CommandFile file : files.values()) {
            file.close();
        }
    }

    /** Commands in RESP, as one connection would send them. */
    private static final class CommandFile {
        private final FileOutputStream file;
        private final OutputStream out;
        private int selected;

        CommandFile(Path path) throws IOException {
            this.file = new FileOutputStream(path.toFile());
            this.out = new BufferedOutputStream(file);
        }

        void write(int number, Args line) throws IOException {
            if (number != selected) {
                selected = number;
                write(Args.of("SELECT", Integer.toString(number)));
            }
            write(line);
        }

        void write(Args line) throws IOException {
            text("*" + line.count() + "\r\n");
            for (int word = 0; word < line.count(); word++) {
                text("$" + line.lengthAt(word) + "\r\n");
                out.write(line.array(), line.startAt(word), line.lengthAt(word));
                text("\r\n");
            }
        }

        private void text(String text) throws IOException {
            out.write(text.getBytes(StandardCharsets.US_ASCII));
        }

        void close() throws IOException {
            try (file) {
                out.flush();
                file.getFD().sync();
            }
        }
    }
}
