// SPDX-License-Identifier: Apache-2.0
package io.meridian.rest;

import io.meridian.engine.Args;
import io.meridian.engine.Errors;
import io.meridian.engine.FailureKind;
import io.meridian.engine.Reply;
import io.meridian.http.Call;
import io.meridian.http.ErrorFormat;
import io.meridian.http.Handler;
import io.meridian.http.Request;
import io.meridian.http.Response;
import io.meridian.metadata.Consistency;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestException;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.message.RestResponse;
import io.meridian.rest.transport.ResetWatcher;
import io.meridian.router.RouterSession;
import io.meridian.router.common.Access;
import io.meridian.router.common.ReplySink;
import io.meridian.router.common.RouterErrors;
import io.meridian.router.service.Caller;
import io.meridian.router.service.RequestSession;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Serves a request to a {@link RestService}, and runs its handler's commands in the connection's session. */
final class ServiceExchange implements Exchange {
    private static final Reply.Failure NOT_RUN =
            FailureKind.TRYAGAIN.failure("the connection has closed, and the command was not run");
    private static final Reply.Failure UNANSWERED =
            FailureKind.UNKNOWN.failure("the connection has closed, the command may have been applied");

    private final RestConnection connection;
    private final RestRequest request;
    private final RouterSession session;
    private final Executor loop;
    private final Call call;
    private final ErrorFormat errors;
    private final boolean isGuest;
    private final CompletableFuture<Boolean> delivery = new CompletableFuture<>();
    // Null unless the handler has asked for it.
    private volatile @Nullable CompletableFuture<Boolean> reset;
    // The command that the session has not accepted yet.
    private @Nullable Args deferred;
    // Null unless the handler is waiting for a reply.
    private @Nullable ReplySink waiting;
    private @Nullable Access access;
    private boolean wrote;
    private boolean isHandling;

    /** A service as the handler of a call, whose request has the session as its principal. */
    record Bound(RestService service) implements Handler {
        @Override
        public CompletionStage<Response> handle(Request request) {
            return service.handler()
                    .apply(request, request.principal(RequestSession.class).orElseThrow());
        }
    }

    ServiceExchange(RestConnection connection, RestRequest request, RouterSession session, Executor loop) {
        this.connection = connection;
        this.request = request;
        this.session = session;
        this.loop = loop;
        this.call = Objects.requireNonNull(request.call());
        this.errors = ((Bound) call.handler()).service().errorFormat();
        this.isGuest = call.head().principal(Caller.class).orElse(null) instanceof Caller.Guest;
    }

    @Override
    public void start() {
        Access opened;
        try {
            opened = RequestSettings.access(request, connection);
            if (opened.isProvisional()) {
                // The service checks the user's rights once, so they must be the real ones.
                throw RestException.of(RouterErrors.LOOKUP_PENDING);
            }
        } catch (RestException refused) {
            connection.respondWhenReady(
                    () -> RestResponse.of(errors.render(refused.status(), refused.line())), request);
            return;
        }
        access = opened;
        connection.admit(request, opened);
        if (isGuest) {
            session.exemptFromQuota();
        }
        session.beginRequest();
        RequestSettings.applyTrace(request, session);
        session.client().select(0);
        isHandling = true;
        Call lent = new Call(
                call.route(),
                call.handler(),
                call.head().withPrincipal(Optional.of(new Loan(opened, connection.actor()))));
        var _ = lent.run(request.body().array(), errors)
                .thenAcceptAsync(response -> connection.orFail(() -> respond(response)), loop);
    }

    private void respond(Response response) {
        isHandling = false;
        if (response.stream().isPresent()) {
            throw new IllegalStateException("a service cannot stream its response");
        }
        if (isGuest && !connection.isClosed()) {
            // An idle guest is not one of the database's clients, and does not keep it active.
            session.admit(Optional.empty());
        }
        connection.respondWhenReady(
                () -> wrote
                                || connection
                                        .server()
                                        .unsent()
                                        .hasCapacity(session.chargedDatabase(), response.body().length)
                        ? RestResponse.of(response)
                        : dropResponse(),
                request);
    }

