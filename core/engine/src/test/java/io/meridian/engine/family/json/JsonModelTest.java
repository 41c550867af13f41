// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.family.json.document.Edits;
import io.meridian.engine.family.json.document.Json;
import io.meridian.engine.family.json.document.JsonText;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.family.json.document.PackedJson;
import io.meridian.engine.family.json.document.Undo;
import io.meridian.engine.family.json.path.Selection;
import io.meridian.engine.testing.RedisCli;
import io.meridian.testkit.Suite;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares random changes with a model of plain lists, on documents that grow and shrink across the packing limit. */
class JsonModelTest {
    private final RedisCli redis = new RedisCli();

    /** A model value. A container is a list of children, which in an object also have names. */
    private static final class Node {
        private final @Nullable String scalar;
        private final boolean isObject;
        private final List<String> names = new ArrayList<>();
        private final List<Node> children = new ArrayList<>();

        private Node(@Nullable String scalar, boolean isObject) {
            this.scalar = scalar;
            this.isObject = isObject;
        }

        void add(String name, Node child) {
            names.add(name);
            children.add(child);
        }

        void remove(int position) {
            if (isObject) {
                int last = children.size() - 1;
                children.set(position, children.get(last));
                names.set(position, names.get(last));
                children.remove(last);
                names.remove(last);
            } else {
                children.remove(position);
                names.remove(position);
            }
        }

        @Override
        public String toString() {
            if (scalar != null) {
                return scalar;
            }
            List<String> parts = new ArrayList<>();
            for (int i = 0; i < children.size(); i++) {
                parts.add((isObject ? "\"" + names.get(i) + "\":" : "") + children.get(i));
            }
            return parts.stream().collect(Collectors.joining(",", isObject ? "{" : "[", isObject ? "}" : "]"));
        }
    }

    private static Node randomNode(Random random, int depth) {
        int kind = random.nextInt(depth > 0 ? 8 : 4);
        if (kind < 2) {
            return new Node(Integer.toString(random.nextInt(-100_000, 100_000)), false);
        }
        if (kind < 4) {
            return new Node("\"" + "s".repeat(random.nextInt(random.nextInt(20) == 0 ? 5_000 : 20)) + "\"", false);
        }
        Node node = new Node(null, kind % 2 == 0);
        int size = random.nextInt(random.nextInt(10) == 0 ? 300 : 6);
        for (int i = 0; i < size; i++) {
            node.add("n" + i, randomNode(random, size > 10 ? 0 : depth - 1));
        }
        return node;
    }

    static LongStream documentSeeds() {
        return Suite.seeds(1, 8);
    }

    @ParameterizedTest
    @MethodSource("documentSeeds")
    @Tag("scaled")
    void randomChangesAgreeWithTheModel(long seed) {
        Random random = new Random(seed);
        Node root = new Node(null, true);
        redis.run("JSON.SET d $ {}").is(Reply.OK);
        for (int i = 0; i < Suite.scaled(1_000, 3_000); i++) {
            StringBuilder path = new StringBuilder("$");
            Node at = root;
            while (at.children.stream().anyMatch(child -> child.scalar == null) && random.nextInt(4) > 0) {
                int position = random.nextInt(at.children.size());
                if (at.children.get(position).scalar == null) {
                    path.append(at.isObject ? "." + at.names.get(position) : "[" + position + "]");
                    at = at.children.get(position);
                }
            }
            change(random, at, path.toString(), i);
            if (i % 50 == 0) {
                redis.run("JSON.GET d").is(root.toString());
                assertThatItIsTheSameAfterASnapshot(root.toString());
            }
        }
        redis.run("JSON.GET d").is(root.toString());
    }

    private void change(Random random, Node at, String path, int i) {
        int size = at.children.size();
        int position = size == 0 ? 0 : random.nextInt(size);
        String child = at.isObject ? path + ".m" + i : path + "[" + position + "]";
        Node value = randomNode(random, 3);
        if (size > 0 && random.nextInt(3) == 0) {
            if (at.isObject) {
                child = path + "." + at.names.get(position);
            }
            if (random.nextBoolean() && (size > 1 || !path.equals("$"))) {
                redis.run("JSON.DEL d " + child).is(1);
                at.remove(position);
            } else {
                redis.run("JSON.SET d " + child + " '" + value + "'").is(Reply.OK);
                at.children.set(position, value);
            }
        } else if (at.isObject) {
            redis.run("JSON.SET d " + child + " '" + value + "'").is(Reply.OK);
            at.add("m" + i, value);
        } else {
            changeArray(random, at, path, position, value);
        }
    }

