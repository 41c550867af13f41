// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/** Reads RESP2 or RESP3 replies from a socket or an HTTP response body. */
public final class RespReader {
    private final InputStream in;

    public RespReader(InputStream in) {
        this.in = in;
    }

    /** Reads the next reply, blocking until it is complete. */
    public RespValue read() throws IOException {
        char mark = (char) next();
        Bytes line = line();
        return switch (mark) {
            case '+' -> new RespValue.Status(line);
            case '-' -> new RespValue.Failure(line);
            case ':' -> new RespValue.Int(Long.parseLong(line.toString()));
            case '_' -> RespValue.Nil.RESP3;
            case ',', '#', '(' -> new RespValue.Scalar(mark, line.toString());
            case '$' -> {
                int length = Integer.parseInt(line.toString());
                yield length < 0 ? RespValue.Nil.BULK : new RespValue.Bulk(content(length));
            }
            case '=' ->
                new RespValue.Scalar(
                        mark, content(Integer.parseInt(line.toString())).toString());
            case '*', '~', '%', '>' -> {
                int count = Integer.parseInt(line.toString());
                yield count < 0
                        ? RespValue.Nil.ARRAY
                        : new RespValue.Items(mark, items(mark == '%' ? 2 * count : count));
            }
            default -> throw new IOException("unknown reply type '" + mark + "' (" + line + ")");
        };
    }

    private List<RespValue> items(int count) throws IOException {
        List<RespValue> items = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            items.add(read());
        }
        return items;
    }

    private Bytes content(int length) throws IOException {
        byte[] content = in.readNBytes(length);
        if (content.length < length || next() != '\r' || next() != '\n') {
            throw new IOException("bulk string does not match its length");
        }
        return Bytes.of(content);
    }

    private Bytes line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        int b = next();
        while (b != '\r') {
            line.write(b);
            b = next();
        }
        if (next() != '\n') {
            throw new IOException("carriage return without line feed");
        }
        return Bytes.of(line.toByteArray());
    }

    private int next() throws IOException {
        int b = in.read();
        if (b < 0) {
            throw new EOFException("closed the connection");
        }
        return b;
    }
}
