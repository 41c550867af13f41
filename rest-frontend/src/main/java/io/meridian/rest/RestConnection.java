// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.engine.Reply;
import io.meridian.engine.budget.NodeBudget;
import io.meridian.engine.command.Session.ReplyMode;
import io.meridian.rest.events.EventFeed;
import io.meridian.rest.events.EventStream;
import io.meridian.rest.events.FeedContext;
import io.meridian.rest.events.OpenEventStreams;
import io.meridian.rest.message.JsonReplies;
import io.meridian.rest.message.RestLimits;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.message.RestResponse;
import io.meridian.rest.transport.BodyBudget;
import io.meridian.rest.transport.ResponseWire;
import io.meridian.rest.transport.Timeouts;
import io.meridian.router.LoopContext;
import io.meridian.router.RouterSession;
import io.meridian.router.budget.ClientBuffers;
import io.meridian.router.common.Access;
import io.meridian.router.common.ClientOrigin;
import io.meridian.router.common.Connection;
import io.meridian.router.common.Frontend;
import io.meridian.router.common.RequestBudget;
import io.meridian.router.consistency.ReadConsistency;
import io.meridian.router.listener.ClientPort;
import io.meridian.router.stats.Traffic;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2StreamChannel;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP/1.1 connection, HTTP/2 stream or {@link MountedRequest}. Processes its requests one at a time, in order.
 *
 * <p>Confined to the event loop, except for {@link #kill}.
 *
 * <p>Limit (http): Requests pipelined behind an event stream | None | They are dropped, since the stream ends with its
 * connection
 */
final class RestConnection extends SimpleChannelInboundHandler<Object> implements Connection, FeedContext {
    private static final Logger LOG = LoggerFactory.getLogger(RestConnection.class);
    /**
     * Limit (http): Queued requests of an HTTP/1.1 connection | {QUEUED_MAX}, or {QUEUED_BYTES_MAX} | Its socket is not
     * read
     */
    private static final int QUEUED_MAX = 32;

    private static final int QUEUED_BYTES_MAX = 1024 * 1024;

    /** The estimated heap size of an HTTP/2 stream's channel, handlers and session. */
    private static final int STREAM_BYTES = 6 * 1024;

    private final RestServer server;
    private final LoopContext loopContext;
    private final Timeouts timeouts;
    private final JsonReplies json;
    private final ResponseWire wire;
    private final BodyBudget budget;
    private final @Nullable Admission admission;
    private final RequestAssembler assembler;
    private final Runnable startLater = this::startNext;
    private final Runnable deferredFlush = this::flush;
    private final ArrayDeque<RestRequest> queue = new ArrayDeque<>();
    private long queuedBytes;
    private @Nullable ChannelHandlerContext context;
    private @Nullable RouterSession session;
    private @Nullable RequestOrigins origins;
    private ClientBuffers.@Nullable Account buffers;
    // The size of an HTTP/2 stream's response, which is in memory until the stream closes.
    private int responseBytes;
    // The origin of the request whose access the session has. Behind a proxy, each request may have another.
    private volatile ClientOrigin origin = ClientOrigin.UNKNOWN;
    private @Nullable Exchange running;

    // Set when the response is an event stream, which makes its request the last one.
    private @Nullable EventStream events;
    private boolean advancing;
    private boolean paused;
    private boolean flushScheduled;
    private boolean closing;
    private boolean isOutputEnded;
    private boolean awaitsNewSession;

    /**
     * @param json shared by the connections of one event loop
     * @param budget shared by the streams of one connection
     * @param admission null if the requests carry their own credentials
     */
    RestConnection(
            RestServer server,
            LoopContext loopContext,
            Timeouts timeouts,
            JsonReplies json,
            ResponseWire wire,
            BodyBudget budget,
            @Nullable Admission admission) {
        this.server = server;
        this.loopContext = loopContext;
        this.timeouts = timeouts;
        this.json = json;
        this.wire = wire;
        this.budget = budget;
        this.admission = admission;
        this.assembler = new RequestAssembler(this, timeouts, wire, budget);
        HeldBudgetTimeout held = new HeldBudgetTimeout(budget, server.router().requestTimeoutMillis());
        timeouts.whileBusy(now -> orFail(() -> held.check(running, now)));
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        buffers = loopContext.clientBuffers().open(() -> evict(ctx));
        origins = new RequestOrigins(server.origins(), ctx.channel(), admission);
        openSession();
    }

    private void openSession() {
        origin = origins().ofConnection();
        session = loopContext.open(Frontend.REST, this);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        context = null;
        closing = true;
        queue.clear();
        if (events != null) {
            events.onDisconnect();
        }
        if (running != null) {
            running.onClosed();
        }
        assembler.onClosed();
        if (session != null) {
            Objects.requireNonNull(buffers).release();
            session.close();
        }
    }

    // ---------------------------------------------------------------- receiving requests

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Object message) {
        receive(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        reportBuffers();
        ctx.fireChannelReadComplete();
    }

    /** Reports the requests that have not started, and the small responses that the client has yet to take. */
    private void reportBuffers() {
        if (context == null || session == null) {
            return;
        }
        RestRequest waiting = assembler.incomplete();
        long bytes = timeouts.headBytes() + assembler.smallBytes() + responseBytes;
        if (waiting != null) {
            bytes += waiting.smallBytes();
        }
        for (RestRequest queued : queue) {
            bytes += queued.smallBytes();
            waiting = queued;
        }
        if (bytes > 0 && context.channel() instanceof Http2StreamChannel) {
            bytes += STREAM_BYTES;
        } else if (wire.isPipelined()) {
            // Zero unless the client has stopped reading. A large response has a budget of its own.
            bytes += Math.min(context.channel().bytesBeforeWritable(), 2L * RequestBudget.SHORT_BYTES_MAX);
        }
        Optional<Access> access = waiting == null ? session.access() : waiting.access();
        Objects.requireNonNull(buffers)
                .report(access.isPresent() ? access.get().databaseId() : NodeBudget.NO_DATABASE, bytes);
    }

    /** May run on any thread. */
    private void evict(ChannelHandlerContext ctx) {
        if (ctx.executor().inEventLoop()) {
            closing = true;
            assembler.ignoreRest();
            var _ = ctx.close();
        } else {
            ctx.executor().execute(() -> evict(ctx));
        }
    }

    void receive(Object message) {
        if (!closing) {
            assembler.accept(message);
        }
    }

    /** Sends 100 Continue, unless responses to earlier requests must be sent first. */
    void sendContinue() {
        if (context != null && !isBusy() && queue.isEmpty()) {
            wire.sendContinue(context);
        }
    }

    /** Whether the request queue has reached its length limit. */
    boolean isQueueFull() {
        return queue.size() >= QUEUED_MAX;
    }

    /** Queues a complete or rejected request, to be answered in order. */
    void enqueue(RestRequest request) {
        queue.add(request);
        queuedBytes += request.body().bytes().length();
        startNext();
        if (!assembler.hasRefused() && isFull()) {
            pauseReading();
        }
    }

    /** Stops reading an HTTP/1.1 connection. An HTTP/2 stream shares its socket with others. */
    void pauseReading() {
        if (context != null && wire.isPipelined()) {
            paused = true;
            budget.read(false);
        }
    }

    /** Whether a request is in progress, so that the next one must wait. */
    private boolean isBusy() {
        return running != null || events != null;
    }

    private boolean isFull() {
        return isQueueFull() || queuedBytes >= QUEUED_BYTES_MAX;
    }

    // ---------------------------------------------------------------- sending responses

    /** Starts the next request, if none is in progress and the client is reading its responses. */
    private void startNext() {
        if (advancing) {
            return;
        }
        advancing = true;
        try {
            while (!isBusy()
                    && !closing
                    && !awaitsNewSession
                    && !server.isOutputShutDown()
                    && context != null
                    && context.channel().isWritable()) {
                RestRequest request = queue.peek();
                if (request == null || !Objects.requireNonNull(session).mayBeginRequest()) {
                    break;
                }
                if (!wire.mayStart(request.isAuthenticated())) {
                    wire.awaitBudget(startLater);
                    break;
                }
                queue.remove();
                queuedBytes -= request.body().bytes().length();
                start(request);
            }
        } finally {
            advancing = false;
        }
        resumeReading();
        if (!isBusy() && queue.isEmpty() && !assembler.hasRefused()) {
            timeouts.onAllAnswered();
        }
    }

    private void start(RestRequest request) {
        RestResponse refusal = request.refusal();
        if (refusal != null) {
            write(refusal, request, null);
            return;
        }
        ChannelHandlerContext open = Objects.requireNonNull(context);
        if (request.access().isEmpty()) {
            running = new RouteExchange(this, open, request);
        } else if (request.call() != null) {
            running = new ServiceExchange(this, request, Objects.requireNonNull(session), open.executor());
        } else {
            running = new CommandExchange(this, request, Objects.requireNonNull(session));
        }
        orFail(running::start);
    }

    /** Answers the current request with an event stream. The first event carries its command's reply or error. */
    void startEventStream(EventFeed feed, Reply reply, RestRequest request) {
        finishRequest(request);
        ChannelHandlerContext open = context;
        if (open == null) {
            return;
        }
        discardQueuedRequests();
        RouterSession listening = Objects.requireNonNull(session);
        listening.startsStream(feed.command());
        ReadConsistency promises = listening.consistencyControl();
        RestResponse head = new RestResponse(
                HttpResponseStatus.OK,
                EventStream.TYPE,
                RestRequest.Body.EMPTY,
                promises.tokenText(),
                promises.lastRead());
        wire.openStream(open, head, request);
        timeouts.onStreaming(open);
        OpenEventStreams all = server.eventStreams(open.executor());
        EventStream stream = new EventStream(wire, open, all, feed, listening.traffic(), listening.chargedDatabase());
        events = stream;
        if (request.method().equals(HttpMethod.HEAD)) {
            stream.endAfterHead();
            return;
        }
        if (reply instanceof Reply.Failure failure) {
            stream.end(failure.line());
            return;
        }
        feed.start(reply, stream);
        if (server.isStopped()) {
            all.end(stream);
        }
    }

    /** Writes the head of a route's streamed response, which is the last response of this connection or stream. */
    void openStream(RestResponse head, RestRequest request) {
        ChannelHandlerContext open = Objects.requireNonNull(context);
        assembler.release(request);
        discardQueuedRequests();
        wire.openStream(open, head, request);
        open.flush();
        timeouts.onStreaming(open);
    }

    /** No request is answered after a streamed response, so queued and later requests must not hold budget. */
    private void discardQueuedRequests() {
        queue.forEach(assembler::release);
        queue.clear();
        queuedBytes = 0;
        assembler.ignoreRest();
        resumeReading();
    }

    void resumeReading() {
        if (paused && !isFull() && !assembler.isHolding() && context != null) {
            paused = false;
            budget.read(true);
        }
    }

    /** Marks the current request as finished, and releases its body. */
    private void finishRequest(RestRequest request) {
        running = null;
        assembler.release(request);
    }

    /** Makes the current request the last one, and ignores all further input. */
    void closeAfterCurrentRequest() {
        closing = true;
        assembler.ignoreRest();
    }

    /** Releases the current request's body, and returns the request without it. */
    RestRequest withoutBody(RestRequest request) {
        Objects.requireNonNull(session).traffic().read(request.body().bytes().length());
        assembler.release(request);
        return request.withoutBody();
    }

    /** Builds and writes the current response once the connection's budget allows it, unless the client is gone. */
    void respondWhenReady(Supplier<RestResponse> response, RestRequest request) {
        if (isClosed()) {
            return;
        }
        if (wire.mayRespond(request.isAuthenticated())) {
            respond(response.get(), request);
        } else {
            wire.awaitBudget(() -> orFail(() -> respondWhenReady(response, request)));
        }
    }

    /** Writes the current request's complete response, and starts the next request. */
    private void respond(RestResponse response, RestRequest request) {
        Traffic traffic = Objects.requireNonNull(session).traffic();
        traffic.read(request.body().bytes().length());
        traffic.written(response.body().bytes().length());
        Exchange answered = running;
        finishRequest(request);
        write(response, request, answered);
        if (origins().isTunnel()) {
            // The session may be in the middle of a reply now.
            awaitsNewSession = true;
            run(this::replaceSession);
        }
        startNext();
    }

    /** Clients share a tunnel, so none may inherit another's minimum indexes, waits or revocation. */
    private void replaceSession() {
        if (!isClosed()) {
            Objects.requireNonNull(session).close();
            openSession();
            awaitsNewSession = false;
            startNext();
        }
    }

    private void write(RestResponse response, RestRequest request, @Nullable Exchange answered) {
        ChannelHandlerContext open = context;
        if (open == null) {
            return;
        }
        boolean keepAlive = request.keepAlive() && !closing;
        if (!keepAlive) {
            closing = true;
        }
        if (open.channel() instanceof Http2StreamChannel) {
            responseBytes = Math.clamp(response.body().bytes().length(), 1, RequestBudget.SHORT_BYTES_MAX);
        }
        int database = session == null ? NodeBudget.NO_DATABASE : session.chargedDatabase();
        ChannelPromise charged =
                server.unsent().charge(database, response.body().bytes().length(), open);
        ChannelPromise sent = answered == null ? charged : answered.observe(charged);
        try {
            wire.writeResponse(open, response, request, keepAlive, sent);
        } catch (RuntimeException | OutOfMemoryError failed) {
            sent.cancel(false);
            closeAfterError(failed);
            return;
        }
        if (!flushScheduled) {
            flushScheduled = true;
            loopContext.atIterationEnd(deferredFlush);
        }
    }

    private void flush() {
        flushScheduled = false;
        ChannelHandlerContext open = context;
        if (open != null) {
            open.flush();
            if (closing && running == null && !isOutputEnded) {
                isOutputEnded = true;
                wire.end(open, assembler.hasRefused());
            }
            reportBuffers();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            startNext();
            reportBuffers();
        }
    }

    // ---------------------------------------------------------------- callbacks for exchanges and the session

    /** Runs the action on the event loop, if the connection is still open. */
    void run(Runnable action) {
        ChannelHandlerContext open = context;
        if (open != null) {
            open.executor().execute(() -> orFail(action));
        }
    }

    void runAfter(long millis, Runnable action) {
        ChannelHandlerContext open = context;
        if (open != null) {
            var _ = open.executor().schedule(() -> orFail(action), millis, TimeUnit.MILLISECONDS);
        }
    }

    /** Runs an action for a request. An exception must not reach the caller, which also serves other clients. */
    @Override
    public void orFail(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException failed) {
            closeAfterError(failed);
        }
    }

    /** Closes the connection or stream after an internal error. */
    void closeAfterError(Throwable fault) {
        LOG.error("closing the connection from {} after an internal error", remoteAddress(), fault);
        closing = true;
        ChannelHandlerContext open = context;
        if (open != null) {
            open.flush();
            wire.fail(open, fault);
        }
    }

    RestServer server() {
        return server;
    }

    @Override
    public RestLimits limits() {
        return server.limits();
    }

    @Override
    public JsonReplies json() {
        return json;
    }

    @Nullable
    Admission admission() {
        return admission;
    }

    ResponseWire wire() {
        return wire;
    }

    /** Whether the client has disconnected, so that no response is needed. */
    boolean isClosed() {
        return context == null;
    }

    RequestOrigins origins() {
        return Objects.requireNonNull(origins);
    }

    /** Gives the session to the client of a request. */
    void admit(RestRequest request, Access access) {
        origin = request.origin();
        Objects.requireNonNull(session).admit(Optional.of(access));
    }

    @Override
    public ClientOrigin origin() {
        return origin;
    }

    @Override
    public String actor() {
        return admission == null ? "" : admission.actor();
    }

    @Override
    public boolean hasRunningHandler() {
        return running != null && running.hasRunningHandler();
    }

    /** Answers a blocked command, because the node is stopping. */
    void abortWaits(LoopContext loop) {
        if (session != null) {
            var _ = session.abortWaits(loop);
        }
    }

    /** Whether the caller is an account or an operator, rather than one of the database's users. */
    boolean isForApiKey() {
        return !actor().isEmpty();
    }

    /** Notifies the wire that a request's commands are about to run. */
    void beforeCommands(RestRequest request) {
        wire.beforeCommands(Objects.requireNonNull(session), request.access().orElseThrow());
    }

    /** Notifies the wire that the commands have run, before the session token is put into the response. */
    void beforeResponse(RestRequest request) {
        wire.beforeResponse(Objects.requireNonNull(session), request.access().orElseThrow());
    }

    @Override
    public void resume() {
        run(() -> {
            if (running != null) {
                running.resume();
            } else if (events != null) {
                events.resume();
            } else {
                startNext();
            }
        });
    }

    @Override
    public void closeAfterReply() {
        closing = true;
        if (running == null) {
            // No response is pending that would trigger the close.
            kill();
        }
    }

    @Override
    public void kill() {
        run(() -> {
            ChannelHandlerContext open = context;
            if (events != null) {
                events.kill();
            } else if (open != null) {
                var _ = open.close();
            }
        });
    }

    @Override
    public void replies(ReplyMode mode) {
        LOG.debug("ignoring CLIENT REPLY over HTTP: {}", mode);
    }

    @Override
    public void push(Reply message) {
        EventStream stream = events;
        if (stream != null) {
            orFail(() -> stream.push(message));
        }
    }

    @Override
    public String remoteAddress() {
        return origin.addressText();
    }

    @Override
    public String localAddress() {
        // Other clients call this on their own threads, and the connection may close concurrently.
        ChannelHandlerContext open = context;
        return open == null ? "" : ClientPort.text(open.channel().localAddress());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        // Undecodable input is the client's fault, and must not fill the log.
        if (cause instanceof IOException || cause instanceof Http2Exception || cause instanceof DecoderException) {
            // Omit the message of a decoding error, which contains the input and so may contain a token.
            LOG.debug("{}: {}", remoteAddress(), cause instanceof IOException ? cause.toString() : cause.getClass());
            wire.fail(ctx, cause);
        } else {
            closeAfterError(cause);
        }
    }
}