    private void changeArray(Random random, Node at, String path, int position, Node value) {
        int size = at.children.size();
        switch (random.nextInt(4)) {
            case 0 -> {
                redis.run("JSON.ARRAPPEND d " + path + " '" + value + "' 1").isArray(size + 2);
                at.add("", value);
                at.add("", new Node("1", false));
            }
            case 1 -> {
                redis.run("JSON.ARRINSERT d " + path + " " + position + " '" + value + "'")
                        .isArray(size + 1);
                at.names.add("");
                at.children.add(position, value);
            }
            case 2 -> {
                redis.run("JSON.ARRTRIM d " + path + " " + position / 2 + " -1").isArray(size - position / 2);
                at.children.subList(0, position / 2).clear();
                at.names.subList(0, position / 2).clear();
            }
            default -> {
                if (size > 0) {
                    redis.run("JSON.ARRPOP d " + path + " " + position)
                            .isArray(at.children.get(position).toString());
                    at.remove(position);
                }
            }
        }
    }

    /** A large object is modified in place, and a small one is rewritten. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void patchHasTheSameEffectOnSmallAndLargeObjects(long seed) {
        Random random = new Random(seed);
        String large = "{\"large\":\"" + "x".repeat(5_000) + "\"";
        for (int i = 0; i < 500; i++) {
            String object = members(random, "1", "{\"a\":1,\"b\":2}");
            String patch = members(random, "3", "null", "{\"a\":null,\"c\":{\"d\":null}}");
            redis.run("JSON.SET small $ '{" + object + "}'").is(Reply.OK);
            redis.run("JSON.SET large $ '" + large + (object.isEmpty() ? "" : ",") + object + "}'")
                    .is(Reply.OK);

            redis.run("JSON.MERGE small $ '{" + patch + "}'").is(Reply.OK);
            redis.run("JSON.MERGE large $ '{" + patch + "}'").is(Reply.OK);

            String small = redis.reply(List.of(Bytes.of("JSON.GET"), Bytes.of("small"))) instanceof Reply.Bulk text
                    ? text.bytes().toString()
                    : "";
            redis.run("JSON.GET large").is(large + (small.equals("{}") ? "}" : "," + small.substring(1)));
        }
    }

    private static String members(Random random, String... values) {
        List<String> names =
                new ArrayList<>(IntStream.range(0, 12).mapToObj(i -> "n" + i).toList());
        Collections.shuffle(names, random);
        return names.subList(0, random.nextInt(13)).stream()
                .map(name -> "\"" + name + "\":" + values[random.nextInt(values.length)])
                .collect(Collectors.joining(","));
    }

    /** A rejected change of many locations leaves everything unchanged, including the memory accounting. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void rejectedChangeHasNoEffect(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 60; i++) {
            Node root = new Node(null, random.nextBoolean());
            for (int child = 0; child < 20; child++) {
                root.add("n" + child, randomNode(random, 3));
            }
            root.children.set(random.nextInt(20), new Node(Long.toString(Long.MAX_VALUE), false));
            JsonValue document = JsonValue.of(seed, root.toString());
            List<Selection.Match> matches = JsonShape.selectionIn(document).matches(JsonShape.path("$..*"));
            long before = document.memoryBytes();
            Undo undo = new Undo();
            Edits edits = new Edits(document.hash(), undo);

            assertThatThrownBy(() -> Changes.atEach(edits, document.root(), matches, (old, _) -> {
                        if (old.kind() == Json.Kind.INTEGER) {
                            return PackedJson.of(Math.addExact(old.scalar().integer(), 1_000_000));
                        }
                        return old.kind() == Json.Kind.ARRAY && old.size() > 0
                                ? edits.without(old, old.size() / 2)
                                : old;
                    }))
                    .isInstanceOf(ArithmeticException.class);
            undo.run();

            assertThat(JsonText.of(document.root()).toString()).isEqualTo(root.toString());
            assertThat(document.memoryBytes()).isEqualTo(before);
        }
    }

    private static void assertThatItIsTheSameAfterASnapshot(String text) {
        JsonValue document = JsonValue.of(7, text);
        ByteWriter out = new ByteWriter(64);
        document.writeTo(out);

        JsonValue loaded = (JsonValue) JsonValue.TYPE.reader().apply(new ByteReader(out.toBytes()));

        assertThat(JsonText.of(loaded.root()).toString()).isEqualTo(text);
        assertThat(loaded.memoryBytes()).isEqualTo(document.memoryBytes());
    }
}
