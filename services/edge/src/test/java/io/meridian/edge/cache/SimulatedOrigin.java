// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.cache;

import io.meridian.engine.Reply;
import io.meridian.metadata.AddressList;
import io.meridian.metadata.Consistency;
import io.meridian.resp.RespWriter;
import io.meridian.router.edge.protocol.Fill;
import io.meridian.router.edge.protocol.LinkGrant;
import io.meridian.router.edge.protocol.Progress;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * An origin whose replica and connections move only when a test says so. It accepts tokens of the form {@code
 * <database id>-<anything>}, and replies to GET with the index of the key's last write.
 */
final class SimulatedOrigin {
    private final String name;
    private final WriteLog log;
    private final LongSupplier clock;
    private final List<Connection> connections = new ArrayList<>();
    final Set<String> revoked = new HashSet<>();

    boolean isReachable = true;
    /** Whether the replica hears nothing from its leader. */
    boolean isCutOff;

    boolean lacksUsers;
    boolean holdsInvalidations;

    long hitsAllowed = Long.MAX_VALUE;
    long rightsHash;
    /** How many log entries the replica applies between reading a key and writing the reply's token. */
    int entriesDuringRead;

    int paddingBytes;
    int logins;
    int reads;
    long reportedHits;
    private int applied;
    /** The last time at which the replica knew that it had applied everything. */
    private long currentAtMillis;

    SimulatedOrigin(String name, WriteLog log, LongSupplier clock) {
        this.name = name;
        this.log = log;
        this.clock = clock;
    }

    Channel accept() {
        Connection connection = new Connection();
        connections.add(connection);
        return connection.channel;
    }

    List<Connection> connections() {
        connections.removeIf(connection -> !connection.channel.isOpen() && !connection.hasRequest());
        return List.copyOf(connections);
    }

    boolean owns(Channel channel) {
        return connections.stream().anyMatch(connection -> connection.channel.equals(channel));
    }

    void applyUpTo(int index) {
        while (applied < Math.min(index, log.lastIndex())) {
            String key = log.get(++applied).key();
            connections.forEach(connection -> connection.changed(key));
        }
        if (applied == log.lastIndex()) {
            currentAtMillis = clock.getAsLong();
        }
    }

    int applied() {
        return applied;
    }

    private long stalenessMillis() {
        return clock.getAsLong() - currentAtMillis;
    }

    /** One link, with the messages that are under way in each direction. */
    final class Connection {
        private final EmbeddedChannel channel = new EmbeddedChannel();
        private final Queue<Reply> toEdge = new ArrayDeque<>();
        private final Set<String> tracked = new HashSet<>();
        private boolean isLinked;
        private long ping;
        private long pingAtMillis;

        private boolean hasRequest() {
            return !channel.outboundMessages().isEmpty();
        }

        /** Runs the edge's next request; returns false if there is none. */
        boolean receive() {
            ByteBuf request = channel.readOutbound();
            if (request == null) {
                return false;
            }
            List<String> lines =
                    request.toString(StandardCharsets.UTF_8).lines().toList();
            request.release();
            List<String> words = IntStream.iterate(6, at -> at < lines.size(), at -> at + 2)
                    .mapToObj(lines::get)
                    .toList();
            toEdge.add(run(words));
            return true;
        }

        private Reply run(List<String> words) {
            return switch (words.getFirst()) {
                case "LINK" -> link(words.getLast());
                case "READ" -> read(words.getLast());
                case "PING" -> {
                    ping = Long.parseLong(words.getLast());
                    pingAtMillis = clock.getAsLong();
                    yield Reply.OK;
                }
                default -> {
                    reportedHits += Long.parseLong(words.get(1));
                    yield Reply.Int.of(hitsLeft());
                }
            };
        }

        private long hitsLeft() {
            return hitsAllowed - reportedHits;
        }

        private Reply link(String token) {
            logins++;
            if (lacksUsers) {
                return new Reply.Failure("LOADING this node has not loaded the users yet");
            }
            if (!token.matches("\\d+-.*") || revoked.contains(token)) {
                return new Reply.Failure("WRONGPASS invalid token");
            }
            isLinked = true;
            pingAtMillis = clock.getAsLong();
            return new LinkGrant(
                            Integer.parseInt(token.substring(0, token.indexOf('-'))),
                            "shop",
                            "default",
                            Optional.empty(),
                            Consistency.SESSION,
                            Consistency.EVENTUAL,
                            AddressList.parse("127.0.0.1"),
                            Optional.empty(),
                            hitsLeft(),
                            OptionalLong.of(rightsHash))
                    .toReply();
        }

        private Reply read(String key) {
            reads++;
            tracked.add(key);
            int readAt = applied - entriesDuringRead;
            WriteLog.Write last = log.lastOf(key, readAt);
            long ttlMillis = last.expiresAtMillis() - clock.getAsLong();
            if (ttlMillis <= 0) {
                return new Reply.Failure("ERR not cacheable: the expiry of its keys is uncertain");
            }
            // A real origin may read an entry before it has passed that entry's changes on.
            String covered = WriteLog.position(readAt - readAt % 2).text();
            String token = WriteLog.position(applied).text();
            Reply value = Reply.Bulk.of(last.index() + " ".repeat(paddingBytes));
            return new Fill(value, ttlMillis, covered, token, stalenessMillis(), "us", name).toReply();
        }

        private void changed(String key) {
            if (!holdsInvalidations && tracked.remove(key)) {
                push(new Reply.Push(
                        List.of(Reply.Bulk.of("invalidate"), new Reply.Array(List.of(Reply.Bulk.of(key))))));
            }
        }

        void invalidateAll() {
            tracked.clear();
            push(new Reply.Push(List.of(Reply.Bulk.of("invalidate"), Reply.NIL)));
        }

        void pushProgress() {
            String token = WriteLog.position(applied).text();
            push(new Progress(token, stalenessMillis(), ping, clock.getAsLong() - pingAtMillis, hitsLeft()).toPush());
        }

        void push(Reply.Push push) {
            if (isLinked) {
                toEdge.add(push);
            }
        }

        /** Lets the next message reach the edge; returns false if there is none. */
        boolean deliver() {
            Reply message = toEdge.poll();
            if (message == null || !channel.isOpen()) {
                return false;
            }
            RespWriter writer = new RespWriter();
            writer.write(message, 3);
            channel.writeInbound(Unpooled.wrappedBuffer(writer.array(), 0, writer.length()));
            return true;
        }

        void disconnect() {
            channel.finishAndReleaseAll();
        }
    }
}
