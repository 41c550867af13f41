// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.edge.cache.WrittenKeys;
import io.meridian.engine.Args;
import java.util.ArrayList;
import java.util.List;

/** What the commands queued since MULTI will change once EXEC runs them. Confined to the event loop. */
final class QueuedCommands {
    /**
     * Limit (edge-resp): Written keys of a transaction | {KEY_BYTES_MAX} | {@code EXEC} drops all of the database's
     * entries
     */
    private static final long KEY_BYTES_MAX = 1 << 20;

    private record Change(int index, SentCommand.Passed command) {}

    private final List<Change> changes = new ArrayList<>();
    private final List<WrittenKeys> written = new ArrayList<>();
    private long keyBytes;
    private int count;
    private boolean hasRead;

    void add(SentCommand.Passed command) {
        if (command.kind().needsArguments()) {
            changes.add(new Change(count, command));
        } else if (!command.keys().isEmpty()) {
            keyBytes += command.heapBytes();
            if (keyBytes > KEY_BYTES_MAX) {
                written.clear();
            }
            written.add(keyBytes > KEY_BYTES_MAX ? WrittenKeys.ALL : command.keys());
        }
        hasRead |= command.kind() == CommandKind.READ;
        count++;
    }

    List<WrittenKeys> written() {
        return written;
    }

    /** Follows the commands that have succeeded, according to the reply to EXEC. */
    void applyTo(ConnectionState state, FrameScanner reply) {
        if (reply.elements() != count) {
            return;
        }
        for (Change change : changes) {
            if (!reply.isErrorAt(change.index())) {
                state.apply(change.command().kind(), change.command().line());
            }
        }
        if (hasRead) {
            state.apply(CommandKind.READ, new Args());
        }
    }
}
