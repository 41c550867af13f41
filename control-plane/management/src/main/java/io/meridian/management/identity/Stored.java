// SPDX-License-Identifier: Apache-2.0
package io.meridian.management.identity;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;

/** Decodes the records of the management API. */
public final class Stored {
    private Stored() {}

    public static <T> T parse(Parser<T> parser, ByteString value) {
        try {
            return parser.parseFrom(value);
        } catch (InvalidProtocolBufferException damaged) {
            throw new IllegalStateException("a record of the management API is unreadable", damaged);
        }
    }
}
