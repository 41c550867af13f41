// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing;

import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Grows a key of each type to any size with the commands of clients. A type has further shapes where its encodings are
 * much larger or smaller than the value.
 */
public enum ValueShape {
    STRING("string", ValueShape.STRING_BYTES_MAX, to -> to.grow(_ -> to.run("APPEND", to.key, to.text(20_000)))),
    HASH("hash", to -> to.growBy(200, "HSET", n -> List.of("field:" + n, to.text(60)))),
    LIST("list", to -> to.growBy(200, "RPUSH", _ -> List.of(to.text(60)))),
    SET("set", to -> to.growBy(200, "SADD", n -> List.of(n + to.text(60)))),
    SORTED_SET("zset", to -> to.growBy(200, "ZADD", n -> List.of(n, n + to.text(60)))),
    STREAM("stream", to -> to.grow(n -> to.run("XADD", to.key, n + "-1", "text", to.text(900)))),
    STREAM_WITH_LONG_NAMES("stream", to -> to.grow(n -> to.run("XADD", to.key, n + "-1", "f".repeat(900), n))),
    STREAM_WITH_PENDING_ENTRIES("stream", to -> {
        to.run("XGROUP", "CREATE", to.key, "group", 0, "MKSTREAM");
        to.grow(n -> {
            for (int i = 0; i < 50; i++) {
                to.run("XADD", to.key, n + "-" + i, "text", to.text(30));
            }
            return to.run("XREADGROUP", "GROUP", "group", "reader", "STREAMS", to.key, ">");
        });
    }),
    DOCUMENT_OF_OBJECTS(
            "ReJSON-RL", to -> to.growDocument(n -> "{\"id\":" + n + ",\"tags\":[\"" + to.text(90) + "\"]}")),
    DOCUMENT_OF_DOUBLES(
            "ReJSON-RL",
            to -> to.growDocument(_ -> to.random.doubles(40).boxed().toList())),
    DOCUMENT_OF_INTEGERS(
            "ReJSON-RL",
            to -> to.growDocument(_ -> to.random.ints(100, 0, 99).boxed().toList())),
    DOCUMENT_OF_ESCAPES("ReJSON-RL", to -> to.growDocument(_ -> "\"" + "\\u0001\\\"\u00e9".repeat(100) + "\"")),
    ARRAY("array", to -> to.growBy(200, "ARINSERT", _ -> List.of(to.text(30)))),
    SERIES("TSDB-TYPE", to -> {
        to.run("TS.CREATE", to.key, "LABELS", "room", "kitchen");
        to.grow(n -> {
            List<Object> words = new ArrayList<>(List.of("TS.MADD"));
            for (int i = 0; i < 500; i++) {
                words.addAll(List.of(to.key, n * 500 + i, to.random.nextInt()));
            }
            return to.run(words.toArray());
        });
    }),
    /** Only its definition is a value, and that is short. */
    SEARCH_INDEX(
            "search",
            0,
            to -> to.run("SEARCH.CREATE", to.key, "ON", "HASH", "PREFIX", 1, "doc:", "SCHEMA", "title", "TEXT")),
    VECTOR_SET("vectorset", to -> to.grow(n -> to.run("VADD", to.key, "FP32", to.vector(), "id" + n, "NOQUANT"))),
    VECTOR_INDEX("vector", to -> {
        to.run("VECTOR.CREATE", to.key, "DIM", Filling.DIMENSION, "METRIC", "COSINE");
        to.grow(n -> to.run("VECTOR.ADD", to.key, "id" + n, "FP32", to.vector()));
    }),
    BLOOM_FILTER("MBbloom--", to -> {
        to.run("BF.RESERVE", to.key, 0.01, to.bytes * 8 / 10, "NONSCALING");
        to.touchPages("BF.MADD", List::of);
    }),
    EMPTY_BLOOM_FILTER("MBbloom--", to -> to.run("BF.RESERVE", to.key, 0.01, to.bytes * 8 / 10, "NONSCALING")),
    CUCKOO_FILTER("MBbloomCF", to -> {
        // Its size doubles, so the bucket size sets the last bits.
        long buckets = Long.highestOneBit(to.bytes) / 16;
        to.run("CF.RESERVE", to.key, to.bytes / buckets * buckets, "BUCKETSIZE", to.bytes / buckets);
        for (long n = 0; n < to.bytes / 1_000; n++) {
            to.run("CF.ADD", to.key, n);
        }
    }),
    COUNT_MIN_SKETCH("CMSk-TYPE", to -> {
        to.run("CMS.INITBYDIM", to.key, to.bytes / 20, 5);
        to.touchPages("CMS.INCRBY", n -> List.of(n, 1));
    }),
    TOP_K("TopK-TYPE", to -> {
        to.run("TOPK.RESERVE", to.key, 10, to.bytes / 40, 5, 0.9);
        to.touchPages("TOPK.ADD", List::of);
    }),
    T_DIGEST("TDIS-TYPE", 0, to -> {
        to.run("TDIGEST.CREATE", to.key, "COMPRESSION", 1_000);
        to.touchPages("TDIGEST.ADD", List::of);
    });

