// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import java.nio.ByteBuffer;
import java.util.function.IntPredicate;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Reads a request's fields, and accounts for the objects that Kafka's parser builds from them. An array element of two
 * bytes can become an object of a hundred, so the size of a frame does not bound them.
 */
final class MeteredReader extends ByteBufferAccessor {
    /**
     * Limit (kafka): Fields of a request | {FIELDS_MAX}. Beyond the first {FIELDS_PER_CHARGE}, each counts
     * {BYTES_PER_FIELD} against 1/{KafkaParts.BUDGET_HEAP_DIVISOR} of the heap | The connection is closed
     *
     * <p>A Fetch has seven fields for each partition.
     */
    static final int FIELDS_MAX = 512 * 1024;

    private static final int FIELDS_PER_CHARGE = 2_048;
    private static final int BYTES_PER_FIELD = 48;

    private final IntPredicate charge;
    private int fields;

    /** @param charge takes a number of bytes from a budget, or returns false */
    MeteredReader(ByteBuffer bytes, IntPredicate charge) {
        super(bytes);
        this.charge = charge;
    }

    private void count() {
        if (++fields > FIELDS_MAX) {
            throw new InvalidRequestException("a request with more than " + FIELDS_MAX + " fields");
        }
        if (fields % FIELDS_PER_CHARGE == 0 && !charge.test(FIELDS_PER_CHARGE * BYTES_PER_FIELD)) {
            throw new InvalidRequestException("too many large requests are in progress");
        }
    }

    @Override
    public byte readByte() {
        count();
        return super.readByte();
    }

    @Override
    public short readShort() {
        count();
        return super.readShort();
    }

    @Override
    public int readInt() {
        count();
        return super.readInt();
    }

    @Override
    public long readLong() {
        count();
        return super.readLong();
    }

    @Override
    public int readUnsignedVarint() {
        count();
        return super.readUnsignedVarint();
    }
}
