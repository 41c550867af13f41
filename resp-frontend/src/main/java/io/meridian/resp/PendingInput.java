// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One client's raw input that is waiting to be processed, kept in the off-heap buffers that it was read into. Confined
 * to the event loop.
 */
public final class PendingInput {
    private final InputBudget budget;
    private final IntSupplier database;
    // Most connections never have pending input.
    private final ArrayDeque<ByteBuf> buffers = new ArrayDeque<>(1);
    private long bytes;
    // The database that the bytes are charged to. The client may log in to another before they are processed.
    private int charged;

    public PendingInput(InputBudget budget, IntSupplier database) {
        this.database = database;
        this.budget = budget;
    }

    /** The memory in use, which is at most about twice the input's length, however small the reads were. */
    public long bytes() {
        return bytes;
    }

    public boolean isEmpty() {
        return buffers.isEmpty();
    }

    public void add(ByteBuf buffer) {
        ByteBuf last = buffers.peekLast();
        if (last != null && last.writableBytes() >= buffer.readableBytes()) {
            last.writeBytes(buffer);
            return;
        }
        buffers.add(buffer.retain());
        charge(buffer);
    }

    /** Adds a buffer at the front. */
    public void addFirst(ByteBuf buffer) {
        buffers.addFirst(buffer.retain());
        charge(buffer);
    }

    private void charge(ByteBuf buffer) {
        charged = payer();
        bytes += buffer.capacity();
        budget.acquire(charged, buffer.capacity());
    }

    private int payer() {
        return bytes == 0 ? database.getAsInt() : charged;
    }

    /** Whether more input may be buffered. */
    public boolean hasCapacity() {
        return budget.hasCapacity(payer(), bytes);
    }

    /** See {@link InputBudget#hasCapacityOrWait}. */
    boolean hasCapacityOrWait(Runnable action) {
        return budget.hasCapacityOrWait(payer(), bytes, action);
    }

    /** Removes the first buffer, which the caller must release. Returns null if there is none. */
    public @Nullable ByteBuf poll() {
        ByteBuf first = buffers.poll();
        if (first != null) {
            bytes -= first.capacity();
            budget.release(charged, first.capacity());
        }
        return first;
    }

    public void clear() {
        for (ByteBuf buffer = poll(); buffer != null; buffer = poll()) {
            buffer.release();
        }
    }
}
