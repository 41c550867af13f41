// SPDX-License-Identifier: Apache-2.0
package io.meridian.store.lost;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Replay;
import io.meridian.engine.entry.Transaction;
import io.meridian.engine.family.topic.LostTransactions;
import io.meridian.engine.queue.model.JsonWriter;
import io.meridian.engine.topic.ReplayBatch;
import io.meridian.store.log.Folders;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes the lost writes that are safe for {@code redis-cli --pipe}, in one file per database. Not thread-safe.
 *
 * <p>Scripts of users with limited rights are omitted, because they would run with the operator's rights. Requests to
 * the queue's HTTP API and to topics are omitted too. A request keeps its idempotency key. Transactions with WATCH go
 * into a second file, since whether they ran depended on a state that is gone. Signed requests that the group may have
 * run too go into a third. Writes that are never replayed, such as a flush or a grant, go into a file for reading,
 * and the records of Kafka transactions that are never replayed into another.
 */
final class PipeFiles implements Closeable {
    static final String SUFFIX = ".resp";
    /** A group may have thousands of databases. */
    private static final int OPEN_FILES_MAX = 128;

    private static final String HELD = ".held";
    private static final String HELD_RECORDS = "-held-records.jsonl";
    private static final String PARTIAL = ".tmp";

    /** Appended to the name of a file that may have writes which a move has copied, or refused scripts. */
    static final String UNCHECKED = ".unchecked";

    private final Path folder;
    private final CommandTable commands;
    private final Map<String, CommandFile> files = new TreeMap<>();
    private final Set<Integer> databases = new TreeSet<>();
    // Least recently used first.
    private final SequencedSet<CommandFile> open = new LinkedHashSet<>();

    PipeFiles(Path folder, CommandTable commands) {
        this.folder = folder;
        this.commands = commands;
    }

    /** The name of a write's file, without the suffix. */
    static String nameOf(LostWrite write) {
        String name = "database-" + write.database();
        return write.isSigned() ? name + "-signed" : name + (write.isWatched() ? "-watched" : "");
    }

    /** The names of the files that a database may have. */
    static List<String> fileNamesOf(int database) {
        String name = "database-" + database;
        return List.of(name + SUFFIX, name + "-watched" + SUFFIX, name + "-signed" + SUFFIX);
    }

    void add(LostWrite write) throws IOException {
        if (write.isErased()) {
            return;
        }
        // Created even if it stays empty, to show that the database has lost writes.
        CommandFile file = file(nameOf(write) + SUFFIX);
        databases.add(write.database());
        for (Transaction.Queued command : write.commands()) {
            Optional<ReplayBatch> held = LostTransactions.batchIn(command.args());
            if (held.isPresent()) {
                file("database-" + write.database() + HELD_RECORDS).write(held.get());
            }
        }
        if (write.commands().isEmpty() || write.hasOperation()) {
            return;
        }
        if (write.replay(commands) != Replay.REPLAYED) {
            append(write, file("database-" + write.database() + HELD));
        } else if (write.canBePiped(commands)) {
            append(write, file);
        }
    }

    private void append(LostWrite write, CommandFile file) throws IOException {
        List<Transaction.Queued> lines = write.commands();
        // In a transaction a blocking command does not wait, as it did not in the log.
        boolean isTransaction = write.isTransaction()
                || commands.requireAgain(lines.getFirst().args()).spec().has(Flag.BLOCKING);
        // Outside the transaction: a SELECT inside has no effect if the transaction is aborted.
        file.select(lines.getFirst().number());
        if (isTransaction) {
            file.write(Args.of("MULTI"));
        }
        Transaction.IdempotencyKey request = write.content().idempotencyKey();
        if (request != null) {
            file.write(Args.of(List.of(
                    Bytes.of("MERIDIAN"), Bytes.of("IDEMPOTENT"), request.key(), Numbers.format(request.content()))));
        }
        for (Transaction.Queued line : lines) {
            file.select(line.number());
            file.write(line.args());
        }
        if (isTransaction) {
            file.select(lines.getFirst().number());
            file.write(Args.of("EXEC"));
        }
    }

    private CommandFile file(String name) throws IOException {
        CommandFile file = files.computeIfAbsent(name, _ -> new CommandFile(folder.resolve(name + PARTIAL)));
        open.addLast(file);
        if (open.size() > OPEN_FILES_MAX) {
            open.removeFirst().close();
        }
        return file;
    }

    /**
     * Syncs the files and renames them to their final names.
     *
     * @param unchecked the databases whose files get the suffix {@link #UNCHECKED}
     */
    void finish(Set<Integer> unchecked) throws IOException {
        Set<String> withheld = unchecked.stream()
                .flatMap(database -> fileNamesOf(database).stream())
                .collect(Collectors.toSet());
        for (Map.Entry<String, CommandFile> file : files.entrySet()) {
            file.getValue().sync();
            String name = file.getKey();
            Files.move(
                    folder.resolve(name + PARTIAL),
                    folder.resolve(withheld.contains(name) ? name + UNCHECKED : name),
                    StandardCopyOption.ATOMIC_MOVE);
        }
        // The new files must survive a power loss before those that they replace are deleted.
        Folders.sync(folder);
        for (int database : databases) {
            for (String name : List.of("database-" + database + HELD, "database-" + database + HELD_RECORDS)) {
                if (!files.containsKey(name)) {
                    Files.deleteIfExists(folder.resolve(name));
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (CommandFile file : files.values()) {
            file.close();
        }
    }

    /** Commands in RESP, as one connection would send them, or Kafka batches in JSON. */
    private static final class CommandFile {
        private final Path path;
        private @Nullable OutputStream stream;
        private boolean exists;
        private int selected;

        CommandFile(Path path) {
            this.path = path;
        }

        private OutputStream out() throws IOException {
            if (stream == null) {
                stream = new BufferedOutputStream(new FileOutputStream(path.toFile(), exists));
                exists = true;
            }
            return stream;
        }

        /** Closes the file until the next write. */
        void close() throws IOException {
            OutputStream closing = stream;
            stream = null;
            if (closing != null) {
                closing.close();
            }
        }

        void sync() throws IOException {
            close();
            try (FileOutputStream file = new FileOutputStream(path.toFile(), exists)) {
                file.getFD().sync();
            }
        }

        void select(int number) throws IOException {
            if (number != selected) {
                selected = number;
                write(Args.of("SELECT", Integer.toString(number)));
            }
        }

        void write(Args line) throws IOException {
            text("*" + line.count() + "\r\n");
            for (int word = 0; word < line.count(); word++) {
                text("$" + line.lengthAt(word) + "\r\n");
                out().write(line.array(), line.startAt(word), line.lengthAt(word));
                text("\r\n");
            }
        }

        void write(ReplayBatch held) throws IOException {
            Bytes line = new JsonWriter()
                    .open('{')
                    .field("topic", held.batch().topic())
                    .field("partition", held.batch().partition())
                    .name("batchBase64")
                    .base64(held.batch().bytes())
                    .close('}')
                    .toBytes();
            out().write(line.array(), line.offset(), line.length());
            text("\n");
        }

        private void text(String text) throws IOException {
            out().write(text.getBytes(StandardCharsets.US_ASCII));
        }
    }
}
