// SPDX-License-Identifier: Apache-2.0
package io.meridian.kafka.wire;

import io.meridian.engine.Reply;
import io.meridian.engine.command.Session.ReplyMode;
import io.meridian.kafka.session.CommandChannel;
import io.meridian.router.LoopContext;
import io.meridian.router.Router;
import io.meridian.router.RouterSession;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.common.Connection;
import io.meridian.router.common.Frontend;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** A router session for one request that another port has authenticated. Its own methods are for any thread. */
public final class RequestChannel implements Connection, AutoCloseable {
    /** Nothing reports a client that has gone, so a command that a pause or a quota delays must not wait forever. */
    private static final long LIFETIME_SECONDS = 60;

    private final ClientOrigin origin;
    private final String actor;
    private final LoopContext loop;
    private final RouterSession session;
    private final SessionChannel channel;
    private final ScheduledFuture<?> deadline;

    /** Confined to the event loop. */
    private boolean isClosed;

    private RequestChannel(
            Router router, ScheduledExecutorService executor, ClientOrigin origin, String actor, int commandBytesMax) {
        this.origin = origin;
        this.actor = actor;
        this.loop = router.loopContext(executor);
        this.session = loop.open(Frontend.REST, this);
        this.channel = new SessionChannel(session, loop, commandBytesMax, router.clock());
        this.deadline = executor.schedule(this::end, LIFETIME_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Opens a session on an event loop, and waits for that.
     *
     * @param actor see {@link Connection#actor}
     */
    public static RequestChannel open(
            Router router,
            ScheduledExecutorService executor,
            Access access,
            ClientOrigin origin,
            String actor,
            int commandBytesMax) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            RequestChannel opened =
                                    new RequestChannel(router, executor, origin, actor, commandBytesMax);
                            opened.channel.access(access);
                            opened.session.admit(Optional.of(access));
                            return opened;
                        },
                        executor)
                .join();
    }

    public CommandChannel commands() {
        return channel;
    }

    @Override
    public String remoteAddress() {
        return origin.addressText();
    }

    @Override
    public String localAddress() {
        return "";
    }

    @Override
    public ClientOrigin origin() {
        return origin;
    }

    @Override
    public String actor() {
        return actor;
    }

    @Override
    public void closeAfterReply() {
        close();
    }

    @Override
    public void kill() {
        close();
    }

    @Override
    public void replies(ReplyMode mode) {
        // Only CLIENT REPLY changes the mode, and this session runs only topic operations.
    }

    @Override
    public void push(Reply message) {
        // The session subscribes to nothing.
    }

    @Override
    public void resume() {
        loop.run(channel::resume);
    }

    /** Ends the session, and fails the commands that it has not answered. */
    @Override
    public void close() {
        try {
            loop.run(this::end);
        } catch (RejectedExecutionException _) {
            // The event loop has stopped, and its sessions with it.
        }
    }

    private void end() {
        if (!isClosed) {
            isClosed = true;
            deadline.cancel(false);
            session.close();
            channel.close();
        }
    }
}