    private RestResponse dropResponse() {
        delivery.complete(false);
        return RestResponse.of(
                errors.render(RestErrors.statusOf(RestErrors.TOO_MUCH_UNSENT), RestErrors.TOO_MUCH_UNSENT.line()));
    }

    @Override
    public ChannelPromise observe(ChannelPromise sent) {
        ChannelPromise observed = sent.isVoid() ? sent.channel().newPromise() : sent;
        CompletableFuture<Boolean> isReset = reset;
        if (isReset != null) {
            watchForReset(sent.channel().pipeline(), isReset);
        }
        return observed.addListener(written -> delivery.complete(written.isSuccess()));
    }

    private void watchForReset(ChannelPipeline pipeline, CompletableFuture<Boolean> isReset) {
        ChannelHandlerContext own = pipeline.context(connection);
        // Proxies that ask to close the connection often reset it after they have read the response.
        if (own != null && request.keepAlive()) {
            pipeline.addBefore(own.name(), null, new ResetWatcher(isReset));
        } else {
            isReset.complete(false);
        }
    }

    private void submit(Args line, Consistency level, ReplySink sink) {
        int bytesMax = connection.limits().requestBytesMax();
        if (connection.isClosed()) {
            sink.reply(NOT_RUN);
        } else if (line.byteCount() > bytesMax) {
            sink.reply(Errors.requestTooLarge(bytesMax, line.byteCount()));
        } else {
            session.consistencyControl().level(level);
            session.inputArrived();
            deferred = line;
            waiting = sink;
            connection.orFail(this::resume);
        }
    }

    @Override
    public void resume() {
        Args line = deferred;
        if (line == null) {
            return;
        }
        if (hasOtherRights()) {
            answer(RestErrors.ACCESS_CHANGED);
            return;
        }
        deferred = null;
        if (session.executeInternal(line, this::answer)) {
            wrote |= session.acceptedWrite();
        } else {
            deferred = line;
        }
    }

    /** Whether the rights that the service has checked have changed, or the credential is no longer valid. */
    private boolean hasOtherRights() {
        try {
            Access now = RequestSettings.access(request, connection);
            return now.isProvisional()
                    || !now.rights().equals(Objects.requireNonNull(access).rights());
        } catch (RestException _) {
            return true;
        }
    }

    private void answer(Reply reply) {
        ReplySink sink = waiting;
        waiting = null;
        deferred = null;
        if (sink != null) {
            boolean hasOwnToken = !isGuest && !connection.isForApiKey();
            sink.reply(!hasOwnToken && Errors.isRevoked(reply) ? RestErrors.ACCESS_CHANGED : reply);
        }
    }

    @Override
    public boolean hasDeferredCommands() {
        return deferred != null && session.isDelayed();
    }

    /** A paused or throttled command has not been accepted, and must not delay a shutdown. */
    @Override
    public boolean hasRunningHandler() {
        return isHandling && !hasDeferredCommands();
    }

    @Override
    public void abort() {
        answer(RestErrors.BLOCKED_TOO_LONG);
    }

    @Override
    public void onClosed() {
        delivery.complete(false);
        answer(deferred == null ? UNANSWERED : NOT_RUN);
    }

    /** The session as the handler sees it, on its own thread. */
    private final class Loan implements RequestSession {
        private final Access opened;
        private final String actor;

        Loan(Access opened, String actor) {
            this.opened = opened;
            this.actor = actor;
        }

        @Override
        public Access access() {
            return opened;
        }

        @Override
        public String actor() {
            return actor;
        }

        @Override
        public String auditAddress() {
            return request.origin().auditText();
        }

        @Override
        public boolean isGuest() {
            return isGuest;
        }

        @Override
        public CompletionStage<Boolean> delivery() {
            return delivery;
        }

        @Override
        public CompletionStage<Boolean> watchForReset() {
            CompletableFuture<Boolean> isReset = new CompletableFuture<>();
            reset = isReset;
            return isReset;
        }

        @Override
        public void execute(Args line, Consistency level, ReplySink sink) {
            try {
                loop.execute(() -> submit(line, level, sink));
            } catch (RejectedExecutionException _) {
                sink.reply(NOT_RUN);
            }
        }
    }
}
