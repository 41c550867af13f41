// SPDX-License-Identifier: Apache-2.0
package io.meridian.engine.testing.differential;

import io.meridian.engine.Bytes;
import io.meridian.engine.testing.CommandLine;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A connection over a TCP or Unix socket. */
public final class RespConnection implements Subject {
    private final String name;
    private final SocketChannel channel;
    private final RespReader in;
    private final OutputStream out;

    private RespConnection(String name, SocketChannel channel) {
        this.name = name;
        this.channel = channel;
        this.in = new RespReader(new BufferedInputStream(Channels.newInputStream(channel), 1 << 16));
        this.out = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16);
    }

    /**
     * Connects, and sends HELLO if RESP3 is wanted.
     *
     * @param protocol 2 or 3
     * @param login a complete AUTH command, or nothing
     */
    public static RespConnection open(String name, SocketAddress address, int protocol, String... login) {
        try {
            RespConnection connection = new RespConnection(name, SocketChannel.open(address));
            if (login.length > 0) {
                connection.greet(login);
            }
            if (protocol == 3) {
                connection.greet("HELLO", "3");
            }
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(name + " at " + address, e);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<RespValue> send(List<List<Bytes>> commands) {
        // Write concurrently with reading, because the socket buffers may not hold the whole pipeline.
        Thread writer = Thread.ofVirtual().start(() -> write(commands));
        try {
            List<RespValue> replies = new ArrayList<>(commands.size());
            for (List<Bytes> command : commands) {
                replies.add(read(command));
            }
            writer.join();
            return replies;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Waits for an unsolicited message. */
    public RespValue receive() {
        return read(List.of());
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void greet(String... args) {
        List<Bytes> command = java.util.Arrays.stream(args).map(Bytes::of).toList();
        RespValue reply = send(List.of(command)).getFirst();
        if (reply instanceof RespValue.Failure) {
            throw new IllegalStateException(name + " answered " + args[0] + " with " + reply);
        }
    }

    private void write(List<List<Bytes>> commands) {
        try {
            for (List<Bytes> command : commands) {
                out.write(("*" + command.size() + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
                for (Bytes word : command) {
                    out.write(("$" + word.length() + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
                    out.write(word.array(), word.offset(), word.length());
                    out.write('\r');
                    out.write('\n');
                }
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(name, e);
        }
    }

    private RespValue read(List<Bytes> command) {
        try {
            return in.read();
        } catch (IOException e) {
            throw new UncheckedIOException(name + " answering " + CommandLine.join(command), e);
        }
    }
}
