// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import io.meridian.engine.Bytes;
import io.meridian.http.HttpException;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** How keys, values and the values of headers appear in requests and responses. */
enum RecordEncoding {
    /** Bytes that are not UTF-8 are read as replacement characters. */
    TEXT,
    BASE64;

    static final String HEADER = "upstash-encoding";

    static RecordEncoding of(HttpHeaders headers) {
        String wanted = headers.get(HEADER, "").strip();
        if (!wanted.isEmpty() && !wanted.equalsIgnoreCase("base64")) {
            throw HttpException.badRequest("Upstash-Encoding must be base64");
        }
        return wanted.isEmpty() ? TEXT : BASE64;
    }

    Bytes decode(String text) {
        if (this == TEXT) {
            return Bytes.of(text.getBytes(StandardCharsets.UTF_8));
        }
        try {
            return Bytes.of(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException _) {
            throw HttpException.badRequest("with Upstash-Encoding: base64, keys and values must be base64");
        }
    }

    /** As in Upstash, a missing key or value is empty text. */
    void write(JsonGenerator out, String field, @Nullable Bytes bytes) throws IOException {
        Bytes present = bytes == null ? Bytes.EMPTY : bytes;
        out.writeFieldName(field);
        if (this == TEXT) {
            out.writeString(new String(present.array(), present.offset(), present.length(), StandardCharsets.UTF_8));
        } else {
            out.writeBinary(present.array(), present.offset(), present.length());
        }
    }
}
