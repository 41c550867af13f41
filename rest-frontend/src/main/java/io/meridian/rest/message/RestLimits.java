// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest.message;

import java.util.function.IntSupplier;

/**
 * The limits for HTTP clients.
 *
 * <p>Limit (clients): HTTP request: body | {limits.http-body-bytes} | 413
 *
 * <p>Limit (clients): HTTP request: commands of a pipeline | {limits.pipeline-commands} | The pipeline does not run
 *
 * <p>Limit (clients): HTTP request: blocking time | {timeouts.request} in total | The commands return as if they had
 * timed out
 *
 * @param requestBytesMax the total size of one command's arguments
 * @param replyBytesMax the size of one command's reply
 * @param bodyBytesMax the size of a request body, and separately the total size of its replies
 * @param headerBytesMax the size of a request's headers; at most 32 KiB, so that even with one more read no buffer
 *     exceeds 64 KiB before authentication
 * @param commandsMax the commands in one pipeline or transaction
 * @param connectionsMax the open connections of all clients; evaluated for each new connection
 * @param headerMillisMax how long a request's headers may take to arrive
 * @param idleMillisMax how long a connection may be idle
 * @param unsentBytesMax the total size of the large responses that clients have not read yet; above it, reads with
 *     large replies are rejected
 */
public record RestLimits(
        int requestBytesMax,
        int replyBytesMax,
        int bodyBytesMax,
        int headerBytesMax,
        int commandsMax,
        IntSupplier connectionsMax,
        long headerMillisMax,
        long idleMillisMax,
        long unsentBytesMax) {
    /** Creates limits with a constant connection limit, and no limit on unread responses. */
    public RestLimits(
            int requestBytesMax,
            int replyBytesMax,
            int bodyBytesMax,
            int headerBytesMax,
            int commandsMax,
            int connectionsMax,
            long headerMillisMax,
            long idleMillisMax) {
        this(
                requestBytesMax,
                replyBytesMax,
                bodyBytesMax,
                headerBytesMax,
                commandsMax,
                () -> connectionsMax,
                headerMillisMax,
                idleMillisMax,
                Long.MAX_VALUE);
    }

    /**
     * The limit on the arguments of all commands in a request, as for one RESP command. Even an empty argument takes
     * memory.
     */
    public static final int ARGS_MAX = 1024 * 1024;

    /** The limit on an HTTP/1.1 request line, which holds a command's arguments in path form. */
    public static final int LINE_BYTES_MAX = 32 * 1024;
}
