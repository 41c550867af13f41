// SPDX-License-Identifier: Apache-2.0
package io.meridian.edge.resp;

import io.meridian.engine.Reply;
import io.meridian.resp.RespLoop;
import io.meridian.router.listener.ClientTls;
import io.meridian.router.listener.Proxies;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A client's connection, as the parts of its session see it. Confined to the event loop. */
final class Client {
    private final Channel channel;
    private final RespLoop loop;
    private final Runnable resume;
    private final Output output;
    private final ReplyMemory memory;
    private final ConnectionState state = new ConnectionState();
    // Both are known once the first command has arrived, after the PROXY header and the TLS handshake.
    private @Nullable InetSocketAddress address;
    private @Nullable List<String> hosts;

    Client(Channel channel, RespLoop loop, ReplyMemory.Budgets budgets, Runnable resume) {
        this.channel = channel;
        this.loop = loop;
        this.resume = resume;
        this.output = new Output(channel, loop);
        this.memory = new ReplyMemory(budgets, output);
    }

    /** Writes a reply that the edge has made, unless CLIENT REPLY has turned it off. */
    void reply(Reply reply) {
        if (!state.isMuted()) {
            output.write(reply, state.protocol());
        }
        state.replied();
    }

    /** Makes the connection continue soon with whatever was waiting. Safe for any thread. */
    void resume() {
        channel.eventLoop().execute(resume);
    }

    InetSocketAddress address() {
        if (address == null) {
            address = Objects.requireNonNull(Proxies.addressOf(channel));
        }
        return address;
    }

    /** The host name in the client's TLS handshake, if any. It may be the endpoint of a database. */
    List<String> hosts() {
        if (hosts == null) {
            hosts = ClientTls.serverName(channel).stream().toList();
        }
        return hosts;
    }

    Channel channel() {
        return channel;
    }

    RespLoop loop() {
        return loop;
    }

    Output output() {
        return output;
    }

    ReplyMemory memory() {
        return memory;
    }

    ConnectionState state() {
        return state;
    }
}
