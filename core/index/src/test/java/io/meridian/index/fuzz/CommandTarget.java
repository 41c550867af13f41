// SPDX-License-Identifier: Apache-2.0
package io.meridian.index.fuzz;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.Command;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.RedisCli;
import io.meridian.index.IndexModels;
import io.meridian.index.TestIndexes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/** Runs {@link Commands} on an engine with real indexes. Each input starts from the state that the corpus gives. */
final class CommandTarget implements Target {
    private final Corpus corpus;
    private final byte[] given;
    private final Path folder;

    /** Opening indexes takes far longer than a query, so they are kept until an input writes. */
    private @Nullable TestIndexes indexes;

    CommandTarget(Corpus corpus) {
        this.corpus = corpus;
        this.given = Oracle.save(givenBy(corpus).state());
        try {
            this.folder = Files.createTempDirectory("fuzz");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    static RedisCli givenBy(Corpus corpus) {
        RedisCli redis = new RedisCli();
        for (String line : corpus.given()) {
            if (redis.reply(CommandLine.split(line)) instanceof Reply.Failure failure) {
                throw new AssertionError(line + ": " + failure.line());
            }
        }
        return redis;
    }

    @Override
    public List<byte[]> seeds() {
        return corpus.seeds().stream().map(this::inputOf).toList();
    }

    @Override
    public @Nullable String run(byte[] input) {
        return run(Commands.of(input), true);
    }

    /** @param checksState whether the keys are checked after the writes */
    @Nullable
    String run(Commands commands, boolean checksState) {
        Oracle oracle = new Oracle(open());
        Set<Bytes> written = new LinkedHashSet<>();
        String error = null;
        boolean hasWritten = false;
        boolean isSound = false;
        try {
            for (List<Bytes> line : commands.all()) {
                Command command = Oracle.commandOf(line).orElse(null);
                Reply reply = command == null ? new Reply.Failure("not a command to fuzz") : oracle.run(line);
                if (reply instanceof Reply.Failure failure) {
                    error = error == null ? failure.line() : error;
                } else if (command instanceof Command.Write) {
                    hasWritten = true;
                    command.spec().forEachKey(Args.of(line), at -> written.add(line.get(at)));
                }
            }
            if (hasWritten && checksState) {
                oracle.checkState(written);
            }
            isSound = true;
            return error;
        } finally {
            if (hasWritten || !isSound) {
                close();
            }
        }
    }

    RedisCli open() {
        if (indexes == null) {
            indexes =
                    new TestIndexes(folder, new IndexModels(Optional.empty()), RedisCli.continuing(Oracle.load(given)));
        }
        return indexes.redis;
    }

    @Override
    public String lineOf(byte[] input) {
        return Commands.of(input).toLine();
    }

    @Override
    public byte[] inputOf(String line) {
        return Commands.of(line).toInput();
    }

    @Override
    public void close() {
        if (indexes != null) {
            indexes.close();
            indexes = null;
        }
        try {
            IOUtils.rm(folder);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
