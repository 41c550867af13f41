// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.gateway;

import io.meridian.engine.Args;
import io.meridian.engine.Bytes;
import io.meridian.engine.command.CommandTable;
import io.meridian.queue.api.QueueEndpoint.Right;
import io.meridian.router.common.Access;
import java.util.List;
import java.util.stream.Stream;

/** Derives a user's rights in the HTTP API from the ACL rules for the queue's Redis commands. */
record QueueRights(CommandTable commands) {
    private static final Args READ = line("QUEUE.INFO");
    private static final Args WRITE = line("QUEUE.PUBLISH", "destination", "body");

    private static Args line(String... words) {
        List<Bytes> arguments = Stream.of(words).map(Bytes::of).toList();
        return Args.of(arguments);
    }

    boolean allows(Access access, Right right) {
        if (right == Right.WEBHOOK || access.permissions().allowsEverything()) {
            return true;
        }
        Args line = lineOf(right);
        return commands.find(line)
                .filter(command ->
                        access.permissions().denial(command.spec(), line).isEmpty())
                .isPresent();
    }

    /** The error text for a user who lacks a right. */
    static String denial(Right right) {
        return "this token may not " + (right == Right.READ ? "read the queue" : "change the queue or see its keys")
                + ": its user needs the command " + lineOf(right).textAt(0) + " and access to all keys";
    }

    private static Args lineOf(Right right) {
        return right == Right.READ ? READ : WRITE;
    }
}
