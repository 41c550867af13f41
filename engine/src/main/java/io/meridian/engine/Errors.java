// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The error texts of Redis that more than one family answers, in one place. */
public final class Errors {
    public static final Reply.Failure SYNTAX = new Reply.Failure("ERR syntax error");
    public static final Reply.Failure NOT_AN_INTEGER = new Reply.Failure("ERR value is not an integer or out of range");
    public static final Reply.Failure NOT_A_FLOAT = new Reply.Failure("ERR value is not a valid float");
    public static final Reply.Failure WRONG_TYPE =
            FailureKind.WRONGTYPE.failure("Operation against a key holding the wrong kind of value");
    public static final Reply.Failure NO_SUCH_KEY = new Reply.Failure("ERR no such key");
    public static final Reply.Failure OUT_OF_RANGE = new Reply.Failure("ERR index out of range");
    public static final Reply.Failure TOO_LONG =
            new Reply.Failure("ERR string exceeds maximum allowed size (proto-max-bulk-len)");
    /** Answers a request that has the key of another one, which was answered before (Idempotency-Key). */
    public static final Reply.Failure OTHER_REQUEST =
            new Reply.Failure("ERR another request had this Idempotency-Key, and nothing was applied");

    /**
     * Answers a write that came again, of whose first time no reply is left. Not {@link FailureKind#APPLIED}, because
     * that reply may have been a refusal; but it is not to be sent once more either.
     */
    public static final Reply.Failure REPLY_NOT_KEPT =
            FailureKind.UNKNOWN.failure("the command has run, but its reply is not kept any more");

    public static final Reply.Failure OUT_OF_MEMORY =
            FailureKind.OOM.failure("command not allowed when used memory > 'maxmemory'.");

    public static final Reply.Failure TOO_MANY_CLIENTS = new Reply.Failure("ERR max number of clients reached");
    public static final Reply.Failure NOT_POSITIVE = new Reply.Failure("ERR value is out of range, must be positive");

    public static final Reply.Failure NO_KEYS = new Reply.Failure("ERR numkeys should be greater than 0");
    /** The one number that has no counterpart of the other sign. */
    public static final Reply.Failure NO_COUNTERPART = new Reply.Failure(
            "ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807");

    public static final Reply.Failure OVERFLOW = new Reply.Failure("ERR increment or decrement would overflow");

    /** The answer of a group that does not serve what it is asked for. */
    public static final Reply.Failure KEYS_MOVING =
            FailureKind.TRYAGAIN.failure("the keys are moving to another group, nothing was applied");

    /** The answer to what would need several groups at once. */
    public static final Reply.Failure CROSS_REGION =
            FailureKind.CROSSREGION.failure("Keys in request don't have the same home");

    private Errors() {}

    public static CommandException syntax() {
        return new CommandException(SYNTAX);
    }

    public static CommandException wrongType() {
        return new CommandException(WRONG_TYPE);
    }

    /** The error for a command that takes more bytes than allowed, in Upstash's words. */
    public static Reply.Failure requestTooLarge(long limit, long actual) {
        return FailureKind.REQUEST_TOO_LARGE.failure(limit + " bytes, Actual: " + actual + " bytes");
    }

    /**
     * The error for a wrong number of arguments. Takes the command's name as in the table; a bar joins a subcommand.
     */
    public static Reply.Failure wrongArity(String name) {
        return new Reply.Failure("ERR wrong number of arguments for '" + name.toLowerCase(Locale.ROOT) + "' command");
    }

    /** The error for a subcommand with words that it does not take (networking.c, addReplySubcommandSyntaxError). */
    public static CommandException subcommandSyntax(Args args) {
        String help = "'. Try " + args.textAt(0).toUpperCase(Locale.ROOT) + " HELP.";
        return new CommandException(
                quoting("ERR unknown subcommand or wrong number of arguments for '", args.bytesAt(1), help));
    }

    /** The error for an EXEC that is refused, and so ends its transaction (multi.c, execCommandAbort). */
    public static Reply.Failure execAborted(String reason) {
        return new Reply.Failure("EXECABORT Transaction discarded because of: " + reason);
    }

    /**
     * An error line, or a part of one, that repeats a client's word, which need not be text: up to a zero, as C has it,
     * and with blanks for line breaks, which would end the line; those at its end are left out.
     */
    public static Bytes quoting(String before, Bytes word, String after) {
        return quoting(Bytes.of(before), word, after);
    }

    /** An error line that repeats a client's word behind a part that repeats one itself. */
    public static Bytes quoting(Bytes before, Bytes word, String after) {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        joined.writeBytes(before.toArray());
        joined.writeBytes(word.beforeZero().toArray());
        joined.writeBytes(after.getBytes(StandardCharsets.UTF_8));
        byte[] line = joined.toByteArray();
        int end = line.length;
        while (end > 0 && isLineBreak(line[end - 1])) {
            end--;
        }
        for (int i = 0; i < end; i++) {
            line[i] = isLineBreak(line[i]) ? (byte) ' ' : line[i];
        }
        return Bytes.of(line, 0, end);
    }

    private static boolean isLineBreak(byte b) {
        return b == '\r' || b == '\n';
    }

    public static CommandException invalidExpire(String name) {
        return new CommandException("ERR invalid expire time in '" + name.toLowerCase(Locale.ROOT) + "' command");
    }
}
