// SPDX-License-Identifier: Apache-2.0
package io.meridian.control.backup.database;

import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.budget.Use;
import java.util.function.LongSupplier;

/**
 * The memory that one pass over a backup takes. It counts against the node's budget without asking, because a database
 * stays locked while its restore waits, and few jobs run at once. Not thread-safe.
 */
final class ReadMemory implements AutoCloseable {
    /**
     * Limit (management): Element of a collection, or other value up to {RdbExport.BACKUP_COMMAND_BYTES_MAX}, in a
     * restore below feature level 5; function library | 1/{HEAP_PER_COMMAND} of the heap, or
     * 1/{FREE_HEAP_PER_COMMAND} of what the keys leave of it, whichever is more | The restore fails
     */
    private static final int HEAP_PER_COMMAND = 24;

    /** Five copies of a command exist while it is applied: the batch, its line, the proposal, the entry, the value. */
    private static final int FREE_HEAP_PER_COMMAND = 6;

    /** A check may always use 1/N of the heap to decode a value. */
    private static final int HEAP_PER_CHECK = 16;

    /** It may use more while the checks of all jobs, the keys and the requests stay within this share of the heap. */
    private static final int CHECKS_PERCENT_MAX = 80;

    /** The copies that the job itself holds. */
    private static final int COMMAND_COPIES = 4;

    /** A chunk as it is stored and decrypted, and the one before it. */
    private static final long CHUNKS_BYTES = 3L * BackupStorage.CHUNK_BYTES.standard();

    /** The budget is told of a command's size in steps of this many bytes. */
    private static final long STEP_BYTES = 1 << 20;

    private final Node node;
    private long heldBytes;

    /**
     * The memory of a node.
     *
     * @param heapBytes the heap of its process
     * @param keyBytes how much of that its keys take now
     */
    record Node(NodeBudget budget, long heapBytes, LongSupplier keyBytes) {}

    ReadMemory(Node node) {
        this.node = node;
        hold(CHUNKS_BYTES);
    }

    /** Accounts for the command that is being read; throws {@link JobException} if the heap might not hold it. */
    void command(long bytes) {
        long neededBytes = CHUNKS_BYTES + bytes / STEP_BYTES * STEP_BYTES * COMMAND_COPIES;
        if (neededBytes > heldBytes) {
            long bytesMax = Math.max(
                    node.heapBytes / HEAP_PER_COMMAND,
                    (node.heapBytes - node.keyBytes.getAsLong()) / FREE_HEAP_PER_COMMAND);
            if (bytes > bytesMax) {
                throw JobException.permanent("more than " + bytesMax + " bytes of a value must be loaded at once,"
                        + " which needs a larger heap" + LockCalls.UPGRADE_HINT);
            }
        }
        hold(neededBytes);
    }

    /** The heap that decoding one value may take now, in order to check it. */
    long checkBytesMax() {
        long freeBytes = node.heapBytes / 100 * CHECKS_PERCENT_MAX - node.keyBytes.getAsLong() - node.budget.used();
        return Math.max(node.heapBytes / HEAP_PER_CHECK, freeBytes / BackupJobs.CONCURRENT_JOBS_MAX);
    }

    private void hold(long bytes) {
        if (bytes != heldBytes) {
            node.budget.acquire(Use.TRANSFERS, NodeBudget.NO_DATABASE, bytes - heldBytes);
            heldBytes = bytes;
        }
    }

    @Override
    public void close() {
        hold(0);
    }
}
