// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json.document;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.CorruptBytesException;
import io.meridian.engine.SipHash;
import io.meridian.engine.value.HeapBytes;
import io.meridian.engine.value.UndoLog;
import io.meridian.engine.value.Value;
import io.meridian.engine.value.ValueType;

/** A JSON document, whose root may be any value. */
public final class JsonValue implements Value {
    /** Uses RedisJSON's type name, by which clients recognize documents. */
    public static final ValueType TYPE = new ValueType(10, "ReJSON-RL", JsonValue::readFrom);

    // This object, its hash function, and the root object.
    private static final int OBJECT_BYTES = 24 + 24 + 24;

    private final long seed;
    private final SipHash hash;
    private Json root;

    /**
     * @param seed protects the hash tables of large objects against crafted collisions; it must be unpredictable
     *     for clients and equal on all replicas, like a log entry's seed
     * @param root becomes owned by this document
     */
    public JsonValue(long seed, Json root) {
        this.seed = seed;
        this.hash = SipHash.seeded(seed);
        this.root = root;
    }

    /** Parses a document from text that is known to be valid; for tests. */
    public static JsonValue of(long seed, String text) {
        return new JsonValue(
                seed, JsonParser.parse(Bytes.of(text), SipHash.seeded(seed)).value());
    }

    public Json root() {
        return root;
    }

    public void root(Json to) {
        root = to;
    }

    public SipHash hash() {
        return hash;
    }

    @Override
    public ValueType type() {
        return TYPE;
    }

    /** The encoding that Redis reports for all module values. */
    @Override
    public String encodingName() {
        return "raw";
    }

    /** Always false, because an empty object is still a document. */
    @Override
    public boolean isEmpty() {
        return false;
    }

    @Override
    public JsonValue frozen() {
        return new JsonValue(seed, root.copy());
    }

    @Override
    public void checkpoint(UndoLog log) {
        Json old = root;
        log.add(() -> root = old);
        if (old instanceof LargeJson large) {
            large.checkpoint(log);
        }
    }

    @Override
    public long memoryBytes() {
        return OBJECT_BYTES
                + switch (root) {
                    case PackedJson packed -> HeapBytes.array(packed.bytes());
                    case LargeJson large -> large.memoryBytes();
                };
    }

    /**
     * <pre>
     * json  = seed:i64 value
     * value = 0 (null) | 1 (false) | 2 (true) | 6 i64 | 7 u64 | 8 bits:i64 (a double) | 9 bytes (a string)
     *       | 10 children:varint value* | 11 children:varint (name:bytes value)*
     * </pre>
     */
    @Override
    public void writeTo(ByteWriter out) {
        out.i64(seed);
        write(out, root);
    }

    private static void write(ByteWriter out, Json value) {
        switch (value.kind()) {
            case NULL -> out.u8(PackedJson.NULL_TAG);
            case BOOLEAN -> out.u8(value.scalar().booleanValue() ? PackedJson.TRUE_TAG : PackedJson.FALSE_TAG);
            case INTEGER -> {
                out.u8(value.scalar().isLong() ? PackedJson.I64_TAG : PackedJson.U64_TAG);
                out.i64(value.scalar().integer());
            }
            case NUMBER -> {
                out.u8(PackedJson.DOUBLE_TAG);
                out.i64(Double.doubleToLongBits(value.scalar().number()));
            }
            case STRING -> {
                out.u8(PackedJson.STRING_TAG);
                out.bytes(value.scalar().text());
            }
            case ARRAY, OBJECT -> {
                out.u8(value.kind() == Json.Kind.ARRAY ? PackedJson.ARRAY_TAG : PackedJson.OBJECT_TAG);
                out.varint(value.size());
                value.forEachChild((name, child) -> {
                    if (name != null) {
                        out.bytes(name);
                    }
                    write(out, child);
                    return true;
                });
            }
        }
    }

    private static JsonValue readFrom(ByteReader in) {
        long seed = in.i64();
        JsonBuilder builder = new JsonBuilder(SipHash.seeded(seed));
        read(in, builder, 0);
        return new JsonValue(seed, builder.finish());
    }

    private static void read(ByteReader in, JsonBuilder builder, int depth) {
        int tag = in.u8();
        ByteWriter out = builder.out();
        switch (tag) {
            case PackedJson.NULL_TAG, PackedJson.FALSE_TAG, PackedJson.TRUE_TAG -> out.u8(tag);
            case PackedJson.I64_TAG -> PackedJson.write(out, in.i64());
            case PackedJson.U64_TAG -> PackedJson.writeUnsigned(out, in.i64());
            case PackedJson.DOUBLE_TAG -> PackedJson.write(out, Double.longBitsToDouble(in.i64()));
            case PackedJson.STRING_TAG -> PackedJson.write(out, in.bytes());
            case PackedJson.ARRAY_TAG, PackedJson.OBJECT_TAG -> {
                if (depth == Json.DEPTH_MAX) {
                    throw new CorruptBytesException("a JSON document is nested too deeply");
                }
                int count = in.count();
                JsonBuilder.Container container =
                        tag == PackedJson.ARRAY_TAG ? builder.beginArray() : builder.beginObject();
                for (int i = 0; i < count; i++) {
                    if (tag == PackedJson.OBJECT_TAG) {
                        builder.name(in.bytes());
                    }
                    read(in, builder, depth + 1);
                    builder.endChild(container);
                }
                builder.end(container);
            }
            default -> throw new CorruptBytesException("unknown JSON value tag " + tag);
        }
    }
}
