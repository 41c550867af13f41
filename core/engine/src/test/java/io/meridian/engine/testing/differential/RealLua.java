// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import io.meridian.lua.runtime.LuaString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Runs scripts that return a string on a real Redis' Lua 5.1. Strings have one character per byte. */
final class RealLua implements AutoCloseable {
    private final RedisServer server = RedisServer.start();
    private final RespConnection connection = server.connect(2);

    /** The reply to EVAL: the string, or the text form of any other reply. */
    String run(String script, String argument) {
        List<Bytes> line = Stream.of("EVAL", script, "0", argument)
                .map(word -> Bytes.of(latin(word).bytes()))
                .toList();
        RespValue reply = connection.send(List.of(line)).getFirst();
        return reply instanceof RespValue.Bulk(Bytes text)
                ? new String(text.toArray(), StandardCharsets.ISO_8859_1)
                : reply.toString();
    }

    @Override
    public void close() {
        connection.close();
        server.close();
    }

    static LuaString latin(String text) {
        return LuaString.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    static String resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(RealLua.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
