// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;

/** Input that is not valid RESP or exceeds a limit. The client gets the error, and the connection is closed. */
public final class RespProtocolException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Reply.Failure reply;

    /** @param line the complete error line, starting with its prefix */
    RespProtocolException(String line) {
        this(Bytes.of(line));
    }

    /** @param line the complete error line as bytes, because it may quote binary input */
    RespProtocolException(Bytes line) {
        super(line.toString(), null, false, false);
        this.reply = new Reply.Failure(line);
    }

    public Reply.Failure reply() {
        return reply;
    }
}
