// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.ByteReader;
import io.meridian.engine.ByteWriter;
import io.meridian.engine.Bytes;
import io.meridian.engine.Reply;
import io.meridian.engine.family.json.document.JsonValue;
import io.meridian.engine.testing.RedisCli;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the deepest allowed inputs on less than a thread's default stack of 1 MiB. Where the stack overflows depends on
 * JIT compilation, so it must be unreachable.
 */
class JsonStackTest {
    private static final long STACK_BYTES = 768 * 1024;
    private static final String DEEPEST = "[".repeat(127) + "\"a\"" + "]".repeat(127);

    /** The result of {@link #nested} if the filter matches. */
    private static final Reply FOUND = Reply.Bulk.of("[".repeat(96) + "\"a\"" + "]".repeat(96));

    private final RedisCli redis = new RedisCli();

    private Reply run(String... arguments) throws Exception {
        return onASmallStack(
                () -> redis.reply(Arrays.stream(arguments).map(Bytes::of).toList()));
    }

    private static <T> T onASmallStack(Callable<T> what) throws Exception {
        FutureTask<T> task = new FutureTask<>(what);
        new Thread(null, task, "small stack", STACK_BYTES).start();
        return task.get();
    }

    /**
     * A path with 159 nested steps, reached by restarting at the root in a filter, that applies this filter to the
     * deepest value.
     */
    private static String nested(String filter) {
        return "$" + "[*]".repeat(31) + "[?($" + "[*]".repeat(126) + "[?(" + filter + ")])]";
    }

    private static String groups(int count, String suffix) {
        return "(".repeat(count) + "a" + (")" + suffix).repeat(count);
    }

    @Test
    void patternsInTheDeepestPaths() throws Exception {
        run("JSON.SET", "d", "$", DEEPEST);

        for (String pattern : new String[] {groups(250, ""), groups(125, "{1}"), "a" + "{1}".repeat(250)}) {
            assertThat(run("JSON.GET", "d", nested("@=~'" + pattern + "'"))).isEqualTo(FOUND);
            assertThat(run("JSON.GET", "d", nested("@=~'(" + pattern + ")'")))
                    .asString()
                    .contains("regular expression is invalid");
        }
    }

    @Test
    void comparisonsInTheDeepestPaths() throws Exception {
        run("JSON.SET", "d", "$", DEEPEST);

        assertThat(run("JSON.GET", "d", nested("$==$"))).isEqualTo(FOUND);
        assertThat(run("JSON.GET", "d", nested("!".repeat(20) + "@"))).isEqualTo(FOUND);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5_000})
    void theDeepestDocument(int length) throws Exception {
        String text = DEEPEST.replace("a", "a".repeat(length));
        String path = "$" + "[0]".repeat(127);
        assertThat(run("JSON.SET", "d", "$", text)).isEqualTo(Reply.OK);
        assertThat(run("JSON.GET", "d", ".")).isEqualTo(Reply.Bulk.of(text));
        assertThat(run("JSON.STRAPPEND", "d", path, "\"b\"")).isInstanceOf(Reply.Array.class);
        assertThat(run("JSON.RESP", "d", "$")).isInstanceOf(Reply.Array.class);
        assertThat(run("JSON.SET", "o", "$", "{\"a\":".repeat(127) + "1" + "}".repeat(127)))
                .isEqualTo(Reply.OK);
        assertThat(run(
                        "JSON.MERGE",
                        "o",
                        "$",
                        "{\"a\":".repeat(127) + "\"" + "a".repeat(length) + "\"" + "}".repeat(127)))
                .isEqualTo(Reply.OK);

        JsonValue document = JsonValue.of(7, text);
        ByteWriter out = new ByteWriter(64);
        JsonValue loaded = onASmallStack(() -> {
            document.frozen().writeTo(out);
            return (JsonValue) JsonValue.TYPE.reader().apply(new ByteReader(out.toBytes()));
        });
        assertThat(loaded.memoryBytes()).isEqualTo(document.memoryBytes());
    }
}