    /** Below the limit by one step of growth. */
    private static final long STRING_BYTES_MAX = 60 << 20;

    private final String type;
    private final long bytesMax;

    // The recipes have no state.
    @SuppressWarnings("ImmutableEnumChecker")
    private final Recipe recipe;

    @FunctionalInterface
    private interface Recipe {
        void fill(Filling to);
    }

    ValueShape(String type, Recipe recipe) {
        this(type, Long.MAX_VALUE, recipe);
    }

    ValueShape(String type, long bytesMax, Recipe recipe) {
        this.type = type;
        this.bytesMax = bytesMax;
        this.recipe = recipe;
    }

    /** The name that TYPE returns. */
    public String type() {
        return type;
    }

    /** The size up to which {@link #fill} can be asked to grow a key; 0 if all keys of the type are small. */
    public long bytesMax() {
        return bytesMax;
    }

    /** Creates a key of about this size, or of {@link #bytesMax}. The content depends only on the arguments. */
    public void fill(Function<List<Bytes>, Reply> client, String key, long bytes) {
        recipe.fill(new Filling(client, key, Math.min(bytes, bytesMax)));
    }

    /** One key that is being filled. */
    private static final class Filling {
        static final int DIMENSION = 1_536;

        private final Function<List<Bytes>, Reply> client;
        private final String key;
        private final long bytes;
        private final SplittableRandom random;

        Filling(Function<List<Bytes>, Reply> client, String key, long bytes) {
            this.client = client;
            this.key = key;
            this.bytes = bytes;
            this.random = new SplittableRandom(key.hashCode());
        }

        Reply run(Object... words) {
            List<Bytes> args = new ArrayList<>();
            for (Object word : words) {
                args.add(word instanceof Bytes raw ? raw : Bytes.of(word.toString()));
            }
            Reply reply = client.apply(args);
            if (reply instanceof Reply.Failure failure) {
                throw new AssertionError(words[0] + " " + key + ": " + failure.line());
            }
            return reply;
        }

        /** Repeats a step, which receives its number from 1, until the key is large enough. */
        void grow(LongFunction<Reply> step) {
            long steps = 0;
            for (long size = 0; size < bytes; size = ((Reply.Int) run("MEMORY", "USAGE", key)).value()) {
                for (long left = size == 0 ? 1 : 1 + (bytes - size) * steps / size / 2; left > 0; left--) {
                    var _ = step.apply(++steps);
                }
            }
        }

        void growBy(int elements, String command, LongFunction<List<Object>> element) {
            grow(n -> add(command, n, elements, element));
        }

        void growDocument(LongFunction<Object> element) {
            run("JSON.SET", key, "$", "{\"name\":\"large\",\"items\":[]}");
            grow(n -> {
                List<Object> words = new ArrayList<>(List.of("JSON.ARRAPPEND", key, ".items"));
                for (int i = 0; i < 20; i++) {
                    words.add(element.apply(n * 20 + i));
                }
                return run(words.toArray());
            });
        }

        /** Adds enough items that most pages of a sketch are allocated. */
        void touchPages(String command, LongFunction<List<Object>> item) {
            for (long n = 0; n <= bytes / 200_000; n++) {
                var _ = add(command, n, 100, item);
            }
        }

        private Reply add(String command, long step, int elements, LongFunction<List<Object>> element) {
            List<Object> words = new ArrayList<>(List.of(command, key));
            for (int i = 0; i < elements; i++) {
                words.addAll(element.apply(step * elements + i));
            }
            return run(words.toArray());
        }

        String text(int length) {
            byte[] content = new byte[length * 3 / 4];
            random.nextBytes(content);
            return Base64.getEncoder().encodeToString(content);
        }

        Bytes vector() {
            ByteBuffer floats = ByteBuffer.allocate(DIMENSION * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            while (floats.hasRemaining()) {
                floats.putFloat(random.nextFloat());
            }
            return Bytes.of(floats.array());
        }
    }
}
