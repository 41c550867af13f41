// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.meridian.engine.Bytes;
import io.meridian.engine.Numbers;
import io.meridian.engine.Reply;
import io.meridian.graphql.document.Selection;
import io.meridian.graphql.schema.InputType;
import io.meridian.graphql.schema.OutputType;
import java.io.IOException;
import java.util.List;

/** Writes replies as the values of their fields' types. */
record ValueWriter(JsonGenerator json, boolean isBase64) {
    /** Writes a reply, with the selected properties if its type has objects. */
    void write(OutputType type, List<Selection> selected, Reply reply) throws IOException {
        Reply plain = reply instanceof Reply.ByProtocol either ? either.resp2() : reply;
        switch (type) {
            case OutputType.Scalar scalar -> scalar(scalar, plain);
            case OutputType.ListOf list
            when plain instanceof Reply.Aggregate many -> list(list, selected, many.items());
            case OutputType.Struct struct
            when plain instanceof Reply.Aggregate many -> object(struct, selected, many.items(), 0);
            case OutputType.ListOf _, OutputType.Struct _ -> json.writeNull();
        }
    }

    private void list(OutputType.ListOf list, List<Selection> selected, List<Reply> items) throws IOException {
        json.writeStartArray();
        if (list.element() instanceof OutputType.Struct struct) {
            for (int i = 0; i < items.size(); i += struct.properties().size()) {
                object(struct, selected, items, i);
            }
        } else {
            for (Reply item : items) {
                write(list.element(), selected, item);
            }
        }
        json.writeEndArray();
    }

    /** Writes an object whose properties are the items from this index on. */
    void object(OutputType.Struct struct, List<Selection> selected, List<Reply> items, int from) throws IOException {
        json.writeStartObject();
        for (Selection selection : selected) {
            json.writeFieldName(selection.key());
            if (selection.name().equals(Selection.TYPENAME)) {
                json.writeString(struct.name());
            } else {
                int index = struct.indexOf(selection.name());
                write(struct.properties().get(index).type(), selection.children(), items.get(from + index));
            }
        }
        json.writeEndObject();
    }

    private void scalar(OutputType.Scalar type, Reply reply) throws IOException {
        switch (type) {
            case BOOLEAN -> json.writeBoolean(isTrue(reply));
            case SCORE -> score(reply);
            case TEXT -> any(reply, false);
            case BYTES, INT, INT64 -> any(reply, isBase64);
            // As in the REST API, a client can check for OK before it decodes.
            case REPLY -> any(reply, isBase64 && !reply.equals(Reply.OK));
        }
    }

    private static boolean isTrue(Reply reply) {
        return switch (reply) {
            case Reply.Int number -> number.value() != 0;
            case Reply.Truth truth -> truth.value();
            default -> !(reply instanceof Reply.Nil);
        };
    }

    private void score(Reply reply) throws IOException {
        switch (reply) {
            case Reply.Real real -> score(real.value());
            case Reply.Text text -> score(Numbers.asDouble(text.bytes()).orElseThrow());
            default -> json.writeNull();
        }
    }

    private void score(double value) throws IOException {
        if (Double.isFinite(value)) {
            json.writeNumber(Numbers.format(value));
        } else {
            json.writeString(Numbers.format(value));
        }
    }

    /** Writes a reply in its RESP2 shape, as the REST API does. */
    private void any(Reply reply, boolean base64) throws IOException {
        switch (reply) {
            case Reply.Text text -> string(text.bytes(), base64);
            case Reply.Status status -> string(Bytes.of(status.text()), base64);
            case Reply.Real real -> string(Bytes.of(Numbers.format(real.value())), base64);
            case Reply.Int number -> integer(number.value());
            case Reply.Truth truth -> json.writeNumber(truth.value() ? 1 : 0);
            case Reply.Nil _, Reply.NilArray _ -> json.writeNull();
            case Reply.ByProtocol either -> any(either.resp2(), base64);
            case Reply.Streams streams -> {
                json.writeStartArray();
                for (int i = 0; i < streams.items().size(); i += 2) {
                    any(new Reply.Array(streams.items().subList(i, i + 2)), base64);
                }
                json.writeEndArray();
            }
            case Reply.Aggregate many -> {
                json.writeStartArray();
                for (Reply item : many.items()) {
                    any(item, base64);
                }
                json.writeEndArray();
            }
            case Reply.Failure failure -> {
                json.writeStartObject();
                json.writeStringField("error", failure.line());
                json.writeEndObject();
            }
        }
    }

    private void integer(long value) throws IOException {
        if (value >= -InputType.SAFE_INTEGER_MAX && value <= InputType.SAFE_INTEGER_MAX) {
            json.writeNumber(value);
        } else {
            json.writeString(Long.toString(value));
        }
    }

    private void string(Bytes bytes, boolean base64) throws IOException {
        if (base64) {
            json.writeBinary(bytes.array(), bytes.offset(), bytes.length());
        } else {
            json.writeString(bytes.toString());
        }
    }
}
