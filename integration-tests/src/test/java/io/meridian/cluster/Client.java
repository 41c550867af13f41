// SPDX-License-Identifier: Apache-2.0
package io.meridian.cluster;

import io.meridian.engine.Bytes;
import io.meridian.engine.testing.CommandLine;
import io.meridian.engine.testing.differential.RespConnection;
import io.meridian.engine.testing.differential.RespValue;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;

/** A connection that works like redis-cli: it takes command lines and returns replies as short strings. */
public record Client(RespConnection connection) implements AutoCloseable {
    public static Client open(String name, SocketAddress address, int protocol, String user, String token) {
        return new Client(RespConnection.open(name, address, protocol, "AUTH", user, token));
    }

    /** Sends one command line and returns its reply. */
    public RespValue send(String line) {
        return connection.send(List.of(CommandLine.split(line))).getFirst();
    }

    /** Returns the reply as text: strings unchanged, numbers in digits, nil as {@code (nil)}, errors after a hyphen. */
    public String run(String line) {
        return text(send(line));
    }

    /** Pipelines the lines and returns their replies in order. */
    public List<String> pipeline(List<String> lines) {
        return connection.send(lines.stream().map(CommandLine::split).toList()).stream()
                .map(Client::text)
                .toList();
    }

    public RespValue send(Bytes... args) {
        return connection.send(args);
    }

    public long number(String line) {
        return send(line) instanceof RespValue.Int number ? number.value() : failNotInteger(line);
    }

    private static long failNotInteger(String line) {
        throw new AssertionError("expected an integer reply to " + line);
    }

    /** Returns the value of a field in a map reply or a flat list of pairs. */
    public String field(String line, String name) {
        List<RespValue> items = send(line).items();
        for (int i = 0; i + 1 < items.size(); i += 2) {
            if (text(items.get(i)).equals(name)) {
                return text(items.get(i + 1));
            }
        }
        throw new AssertionError("no field " + name + " in " + items);
    }

    /** Formats a reply as {@link #run} does, with the items of a list in brackets. */
    public static String text(RespValue value) {
        return switch (value) {
            case RespValue.Status status -> status.text().toString();
            case RespValue.Bulk bulk -> bulk.bytes().toString();
            case RespValue.Int number -> Long.toString(number.value());
            case RespValue.Nil _ -> "(nil)";
            case RespValue.Failure failure -> "-" + failure.line();
            case RespValue.Scalar scalar -> scalar.text();
            case RespValue.Items list -> {
                List<String> texts = new ArrayList<>();
                list.items().forEach(item -> texts.add(text(item)));
                yield texts.toString();
            }
        };
    }

    @Override
    public void close() {
        connection.close();
    }
}
