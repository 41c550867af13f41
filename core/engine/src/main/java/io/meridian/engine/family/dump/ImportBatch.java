// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.dump;

import io.meridian.engine.Args;
import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import java.util.List;

/**
 * The commands carried by one MERIDIAN IMPORT. They are packed into a single argument, so that each can have as many
 * arguments as a command sent alone.
 *
 * <pre>
 * lines = (number:u8 args:varint arg:bytes*)*      number = the numbered database that the command runs on
 * </pre>
 */
public final class ImportBatch {
    /** The maximum number of arguments per command, the same as for clients. */
    public static final int ARGS_MAX = 1 << 20;

    /** The maximum size of an argument's length prefix, and of a command's header. */
    private static final int LENGTH_BYTES_MAX = 4;

    private final ByteReader in;
    private final Args line = new Args();
    private int number;

    ImportBatch(Bytes lines) {
        this.in = new ByteReader(lines);
    }

    /** Appends a command. */
    public static void write(ByteWriter out, int number, List<Bytes> args) {
        out.u8(number);
        out.varint(args.size());
        args.forEach(out::bytes);
    }

    /** An upper bound on a command's encoded size. */
    public static long bytesOf(List<Bytes> args) {
        long bytes = LENGTH_BYTES_MAX;
        for (Bytes arg : args) {
            bytes += bytesOfArg(arg.length());
        }
        return bytes;
    }

    /** An upper bound on the encoded size of an argument of this length. */
    public static long bytesOfArg(long length) {
        return LENGTH_BYTES_MAX + length;
    }

    /** The first command of a batch. */
    public static Args firstOf(Bytes lines) {
        ImportBatch all = new ImportBatch(lines);
        var _ = all.advance();
        return all.line();
    }

    /** Advances to the next command; false at the end. Throws CorruptBytesException for malformed input. */
    boolean advance() {
        if (in.isAtEnd()) {
            return false;
        }
        number = in.u8();
        int args = in.count();
        if (args == 0 || args > ARGS_MAX) {
            throw new CorruptBytesException("a command with " + args + " arguments");
        }
        line.begin(in.array());
        for (int i = 0; i < args; i++) {
            int length = in.count();
            int start = in.take(length);
            line.add(start, start + length);
        }
        return true;
    }

    int number() {
        return number;
    }

    /** The current command; valid until the next {@link #advance}. */
    Args line() {
        return line;
    }
}
