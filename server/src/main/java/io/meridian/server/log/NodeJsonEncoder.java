// SPDX-License-Identifier: Apache-2.0
package io.meridian.server.log;

import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.jspecify.annotations.Nullable;

/** Logback's JSON lines plus the node's name, so that the logs of many nodes can be aggregated. */
final class NodeJsonEncoder extends JsonEncoder {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

    private final String node;

    /** @param node the node's name; empty to omit it */
    NodeJsonEncoder(String node) {
        this.node = node;
        setWithSequenceNumber(false);
        setWithNanoseconds(false);
        setWithContext(false);
        setWithMDC(false);
        // Writes the formatted message instead of its pattern and arguments.
        setWithMessage(false);
        setWithFormattedMessage(true);
    }

    /** Also repeats the main fields with the names and formats of release 8ceb6ca. */
    @Override
    protected void appendCustomFields(StringBuilder line, ILoggingEvent event) {
        if (!node.isEmpty()) {
            append(line, "node", node);
        }
        append(line, "time", TIME.format(Instant.ofEpochMilli(event.getTimeStamp())));
        append(line, "logger", event.getLoggerName());
        append(line, "thread", event.getThreadName());
        append(line, "message", event.getFormattedMessage());
        if (event.getThrowableProxy() != null) {
            append(line, "error", ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
    }

    private void append(StringBuilder line, String name, @Nullable String value) {
        appendMemberSeparator(line);
        appenderMember(line, name, String.valueOf(value));
    }
}
