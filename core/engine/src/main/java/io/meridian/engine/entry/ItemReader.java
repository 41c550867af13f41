// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.NewerVersionException;
import io.meridian.engine.keyspace.GroupKeys;
import org.jspecify.annotations.Nullable;

/** Reads batch items as {@link CommandCodec} wrote them, without allocating for single commands. */
public final class ItemReader {
    private final Line line = new Line();
    private int database;
    private int provenanceBytes;
    private long tokenGeneration = Provenance.NONE;
    private long signedSeconds = Provenance.NONE;
    private @Nullable Caller caller;
    private long restoreStamp = Provenance.NONE;

    /** A decoded item: a single command or a transaction. */
    public sealed interface Content permits Line, Transaction {}

    /** A command line and its numbered database; one instance is reused for all items. */
    public static final class Line implements Content {
        private final Args args = new Args();
        private int number;

        private Line() {}

        public int number() {
            return number;
        }

        public Args args() {
            return args;
        }
    }

    /**
     * Reads the next item. Throws CorruptBytesException if it is malformed, and NewerVersionException for an unknown
     * kind.
     */
    public Content next(ByteReader in) {
        int start = in.at();
        int kind = in.u8();
        if (CommandCodec.isProvenance(kind)) {
            tokenGeneration = in.varint() - 1;
            signedSeconds = in.varint() - 1;
            caller = kind == CommandCodec.PROVENANCE_WITH_CALLER ? Caller.readFrom(in, caller) : null;
            restoreStamp = kind == CommandCodec.PROVENANCE_WITH_STAMP ? in.i64() : Provenance.NONE;
            provenanceBytes = in.at() - start;
            kind = in.u8();
        } else {
            tokenGeneration = Provenance.NONE;
            signedSeconds = Provenance.NONE;
            caller = null;
            restoreStamp = Provenance.NONE;
            provenanceBytes = 0;
        }
        return switch (kind) {
            case CommandCodec.COMMAND -> {
                database = database(in);
                line.number = in.u8();
                CommandCodec.readArgs(in, line.args);
                yield line;
            }
            case CommandCodec.TRANSACTION -> {
                database = database(in);
                yield CommandCodec.readTransaction(in, null);
            }
            case CommandCodec.IDEMPOTENT -> {
                database = database(in);
                yield CommandCodec.readIdempotent(in);
            }
            default -> throw NewerVersionException.unknown("an item of kind " + kind);
        };
    }

    /** Drops the last command line, which would keep its whole entry in the heap. */
    public void release() {
        line.args.release();
    }

    /** The database of the last item read. */
    public int database() {
        return database;
    }

    /** The length of the {@link Provenance} with which the last item starts; 0 if it has none. */
    public int provenanceBytes() {
        return provenanceBytes;
    }

    /** See {@link Provenance#tokenGeneration}. */
    public long tokenGeneration() {
        return tokenGeneration;
    }

    /** See {@link Provenance#signedSeconds}. */
    public long signedSeconds() {
        return signedSeconds;
    }

    /** See {@link Provenance#caller}. */
    public @Nullable Caller caller() {
        return caller;
    }

    /** See {@link Provenance#restoreStamp}. */
    public long restoreStamp() {
        return restoreStamp;
    }

    private static int database(ByteReader in) {
        long id = in.varint();
        if (id < 0 || id >= GroupKeys.DATABASES_MAX) {
            throw new CorruptEntryException("invalid database id " + id);
        }
        return (int) id;
    }
}
