// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine;

/** Rejects a command with the error that its client sees; nothing was applied. */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Reply.Failure reply;

    /** Takes the full error line, including its code: {@code "ERR syntax error"}. */
    public CommandException(String line) {
        this(new Reply.Failure(line));
    }

    /** Takes the full error line as bytes, for errors that quote client input. */
    public CommandException(Bytes line) {
        this(new Reply.Failure(line));
    }

    public CommandException(Reply.Failure reply) {
        // No stack trace: a rejected command is a normal reply, and clients can cause many per second.
        super(reply.line(), null, false, false);
        this.reply = reply;
    }

    /** See {@link Reply.Failure#limit}. */
    public static CommandException limit(String line) {
        return new CommandException(Reply.Failure.limit(line));
    }

    public Reply.Failure reply() {
        return reply;
    }
}
