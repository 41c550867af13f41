// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.queue.model;

import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.JsonEscape;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/** Writes the JSON bodies that the queue itself sends: callbacks and workflow entries. */
public final class JsonWriter {
    private final ByteWriter out = new ByteWriter(256);
    private boolean needsComma;

    /** Starts an object or an array with its bracket. */
    public JsonWriter open(char bracket) {
        separate();
        out.u8(bracket);
        return this;
    }

    public JsonWriter close(char bracket) {
        out.u8(bracket);
        needsComma = true;
        return this;
    }

    public JsonWriter name(String name) {
        text(name).out.u8(':');
        needsComma = false;
        return this;
    }

    public JsonWriter text(String text) {
        separate();
        out.u8('"');
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            if (JsonEscape.isNeeded(each)) {
                JsonEscape.write(out, each);
            } else {
                out.u8(each);
            }
        }
        return close('"');
    }

    public JsonWriter base64(Bytes content) {
        byte[] encoded = Base64.getEncoder().encode(content.toArray());
        open('"').out.raw(encoded, 0, encoded.length);
        return close('"');
    }

    /** Writes a value that is JSON already. */
    public JsonWriter raw(Bytes json) {
        separate();
        out.raw(json.array(), json.offset(), json.length());
        needsComma = true;
        return this;
    }

    public JsonWriter field(String name, long number) {
        return name(name).raw(Bytes.of(Long.toString(number)));
    }

    /** Writes a field only if it is true. */
    public JsonWriter flag(String name, boolean isSet) {
        return isSet ? name(name).raw(Bytes.of("true")) : this;
    }

    public JsonWriter field(String name, boolean value) {
        return name(name).raw(Bytes.of(Boolean.toString(value)));
    }

    /** Writes a field unless its text is empty. */
    public JsonWriter field(String name, String text) {
        return text.isEmpty() ? this : name(name).text(text);
    }

    public JsonWriter field(String name, List<Header> headers) {
        name(name).open('{');
        Header.grouped(headers).forEach((header, values) -> {
            name(header).open('[');
            values.forEach(this::text);
            close(']');
        });
        return close('}');
    }

    public Bytes toBytes() {
        return out.toBytes();
    }

    private void separate() {
        if (needsComma) {
            out.u8(',');
        }
        needsComma = false;
    }
}
