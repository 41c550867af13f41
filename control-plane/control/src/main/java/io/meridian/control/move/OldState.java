// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.move;

import io.meridian.control.migration.RdbOutput;
import io.meridian.engine.Bytes;
import io.meridian.engine.apply.DatabaseCursor;
import io.meridian.engine.family.dump.RdbExport;
import io.meridian.engine.placement.Layout;
import io.meridian.engine.queue.QueuePart;
import io.meridian.engine.queue.inspect.OldMessages;
import io.meridian.engine.rdb.RdbFile;
import io.meridian.engine.segment.Segment;
import io.meridian.engine.topic.saved.OldRecords;
import io.meridian.store.log.Folders;
import io.meridian.store.lost.LostFolder;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Exports a group's old copy of a database to a folder of lost writes. If the log lacks some of those writes, only this
 * state still reflects them. Each method throws IllegalStateException if its walk fails.
 *
 * <p>Each service has a format of its own. {@code StateTableTest} lists what is exported of each part.
 *
 * @param walks starts an iteration over the database
 */
public record OldState(Path folder, int database, Supplier<Walk> walks) {
    private static final int CHUNK_BYTES = 1 << 20;

    /** An iteration over the database, in a running replica or in a private state. */
    public record Walk(DatabaseCursor cursor, BooleanSupplier advance, Runnable end) implements AutoCloseable {
        boolean take() {
            return advance.getAsBoolean();
        }

        @Override
        public void close() {
            end.run();
        }
    }

    /** Reads the record batches of a segment, in order. */
    public interface Batches {
        void read(Segment segment, Sink each) throws IOException;
    }

    /** Receives one batch or line. */
    public interface Sink {
        void accept(Bytes batch) throws IOException;
    }

    private Path file(String suffix) {
        return folder.resolve("database-" + database + suffix);
    }

    /** Lists the messages of the queue, if there is one: an RDB file has no place for them. */
    public void saveMessages() throws IOException {
        try (Walk walk = walks.get()) {
            if (walk.cursor().hasRowsOf(QueuePart.class)) {
                writeLines(file("-old-messages.jsonl"), out -> {
                    while (walk.take()) {
                        List<Bytes> lines = new ArrayList<>();
                        walk.cursor()
                                .visitHidden((key, value) ->
                                        OldMessages.jsonOf(key, value).ifPresent(lines::add));
                        for (Bytes line : lines) {
                            out.accept(line);
                        }
                    }
                });
            }
        }
    }

    /** Lists the records of the segments that were created since a time, if there are any. */
    public void saveRecords(long sinceMillis, Batches source) throws IOException {
        OldRecords records = new OldRecords();
        try (Walk walk = walks.get()) {
            while (walk.take()) {
                walk.cursor().visitHidden(records);
            }
        }
        List<OldRecords.Found> segments = records.since(sinceMillis);
        if (!segments.isEmpty()) {
            writeLines(file("-old-records.jsonl"), out -> {
                for (OldRecords.Found found : segments) {
                    source.read(found.segment(), batch -> out.accept(found.jsonOf(batch)));
                }
            });
        }
    }

    private interface Lines {
        void writeTo(Sink out) throws IOException;
    }

    /** Writes and syncs a file. */
    private static void writeLines(Path path, Lines lines) throws IOException {
        try (FileOutputStream file = new FileOutputStream(path.toFile())) {
            OutputStream out = new BufferedOutputStream(file);
            lines.writeTo(line -> {
                out.write(line.array(), line.offset(), line.length());
                out.write('\n');
            });
            out.flush();
            file.getFD().sync();
        }
    }

    /** Writes an RDB file with the keys that a layout assigns to some of its groups. */
    public void saveKeys(Layout layout, Predicate<String> owners) throws IOException {
        RdbExport rdb = new RdbExport(layout, CHUNK_BYTES);
        try (RdbOutput output = new RdbOutput(file(LostFolder.OLD_KEYS_SUFFIX))) {
            for (String owner : layout.groups()) {
                try (Walk walk = walks.get()) {
                    rdb.write(owner, walk.cursor(), () -> owners.test(owner) && walk.take(), chunk -> {
                        try {
                            output.body().write(chunk.array(), chunk.offset(), chunk.length());
                        } catch (IOException failed) {
                            throw new UncheckedIOException(failed);
                        }
                    });
                }
            }
            output.finish(RdbFile.head(rdb.version()).toArray());
        } catch (UncheckedIOException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
        Folders.sync(folder.resolve(".."));
    }
}
