// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.engine.Threshold;
import io.meridian.engine.eviction.EvictionPolicy;
import io.meridian.server.config.schema.MemoryLimit;
import io.meridian.server.config.schema.Setting;
import io.meridian.server.config.schema.Values;

/**
 * The limits on what clients may send, receive and hold; in bytes unless the name says otherwise.
 *
 * <p>Limit (commands): Key or channel name | {limits.key-bytes} | The command is refused
 *
 * <p>Limit (commands): Reply to one command | {limits.reply-bytes}, by default as for a command | A read fails. A
 * write is applied, and gets {@code UNKNOWN applied, but …}
 */
public record Limits(
        MemoryLimit maxMemory,
        EvictionPolicy maxMemoryPolicy,
        int requestBytes,
        int replyBytes,
        int httpBodyBytes,
        int httpHeaderBytes,
        int pipelineCommands,
        int keyBytes,
        int connections,
        long outputBytesPerConnection,
        long inputBytesPerConnection) {
    /**
     * Limit (transactions): Transaction: queued commands and watched keys | {limits.http-body-bytes} up to
     * {COMMAND_BYTES_MAX}, and the larger of 1/{HEAP_PER_TRANSACTION + MORE_PER_NODE} of the heap and
     * {@code limits.request-bytes}. Each command and key adds {Multi.OVERHEAD_BYTES} | Refused
     *
     * <p>The largest command that fits into a message between nodes: a 64 MiB value plus the other arguments.
     */
    public static final int COMMAND_BYTES_MAX = 70 << 20;

    static final String COMMAND_BYTES_MAX_TEXT = (COMMAND_BYTES_MAX >> 20) + "MiB";

    /** The default limit on commands and replies is at least this, whatever the heap. */
    static final long COMMAND_BYTES_MIN = 10 << 20;

    /** Heap needed per command byte: several large commands are received, logged and replicated at once. */
    private static final int HEAP_PER_COMMAND = 40;

    /** Describes {@link #commandBytesFor} in the reference. */
    public static final String COMMAND_DEFAULT_TEXT = "Defaults to 1/" + HEAP_PER_COMMAND + " of the heap, between "
            + (COMMAND_BYTES_MIN >> 20) + "MiB and " + COMMAND_BYTES_MAX_TEXT + ".";

    /**
     * Limit (waiting): Batches queued at a leader | {WAITING_BYTES_MAX}, or 1/{HEAP_PER_TRANSACTION + MORE_PER_NODE} of
     * a smaller heap, but at least one maximal command; plus one batch | Refused as not applied, and retried
     */
    private static final Threshold WAITING_BYTES_MAX = new Threshold("bytes queued at a leader", 96 << 20, 256);

    /** Heap needed per transaction byte: transactions of several clients are queued, encoded and forwarded at once. */
    private static final int HEAP_PER_TRANSACTION = 60;

    /** Additional heap per transaction byte for each node in the process: copies in its log, links and applier. */
    private static final int MORE_PER_NODE = 4;

    /** Heap needed per body byte: parsing a JSON body takes six times its length. */
    private static final int HEAP_PER_BODY = 24;

    /**
     * The maximum transaction size. A transaction is logged and forwarded as one command, so it has the same upper
     * bound. The heap must also hold its copies: with one node it may take 1/64 of the heap, but never less than one
     * request.
     *
     * @param heapBytes the heap of the process
     * @param nodes how many nodes share that heap
     */
    public int transactionBytes(long heapBytes, int nodes) {
        return (int) Math.min(Math.min(httpBodyBytes, COMMAND_BYTES_MAX), carriedBytes(heapBytes, nodes));
    }

    /** The bytes that may queue at a group's leader before it applies backpressure: as much as the largest write. */
    public long waitingBytes(long heapBytes, int nodes) {
        return Math.min(carriedBytes(heapBytes, nodes), WAITING_BYTES_MAX.get());
    }

    private long carriedBytes(long heapBytes, int nodes) {
        return Math.max(requestBytes, heapBytes / (HEAP_PER_TRANSACTION + (long) MORE_PER_NODE * nodes));
    }

    /** The maximum HTTP body size. A small heap lowers the configured value, but not below twice the request limit. */
    public int httpBodyBytes(long heapBytes, int nodes) {
        return bodyBytes(httpBodyBytes, requestBytes, heapBytes / nodes);
    }

    private static int bodyBytes(long configured, long requestBytes, long heapBytes) {
        return (int) Math.min(configured, Math.max(2 * requestBytes, heapBytes / HEAP_PER_BODY));
    }

    /** The default limit on commands and replies. In whole MiB, so that nearly equal heaps agree. */
    public static long commandBytesFor(long heapBytes) {
        return Math.clamp((heapBytes / HEAP_PER_COMMAND) & -(1L << 20), COMMAND_BYTES_MIN, COMMAND_BYTES_MAX);
    }

    /** What one of those two settings allows on every heap. Tools check a file without knowing its node's heap. */
    static long guaranteed(Values values, Setting<Long> limit) {
        return values.find(limit).orElse(COMMAND_BYTES_MIN);
    }

    static Limits of(Values values, long heapBytes) {
        return new Limits(
                values.get(Settings.MAXMEMORY),
                values.get(Settings.POLICY),
                Math.toIntExact(values.find(Settings.REQUEST_BYTES).orElse(commandBytesFor(heapBytes))),
                Math.toIntExact(values.find(Settings.REPLY_BYTES).orElse(commandBytesFor(heapBytes))),
                bodyBytes(values.get(Settings.HTTP_BODY_BYTES), guaranteed(values, Settings.REQUEST_BYTES), heapBytes),
                Math.toIntExact(values.get(Settings.HTTP_HEADER_BYTES)),
                values.get(Settings.PIPELINE_COMMANDS),
                Math.toIntExact(values.get(Settings.KEY_BYTES)),
                values.get(Settings.CONNECTIONS),
                values.get(Settings.OUTPUT_BYTES),
                values.get(Settings.INPUT_BYTES));
    }
}
