// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.entry;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.command.CommandTable;
import io.meridian.engine.command.Flag;
import io.meridian.engine.command.Spec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the items of a batch.
 *
 * <pre>
 * item        = provenance? (command | transaction | idempotent)
 * provenance  = 3 tokenGeneration+1:varint signedSeconds+1:varint
 *             | 4 tokenGeneration+1:varint signedSeconds+1:varint caller
 *             | 5 tokenGeneration+1:varint signedSeconds+1:varint restoreStamp:i64
 * command     = 0 database:varint number:u8 args
 * transaction = 1 database:varint parts
 * idempotent  = 2 database:varint key:bytes content:i64 memoryBytesMax:i64 parts
 * parts       = watches:varint (number:u8 key:bytes version:varint)*
 *                 commands:varint (number:u8 args | 255 error:bytes)*
 * args        = (0 attached:bytes)? count:varint bytes*          bytes = length:varint u8*
 * </pre>
 */
public final class CommandCodec {
    /** Room for the lengths that take more than one byte, in a command with a few large arguments. */
    private static final int SPARE_BYTES = 32;

    /** The item kind of a single command. */
    public static final int COMMAND = 0;

    /** The item kind of a transaction. */
    static final int TRANSACTION = 1;

    /** The item kind of a transaction with an idempotency key. */
    static final int IDEMPOTENT = 2;

    /** Starts the {@link Provenance} that precedes an item. */
    static final int PROVENANCE = 3;

    /** Starts a {@link Provenance} that has a {@link Caller}. */
    static final int PROVENANCE_WITH_CALLER = 4;

    /** Starts a {@link Provenance} that has a restore stamp. */
    static final int PROVENANCE_WITH_STAMP = 5;

    /** Replaces the database number of a queued command that was rejected. */
    private static final int REFUSED = 255;

    private CommandCodec() {}

    /** An upper bound on the encoded size of a single command. */
    public static int sizeOf(Args args) {
        return args.byteCount() + 8 + 5 * args.count() + args.attached().length();
    }

    static void writeProvenance(ByteWriter out, Provenance provenance) {
        Caller caller = provenance.caller();
        boolean hasStamp = provenance.restoreStamp() != Provenance.NONE;
        out.u8(caller != null ? PROVENANCE_WITH_CALLER : hasStamp ? PROVENANCE_WITH_STAMP : PROVENANCE);
        out.varint(provenance.tokenGeneration() + 1);
        out.varint(provenance.signedSeconds() + 1);
        if (caller != null) {
            caller.writeTo(out);
        } else if (hasStamp) {
            out.i64(provenance.restoreStamp());
        }
    }

    static boolean isProvenance(int kind) {
        return kind >= PROVENANCE && kind <= PROVENANCE_WITH_STAMP;
    }

    /** Reads the kind of the next item, and skips its provenance. */
    public static int readKind(ByteReader in) {
        int kind = in.u8();
        if (!isProvenance(kind)) {
            return kind;
        }
        for (int left = kind == PROVENANCE_WITH_CALLER ? 2 + Caller.VARINTS : 2; left > 0; left--) {
            var _ = in.varint();
        }
        var _ = in.take(kind == PROVENANCE_WITH_STAMP ? Long.BYTES : 0);
        return in.u8();
    }

    /** The provenance of an encoded item; all of its parts are absent if it has none. */
    public static Provenance provenanceOf(Bytes item) {
        ByteReader in = new ByteReader(item);
        int kind = item.isEmpty() ? COMMAND : in.u8();
        return isProvenance(kind)
                ? new Provenance(
                        in.varint() - 1,
                        in.varint() - 1,
                        kind == PROVENANCE_WITH_CALLER ? Caller.readFrom(in, null) : null,
                        kind == PROVENANCE_WITH_STAMP ? in.i64() : Provenance.NONE)
                : new Provenance(Provenance.NONE, Provenance.NONE);
    }

    /** The {@link Provenance#signedSeconds} of an encoded item. */
    public static long signedSecondsOf(Bytes item) {
        return provenanceOf(item).signedSeconds();
    }

    /** The {@link Provenance#tokenGeneration} of an encoded item. */
    public static long tokenGenerationOf(Bytes item) {
        return provenanceOf(item).tokenGeneration();
    }

    /** An encoded item whose provenance, if any, has no signature's time. */
    public static Bytes withoutSignature(Bytes item) {
        Provenance signed = provenanceOf(item);
        if (signed.signedSeconds() == Provenance.NONE) {
            return item;
        }
        ByteReader in = new ByteReader(item);
        var _ = readKind(in);
        ByteWriter out = new ByteWriter(item.length());
        writeProvenance(out, new Provenance(signed.tokenGeneration(), Provenance.NONE, signed.caller()));
        out.raw(in.array(), in.at() - 1, in.remaining() + 1);
        return out.toBytes();
    }

    static void writeCommand(ByteWriter out, int database, int number, Args args) {
        out.u8(COMMAND);
        out.varint(database);
        out.u8(number);
        writeArgs(out, args);
    }

