// SPDX-License-Identifier: Apache-2.0
package io.meridian.chaos.client;

import io.meridian.chaos.network.Address;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.ClientSetInfoConfig;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisSocketFactory;
import redis.clients.jedis.commands.ProtocolCommand;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * A connection to one node that never retries. Not thread-safe.
 *
 * <p>An error reply throws {@code JedisDataException}. Any other failure throws {@code JedisConnectionException}, after
 * which the command's outcome is unknown and the connection is unusable.
 */
public final class RespConnection implements AutoCloseable {
    private final Connection connection;

    private RespConnection(Connection connection) {
        this.connection = connection;
    }

    /**
     * Connects, and authenticates as the user {@code default}.
     *
     * @param token the password; empty for none
     * @param timeout applies to connecting and to each reply
     */
    public static RespConnection open(Address address, String token, Duration timeout) {
        return new RespConnection(
                new Connection(new HostAndPort(address.host(), address.port()), config(token, timeout)));
    }

    /** The same, on a socket that the caller provides. */
    public static RespConnection open(JedisSocketFactory sockets, String token, Duration timeout) {
        return new RespConnection(new Connection(sockets, config(token, timeout)));
    }

    private static DefaultJedisClientConfig config(String token, Duration timeout) {
        DefaultJedisClientConfig.Builder config = DefaultJedisClientConfig.builder()
                .timeoutMillis(Math.toIntExact(timeout.toMillis()))
                // Older builds block CLIENT SETINFO until they have loaded their users.
                .clientSetInfoConfig(ClientSetInfoConfig.DISABLED)
                .resp2();
        if (!token.isEmpty()) {
            config.password(token);
        }
        return config.build();
    }

    /** Sends one command and returns its reply: a String, a Long, or a List of these; empty for nil. */
    public Optional<Object> call(String command, String... args) {
        CommandArguments line = new CommandArguments(raw(command));
        for (String arg : args) {
            line.add(arg);
        }
        return Optional.ofNullable(connection.executeCommand(line)).map(RespConnection::decoded);
    }

    /** Like {@link #call}, for a command that never returns nil. */
    public Object require(String command, String... args) {
        return call(command, args).orElseThrow(() -> new IllegalStateException("nil in reply to " + command));
    }

    /** Sends these commands as a pipeline. Each command without a reply gets an {@link Answer.Lost}. */
    public List<Answer> pipeline(List<List<String>> commands) {
        List<Answer> answers = new ArrayList<>();
        try {
            for (List<String> command : commands) {
                connection.sendCommand(
                        raw(command.getFirst()),
                        command.subList(1, command.size()).toArray(String[]::new));
            }
            while (answers.size() < commands.size()) {
                answers.add(next());
            }
        } catch (JedisConnectionException e) {
            while (answers.size() < commands.size()) {
                answers.add(new Answer.Lost("connection: " + e.getMessage()));
            }
        }
        return answers;
    }

    /** Waits for the next pub/sub message on a subscribed connection. */
    public Object awaitMessage() {
        return decoded(connection.getOne());
    }

    private Answer next() {
        try {
            Object reply = connection.getOne();
            return reply == null ? Answer.NIL : new Answer.Value(decoded(reply));
        } catch (JedisDataException e) {
            return new Answer.Refused(String.valueOf(e.getMessage()));
        }
    }

    private static ProtocolCommand raw(String command) {
        byte[] name = command.getBytes(StandardCharsets.UTF_8);
        return () -> name;
    }

    private static Object decoded(Object reply) {
        return switch (reply) {
            case byte[] bytes -> new String(bytes, StandardCharsets.UTF_8);
            case List<?> list -> list.stream().map(RespConnection::element).toList();
            default -> reply;
        };
    }

    private static Object element(@Nullable Object reply) {
        return reply == null ? "" : decoded(reply);
    }

    @Override
    public void close() {
        connection.close();
    }
}
