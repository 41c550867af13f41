// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.family.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.meridian.engine.Reply;
import io.meridian.engine.testing.RedisCli;
import java.util.List;
import java.util.stream.Collectors;

/** An engine whose replies are compared as text: {@code [5-0 [field value]]}. */
final class TextRedis {
    final RedisCli cli = new RedisCli(1_000);

    /** Runs commands that must succeed, and ignores their replies. */
    void run(String... lines) {
        for (String line : lines) {
            assertThat(cli.run(line).reply()).as(line).isNotInstanceOf(Reply.Failure.class);
        }
    }

    void assertReply(String line, String expected) {
        assertThat(text(line)).as(line).isEqualTo(expected);
    }

    String text(String line) {
        return render(cli.run(line).reply());
    }

    private static String render(Reply reply) {
        return switch (reply) {
            case Reply.Bulk bulk -> bulk.bytes().toString();
            case Reply.Int number -> "" + number.value();
            case Reply.Status status -> status.text();
            case Reply.Failure failure -> failure.line();
            case Reply.Array array -> all(array.items());
            case Reply.Streams streams -> all(streams.keysAndValues());
            case Reply.Pairs pairs -> all(pairs.keysAndValues());
            case Reply.Nil _, Reply.NilArray _ -> "nil";
            default -> reply.toString();
        };
    }

    private static String all(List<Reply> items) {
        return items.stream().map(TextRedis::render).collect(Collectors.joining(" ", "[", "]"));
    }
}