    static void writeTransaction(ByteWriter out, int database, Transaction transaction) {
        Transaction.IdempotencyKey idempotent = transaction.idempotencyKey();
        out.u8(idempotent == null ? TRANSACTION : IDEMPOTENT);
        out.varint(database);
        if (idempotent != null) {
            out.bytes(idempotent.key());
            out.i64(idempotent.content());
            out.i64(idempotent.memoryBytesMax());
        }
        out.varint(transaction.watches().size());
        for (Transaction.Watch watch : transaction.watches()) {
            out.u8(watch.number());
            out.bytes(watch.key());
            out.varint(watch.version());
        }
        out.varint(transaction.commands().size());
        for (Transaction.Step step : transaction.commands()) {
            switch (step) {
                case Transaction.Queued queued -> {
                    out.u8(queued.number());
                    writeArgs(out, queued.args());
                }
                case Transaction.Refused refused -> {
                    out.u8(REFUSED);
                    out.bytes(refused.error().bytes());
                }
            }
        }
    }

    /**
     * Re-encodes a batch's items for an entry in which some databases are out of memory.
     *
     * <p>A command that will be rejected with OOM keeps only its name and argument count, so that its values are not
     * replicated for nothing.
     */
    static void writeRefused(ByteWriter out, Bytes items, CommandTable commands, IntPredicate isFull) {
        ByteReader in = new ByteReader(items);
        ItemReader reader = new ItemReader();
        while (in.remaining() > 0) {
            int start = in.at();
            ItemReader.Content item = reader.next(in);
            out.raw(in.array(), start, reader.provenanceBytes());
            int database = reader.database();
            boolean full = isFull.test(database);
            switch (item) {
                case ItemReader.Line line ->
                    writeCommand(out, database, line.number(), full ? refused(line.args(), commands) : line.args());
                case Transaction transaction ->
                    writeTransaction(out, database, full ? refused(transaction, commands) : transaction);
            }
        }
    }

    private static Transaction refused(Transaction transaction, CommandTable commands) {
        List<Transaction.Step> steps = transaction.commands().stream()
                .<Transaction.Step>map(step -> step instanceof Transaction.Queued queued
                        ? new Transaction.Queued(queued.number(), refused(queued.args(), commands))
                        : step)
                .toList();
        return new Transaction(transaction.watches(), steps, transaction.idempotencyKey());
    }

    private static Args refused(Args line, CommandTable commands) {
        Spec spec = commands.requireAgain(line).spec();
        if (!spec.has(Flag.DENYOOM)) {
            return line;
        }
        int nameArgs = spec.isSubcommand() ? 2 : 1;
        List<Bytes> args = new ArrayList<>(line.count());
        for (int i = 0; i < line.count(); i++) {
            args.add(i < nameArgs ? line.bytesAt(i) : Bytes.EMPTY);
        }
        return Args.of(args);
    }

    /** Writes a bare command line, as used for forwarded reads. */
    public static void writeArgs(ByteWriter out, Args args) {
        if (!args.attached().isEmpty()) {
            out.varint(0);
            out.bytes(args.attached());
        }
        // Otherwise a large argument fills the array exactly, and the next one copies it again.
        out.expect(args.byteCount() + args.count() + SPARE_BYTES);
        out.varint(args.count());
        for (int i = 0; i < args.count(); i++) {
            out.bytes(args.array(), args.startAt(i), args.lengthAt(i));
        }
    }

    /** Points the args at the next command line, as slices of the reader's array. */
    public static void readArgs(ByteReader in, Args into) {
        int count = in.count();
        Bytes attached = Bytes.EMPTY;
        if (count == 0) {
            attached = in.bytes();
            count = in.count();
        }
        if (count == 0) {
            throw new CorruptEntryException("command without a name at offset " + in.at());
        }
        into.begin(in.array());
        into.attach(attached);
        for (int i = 0; i < count; i++) {
            int length = in.count();
            int start = in.take(length);
            into.add(start, start + length);
        }
    }

    /** Reads an idempotent transaction, after its kind and database. */
    static Transaction readIdempotent(ByteReader in) {
        return readTransaction(in, new Transaction.IdempotencyKey(in.bytes(), in.i64(), in.i64()));
    }

    /** Reads a transaction's watches and commands. */
    static Transaction readTransaction(ByteReader in, Transaction.@Nullable IdempotencyKey idempotent) {
        int watchCount = in.count();
        List<Transaction.Watch> watches = new ArrayList<>(watchCount);
        for (int i = 0; i < watchCount; i++) {
            int number = in.u8();
            Bytes key = in.bytes();
            watches.add(new Transaction.Watch(number, key, in.varint()));
        }
        int commandCount = in.count();
        List<Transaction.Step> commands = new ArrayList<>(commandCount);
        for (int i = 0; i < commandCount; i++) {
            int number = in.u8();
            if (number == REFUSED) {
                commands.add(new Transaction.Refused(new Reply.Failure(in.bytes())));
            } else {
                Args args = new Args();
                readArgs(in, args);
                commands.add(new Transaction.Queued(number, args));
            }
        }
        return new Transaction(watches, commands, idempotent);
    }
}
