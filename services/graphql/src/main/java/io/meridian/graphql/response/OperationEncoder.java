// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.meridian.engine.Reply;
import io.meridian.engine.ReplySize;
import io.meridian.graphql.document.Selection;
import io.meridian.graphql.schema.OutputType;
import io.meridian.rest.dialect.ReplyEncoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Encodes the response to a query or mutation. A field whose command failed is null, and has an error. */
public final class OperationEncoder implements ReplyEncoder {
    /** The quotes, colon and comma around a key. */
    private static final int PUNCTUATION_BYTES = 4;

    private final List<RootField> fields;
    // The fields that have commands, in the order of those.
    private final List<RootField.Replied> replied;
    private final boolean isBase64;
    private final Envelope envelope;
    private final long fixedBytes;

    public OperationEncoder(List<RootField> fields, boolean isBase64, Envelope envelope) {
        this.fields = fields;
        this.replied = new ArrayList<>(fields.size());
        this.isBase64 = isBase64;
        this.envelope = envelope;
        long bytes = 0;
        for (RootField field : fields) {
            bytes += field.key().length() + PUNCTUATION_BYTES;
            switch (field) {
                case RootField.Replied command -> replied.add(command);
                case RootField.Known known -> bytes += known.json().length();
            }
        }
        this.fixedBytes = bytes;
    }

    @Override
    public String contentType() {
        return envelope.contentType();
    }

    @Override
    public long fixedBytes() {
        return fixedBytes;
    }

    @Override
    public long addedBytes(int index, Reply reply) {
        RootField.Replied field = replied.get(index);
        return field.selected().isEmpty()
                ? 0
                : Math.max(0, size(field.type(), field.selected(), reply) - ReplySize.onWire(reply, Long.MAX_VALUE));
    }

    /** Estimates a value's size. Its objects repeat their keys, and aliases may repeat their properties. */
    private static long size(OutputType type, List<Selection> selected, Reply reply) {
        OutputType element = type instanceof OutputType.ListOf list ? list.element() : type;
        if (!(element instanceof OutputType.Struct struct && reply instanceof Reply.Aggregate many)) {
            return ReplySize.onWire(reply, Long.MAX_VALUE);
        }
        long bytes = 0;
        for (Selection selection : selected) {
            int index = struct.indexOf(selection.name());
            for (int i = 0; i < many.items().size(); i += struct.properties().size()) {
                bytes += selection.key().length() + PUNCTUATION_BYTES;
                bytes += index < 0
                        ? struct.name().length()
                        : size(
                                struct.properties().get(index).type(),
                                selection.children(),
                                many.items().get(i + index));
            }
        }
        return bytes;
    }

    @Override
    public byte[] encode(List<Reply> replies) {
        return envelope.wrap(json -> {
            if (!writeData(json, replies)) {
                writeErrors(json, replies);
            }
        });
    }

    /** Returns whether all commands succeeded. */
    private boolean writeData(JsonGenerator json, List<Reply> replies) throws IOException {
        ValueWriter values = new ValueWriter(json, isBase64);
        boolean isSuccess = true;
        int next = 0;
        json.writeObjectFieldStart("data");
        for (RootField field : fields) {
            json.writeFieldName(field.key());
            switch (field) {
                case RootField.Known known -> json.writeRawValue(known.json());
                case RootField.Replied command -> {
                    Reply reply = replies.get(next++);
                    if (reply instanceof Reply.Failure) {
                        json.writeNull();
                        isSuccess = false;
                    } else {
                        values.write(command.type(), command.selected(), reply);
                    }
                }
            }
        }
        json.writeEndObject();
        return isSuccess;
    }

    private void writeErrors(JsonGenerator json, List<Reply> replies) throws IOException {
        json.writeArrayFieldStart("errors");
        for (int i = 0; i < replies.size(); i++) {
            if (replies.get(i) instanceof Reply.Failure failure) {
                ErrorWriter.write(json, failure, replied.get(i).key());
            }
        }
        json.writeEndArray();
    }
}
