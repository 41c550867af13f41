// SPDX-License-Identifier: Apache-2.0
package io.meridian.resp;

import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the exception that ends a connection. Those that a client can cause must not fill the log. */
public final class ConnectionFaults {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionFaults.class);

    private ConnectionFaults() {}

    public static void log(String client, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("{}: {}", client, cause.toString());
        } else if (cause instanceof DecoderException) {
            // Omit the message of a TLS decoding error, which contains the input and so may contain a password.
            LOG.debug("{}: {}", client, cause.getClass());
        } else {
            LOG.error("closing the connection from {} after an internal error", client, cause);
        }
    }
}
