// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.config;

import io.meridian.engine.keyspace.EvictionPolicy;

/** The largest things that clients may send, get or hold; in bytes unless the name says otherwise. */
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
    /** The largest command that a message between nodes has room for: one value of 64 MiB, and the words around it. */
    public static final int COMMAND_BYTES_MAX = 70 << 20;

    /**
     * The longest transaction. The log and other nodes get it as one command, so it can be no larger than one. And the
     * heap must have room for its copies on the way, for those of several clients at once, and for those of each node
     * in this process: it may take a 32nd where there is one node, though never less than one command may.
     *
     * @param heapBytes of the process
     * @param nodes how many share it
     */
    public int transactionBytes(long heapBytes, int nodes) {
        long carried = Math.max(requestBytes, heapBytes / (24 + 8L * nodes));
        return (int) Math.min(Math.min(httpBodyBytes, COMMAND_BYTES_MAX), carried);
    }

    static Limits of(Values values) {
        return new Limits(
                values.get(Settings.MAXMEMORY),
                values.get(Settings.POLICY),
                Math.toIntExact(values.get(Settings.REQUEST_BYTES)),
                Math.toIntExact(values.get(Settings.REPLY_BYTES)),
                Math.toIntExact(values.get(Settings.HTTP_BODY_BYTES)),
                Math.toIntExact(values.get(Settings.HTTP_HEADER_BYTES)),
                values.get(Settings.PIPELINE_COMMANDS),
                Math.toIntExact(values.get(Settings.KEY_BYTES)),
                values.get(Settings.CONNECTIONS),
                values.get(Settings.OUTPUT_BYTES),
                values.get(Settings.INPUT_BYTES));
    }
}
