// SPDX-License-Identifier: Apache-2.0
package io.meridian.router.budget;

import io.meridian.engine.Reply;
import io.meridian.engine.budget.Backlog;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts the replies and messages that the RESP clients of one event loop have yet to read. A string or message that
 * many clients wait for is in memory once, and counts once. Confined to the event loop.
 */
public final class UnreadReplies {
    /** The estimated heap size of a reply's objects. */
    private static final int REPLY_BYTES = 256;

    /** The estimated heap size of a place in a client's queue. */
    private static final int SLOT_BYTES = 64;

    private final NodeBudget node;
    private final Backlog slotBytes;
    private final IdentityHashMap<Object, Held> held = new IdentityHashMap<>();
    private long slots;

    /** What it costs to drop a reply. */
    public enum Loss {
        /** The client can ask again. */
        RETRIABLE,
        /** The client cannot ask again, so its database may exceed its share, and borrow unused heap. */
        PERMANENT,
        /** The reply is so small that it is never dropped. */
        UNACCEPTABLE
    }

    public UnreadReplies(NodeBudget node) {
        this.node = node;
        this.slotBytes = new Backlog(node, Use.REPLIES);
    }

    /** A reply that one or more clients wait for. */
    public final class Held {
        private final Object key;
        private final int database;
        private final long bytes;
        private final boolean isBorrowed;
        private int clients;

        private Held(Object key, int database, long bytes, boolean isBorrowed) {
            this.isBorrowed = isBorrowed;
            this.key = key;
            this.database = database;
            this.bytes = bytes;
        }

        /** Must be called once for each {@link #tryHold} that returned this. */
        public void release() {
            slotBytes.resize(--slots * SLOT_BYTES);
            if (--clients == 0) {
                held.remove(key);
                if (isBorrowed) {
                    node.repay(Use.REPLIES, database, bytes);
                } else {
                    node.release(Use.REPLIES, database, bytes);
                }
            }
        }
    }

    /** Counts a reply for one more client. Returns null if the node has no room, and the reply must be dropped. */
    public @Nullable Held tryHold(int database, Reply reply, long wireBytes, Loss loss) {
        Object key = reply instanceof Reply.Bulk bulk ? bulk.bytes().array() : reply;
        Held known = held.get(key);
        if (known == null) {
            long bytes = wireBytes + REPLY_BYTES;
            boolean isKept = mayKeep(database, bytes, loss);
            if (isKept) {
                node.acquire(Use.REPLIES, database, bytes);
            } else if (loss != Loss.PERMANENT || !node.tryBorrow(Use.REPLIES, database, bytes, 0)) {
                return null;
            }
            known = new Held(key, database, bytes, !isKept);
            held.put(key, known);
        }
        known.clients++;
        slotBytes.resize(++slots * SLOT_BYTES);
        return known;
    }

    private boolean mayKeep(int database, long bytes, Loss loss) {
        return switch (loss) {
            case RETRIABLE -> node.admits(Use.REPLIES, database, bytes);
            case PERMANENT -> node.keeps(Use.REPLIES, database, bytes);
            case UNACCEPTABLE -> true;
        };
    }
}
