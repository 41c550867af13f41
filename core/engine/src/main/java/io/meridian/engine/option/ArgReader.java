// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.option;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.CommandException;
import io.meridian.engine.Errors;
import io.meridian.engine.Reply;
import java.util.List;

/** Reads a command's arguments one at a time from a start index, for options that may come in any order. */
public final class ArgReader {
    private static final Reply.Failure NO_COUNT = new Reply.Failure("ERR count should be greater than 0");

    private final Args args;
    private int next;

    public ArgReader(Args args, int from) {
        this.args = args;
        this.next = from;
    }

    public boolean hasNext() {
        return next < args.count();
    }

    /** Consumes the next argument if it equals this upper-case keyword, ignoring case. */
    public boolean take(String word) {
        return take(word, 0);
    }

    /** Consumes the next argument if it equals this keyword and at least {@code following} more arguments follow. */
    public boolean take(String word, int following) {
        if (next + following >= args.count() || !args.isWord(next, word)) {
            return false;
        }
        next++;
        return true;
    }

    /** Consumes the next argument; throws a syntax error if there is none. */
    public Bytes next() {
        return args.bytesAt(indexOfNext());
    }

    /** Consumes the next argument as a signed 64-bit integer; throws if it is not one. */
    public long nextLong() {
        return nextLong(Errors.NOT_AN_INTEGER);
    }

    /** Like {@link #nextLong()}, with a command-specific error. */
    public long nextLong(Reply.Failure otherwise) {
        return args.longAt(indexOfNext(), otherwise);
    }

    /** Skips up to {@code count} arguments. */
    public void skip(int count) {
        next += Math.min(count, remaining());
    }

    /** The index of the next argument. */
    public int index() {
        return next;
    }

    /** The number of remaining arguments. */
    public int remaining() {
        return args.count() - next;
    }

    /** Consumes all remaining arguments. */
    public List<Bytes> rest() {
        List<Bytes> words = args.bytesFrom(next);
        next = args.count();
        return words;
    }

    /** Declares the feature level of the option just consumed; see {@link Args#requireLevel}. */
    public void needs(int level) {
        args.requireLevel(level);
    }

    /**
     * Consumes a key count and that many keys. The errors are parameters because Redis' differ by command.
     *
     * @param noNumber the error if the count is not an integer
     * @param noKeys the error if it is below 1
     * @param tooMany the error if it exceeds the remaining arguments
     */
    public List<Bytes> countedKeys(Reply.Failure noNumber, Reply.Failure noKeys, Reply.Failure tooMany) {
        long count = nextLong(noNumber);
        if (count < 1) {
            throw new CommandException(noKeys);
        }
        return next(count, tooMany);
    }

    /**
     * Consumes {@code count} arguments.
     *
     * @param count zero or more
     * @param tooMany the error if fewer remain
     */
    public List<Bytes> next(long count, Reply.Failure tooMany) {
        if (count > args.count() - next) {
            throw new CommandException(tooMany);
        }
        int first = next;
        next += (int) count;
        return args.bytesBetween(first, next);
    }

    /** Consumes the key count and keys of LMPOP and ZMPOP. */
    public List<Bytes> keysToPopFrom() {
        return countedKeys(Errors.NO_KEYS, Errors.NO_KEYS, Errors.SYNTAX);
    }

    /** Consumes the optional trailing COUNT of LMPOP and ZMPOP, which defaults to 1. */
    public long popCount() {
        if (!hasNext()) {
            return 1;
        }
        if (!take("COUNT", 1)) {
            throw Errors.syntax();
        }
        long count = nextCount();
        if (hasNext()) {
            throw Errors.syntax();
        }
        return count;
    }

    /** Consumes the next argument as a positive integer; throws if it is not one. */
    public long nextCount() {
        long count = nextLong(NO_COUNT);
        if (count < 1) {
            throw new CommandException(NO_COUNT);
        }
        return count;
    }

    private int indexOfNext() {
        if (!hasNext()) {
            throw Errors.syntax();
        }
        return next++;
    }
}
