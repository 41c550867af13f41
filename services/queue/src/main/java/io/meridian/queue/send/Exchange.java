// SPDX-License-Identifier: Apache-2.0
package io.meridian.queue.send;

import static java.util.Objects.requireNonNull;

import io.meridian.engine.queue.Delivery;
import io.meridian.engine.queue.model.Attempt;
import io.meridian.engine.queue.model.SigningKeys;
import io.meridian.engine.queue.model.WorkflowLink;
import io.meridian.queue.common.QueuePolicy;
import io.meridian.queue.destination.Destination;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One attempt: signs the request, gets a connection, sends, and reads the response. Confined to its event loop. */
final class Exchange implements PendingAttempt, Dialer.Listener, Connection.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

    /** A larger body is built and hashed on another thread, so that it delays no other request. */
    private static final int INLINE_BODY_BYTES = 256 << 10;
    /** A response up to this size never waits for the budget. The number of requests in flight bounds these. */
    private static final int UNBUDGETED_BYTES = 16 << 10;

    private static final long CHECK_MILLIS = 1_000;
    private static final Pattern KEEP_ALIVE_SECONDS = Pattern.compile("timeout=([0-9]{1,6})");

    private final SendLoop loop;
    private final String database;
    private final Delivery delivery;
    private final SigningKeys keys;
    private final QueuePolicy policy;
    private final ResponseBody body;
    private final CompletableFuture<Attempt> attempt = new CompletableFuture<>();
    private final CompletableFuture<Boolean> bodyDropped = new CompletableFuture<>();

    private boolean isFinished;
    private long startNanos;
    private long timeoutMillis;
    private @Nullable Future<?> timer;
    private @Nullable Future<?> drainTimer;
    private @Nullable SignedRequest request;
    private @Nullable Dialer dialer;
    private @Nullable Connection connection;
    private @Nullable HttpResponse response;
    private ResponseBudget.@Nullable Reservation reservation;
    private Hop hop;

    Exchange(SendLoop loop, String database, Delivery delivery, SigningKeys keys, QueuePolicy policy) {
        this.loop = loop;
        this.database = database;
        this.delivery = delivery;
        this.keys = keys;
        this.policy = policy;
        this.hop = Hop.firstOf(delivery, policy);
        this.body = delivery.needsResponseBody()
                ? ResponseBody.upTo(policy.limits().messageBytes())
                : ResponseBody.excerpt();
    }

    @Override
    public CompletableFuture<Attempt> attempt() {
        return attempt;
    }

    @Override
    public CompletableFuture<?> bodyDropped() {
        return bodyDropped;
    }

    /** Any thread may call this, because the reservation no longer changes once the attempt is complete. */
    @Override
    public void release() {
        if (reservation != null) {
            reservation.release();
        }
    }

    void submit() {
        if (!loop.tryExecute(() -> proceed(this::start))) {
            attempt.complete(Attempt.returned(delivery.claim(), 0));
        }
    }

    @Override
    public void abort() {
        loop.tryExecute(this::abortNow);
    }

    @Override
    public void failUnlessWritten(String error) {
        loop.tryExecute(() -> proceed(() -> {
            if (connection == null || !connection.isWritten()) {
                cut(error);
            }
        }));
    }

    void abortNow() {
        proceed(() -> finish(attemptOfAbort()));
    }

    /**
     * A receiver that has sent a 2xx must not get the message again, but closing its stream may stop its job. Only the
     * owner can tell, so the message fails. A workflow can tell, by whether its step has arrived.
     */
    private Attempt attemptOfAbort() {
        if (!isDecidedByStatus()) {
            return Attempt.returned(delivery.claim(), 0);
        }
        Attempt result = attemptOfResponse();
        if (result.outcome() != Attempt.Outcome.DELIVERED
                || hasRole(WorkflowLink.Role.ENTRY)
                || hasRole(WorkflowLink.Role.CALL_RESULT)) {
            return result;
        }
        return Attempts.refused(
                delivery,
                "the queue aborted the response after its status "
                        + result.response().status()
                        + ", so the job may not have finished; check that before you retry the message");
    }

    @Override
    public void proceed(Runnable step) {
        try {
            if (!isFinished) {
                step.run();
            }
        } catch (RuntimeException | OutOfMemoryError unexpected) {
            crashed(unexpected);
        }
    }

    private void start() {
        if (!loop.add(this)) {
            abortNow();
            return;
        }
        long own = delivery.message().spec().target().timeoutMillis();
        long limit = policy.limits().timeoutMillis();
        timeoutMillis = own > 0 ? Math.min(own, limit) : limit;
        startNanos = loop.clock().nanos();
        timer = after(Math.min(timeoutMillis, CHECK_MILLIS), this::check);
        send();
    }

    /** Sends the request to the current hop. Its dialer checks the destination. */
    private void send() {
        Destination destination;
        try {
            destination = loop.destination(hop.url());
        } catch (IllegalArgumentException invalid) {
            refused(String.valueOf(invalid.getMessage()));
            return;
        }
        dialer = new Dialer(loop, database, destination, loop.rules(policy.allowedDestinations()), this);
        if (delivery.bodyBytes() <= INLINE_BODY_BYTES) {
            signed(sign(destination, loop.signer()));
        } else {
            var _ = CompletableFuture.supplyAsync(() -> sign(destination, new Signer()), Thread::startVirtualThread)
                    .whenComplete((result, failure) -> loop.tryExecute(() -> proceed(() -> {
                        if (failure == null) {
                            signed(result);
                        } else {
                            crashed(requireNonNull(failure.getCause()));
                        }
                    })));
        }
    }

    private SignedRequest sign(Destination destination, Signer signer) {
        return SignedRequest.of(delivery, hop.headers(), destination, keys, policy, signer, nowMillis());
    }

    private void signed(SignedRequest signed) {
        request = signed;
        requireNonNull(dialer).reuseOrDial();
    }

    @Override
    public void connected(Connection opened) {
        connection = opened;
        opened.send(requireNonNull(request), body.keptBytesMax(), this);
    }

    @Override
    public void received(HttpObject part) {
        if (part.decoderResult().isFailure()) {
            if (part instanceof HttpResponse head && head.status().codeClass() == HttpStatusClass.SUCCESS) {
                // The receiver has accepted the message, whatever is wrong with its headers.
                response = head;
            }
            cut(NetworkErrors.ofMalformed(part.decoderResult().cause()));
        } else if (part instanceof HttpResponse head) {
            receivedHead(head);
        } else if (response != null && part instanceof HttpContent content) {
            receivedContent(response, content);
        }
    }

    private void receivedHead(HttpResponse head) {
        HttpResponseStatus status = head.status();
        if (status.code() < 100 || status.code() > 999 || status.equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
            failed("the response has the unexpected status " + status.code());
        } else if (status.codeClass() == HttpStatusClass.INFORMATIONAL) {
            // The final response follows.
        } else if (status.equals(HttpResponseStatus.REQUEST_TIMEOUT)
                && !HttpUtil.isKeepAlive(head)
                && requireNonNull(connection).mayHaveBeenStale()) {
            // Some servers announce in this way that they close an idle connection.
            resend();
        } else if (Hop.isRedirect(head) && hop.refusalOf(head).isEmpty()) {
            hop = hop.next(head);
            requireNonNull(connection).close();
            connection = null;
            send();
        } else {
            response = head;
        }
    }

    private void receivedContent(HttpResponse head, HttpContent content) {
        Connection current = requireNonNull(connection);
        body.add(content.content());
        if (body.memoryBytes() > UNBUDGETED_BYTES) {
            if (reservation == null) {
                Runnable resume = () -> loop.tryExecute(() -> proceed(() -> current.setReading(true)));
                Runnable cut = () -> loop.tryExecute(() -> proceed(() -> giveUpMemory(current)));
                reservation = loop.shared().budget().open(database, resume, cut);
                watchBody(reservation, 0);
            }
            current.setReading(reservation.resize(body.memoryBytes()));
        }
        if (content instanceof LastHttpContent) {
            body.end();
            Attempt result = attemptOfResponse();
            if (HttpUtil.isKeepAlive(head)) {
                connection = null;
                current.release(idleMillis(head));
            }
            finish(result);
        } else if (isCall() && body.isOverLimit()) {
            finish(attemptOfResponse());
        }
    }

    /** Frees the body's memory for other databases. The receiver may still be working, so reading goes on. */
    private void giveUpMemory(Connection current) {
        if (isCall()) {
            cut("a response's body was too slow while the node was short of memory");
            return;
        }
        body.shrink();
        cancel(drainTimer);
        release();
        current.setReading(true);
    }

    /**
     * Samples how long a large body has waited for its receiver. Time that it is paused for memory does not count.
     */
    private void watchBody(ResponseBudget.Reservation held, long readingMillis) {
        long slowMillis = loop.shared().settings().drainMillis();
        if (readingMillis >= slowMillis) {
            held.yieldIfNeeded();
        }
        long stepMillis = Math.min(slowMillis, CHECK_MILLIS);
        drainTimer = after(stepMillis, () -> watchBody(held, readingMillis + (held.isPaused() ? 0 : stepMillis)));
    }

    /** Gives up the connection a second before the receiver says it will, so that few requests race with its close. */
    private long idleMillis(HttpResponse head) {
        long millis = loop.shared().settings().idleMillis();
        Matcher hint = KEEP_ALIVE_SECONDS.matcher(head.headers().get("Keep-Alive", ""));
        return hint.find() ? Math.min(millis, Math.max(500, Long.parseLong(hint.group(1)) * 1_000 - 1_000)) : millis;
    }

    @Override
    public void closed(@Nullable Throwable cause) {
        proceed(() -> {
            Connection lost = requireNonNull(connection);
            if (!lost.hasResponseBytes() && lost.mayHaveBeenStale()) {
                resend();
            } else {
                cut("the connection was " + (cause == null ? "closed" : "reset") + " before the response was complete");
            }
        });
    }

    /**
     * Repeats the request on a new connection, which cannot be stale, so this happens at most once. The receiver has
     * almost certainly not seen the request; if it has, delivery at least once allows the duplicate.
     */
    private void resend() {
        requireNonNull(connection).close();
        connection = null;
        requireNonNull(dialer).dial();
    }

    /** Runs every second while the request is needed, and then at the timeout. Most attempts end before it does. */
    private void check() {
        long leftMillis =
                timeoutMillis - TimeUnit.NANOSECONDS.toMillis(loop.clock().nanos() - startNanos);
        long stallMillis = loop.shared().settings().stallMillis();
        if (leftMillis <= 0) {
            cut("no complete response within the timeout of " + timeoutMillis + " ms");
        } else if (connection != null && connection.isStalledFor(stallMillis)) {
            cut("the receiver has not read the request for " + stallMillis + " ms");
        } else if (connection != null
                && connection.isWritten()
                && !connection.mayHaveBeenStale()
                && (response != null || !hop.mayRedirect())) {
            request = null;
            timer = after(leftMillis, this::check);
            bodyDropped.complete(true);
        } else {
            timer = after(Math.min(leftMillis, CHECK_MILLIS), this::check);
        }
    }

    private Future<?> after(long millis, Runnable step) {
        return loop.thread().schedule(() -> proceed(step), millis, TimeUnit.MILLISECONDS);
    }

    /** Ends the attempt before the response is complete. */
    private void cut(String error) {
        finish(isDecidedByStatus() ? attemptOfResponse() : Attempts.failed(delivery, hop.describe(error)));
    }

    private boolean isDecidedByStatus() {
        return response != null && !isCall();
    }

    /** A workflow takes the body of a call's response as the step's result, so a part of it will not do. */
    private boolean isCall() {
        return hasRole(WorkflowLink.Role.CALL);
    }

    private boolean hasRole(WorkflowLink.Role role) {
        return delivery.message()
                .spec()
                .workflow()
                .filter(link -> link.role() == role)
                .isPresent();
    }

    private Attempt attemptOfResponse() {
        HttpResponse head = requireNonNull(response);
        Attempt result = Attempts.ofResponse(delivery, head, body, nowMillis());
        if (isCall() && body.isOverLimit() && result.outcome() == Attempt.Outcome.DELIVERED) {
            return Attempts.refused(
                    delivery,
                    "the response's body is longer than " + policy.limits().messageBytes() + " bytes");
        }
        return Hop.isRedirect(head)
                ? Attempts.withError(result, hop.refusalOf(head).orElseThrow())
                : result;
    }

    @Override
    public void refused(String error) {
        finish(Attempts.refused(delivery, hop.describe(error)));
    }

    @Override
    public void failed(String error) {
        finish(Attempts.failed(delivery, hop.describe(error)));
    }

    private void crashed(Throwable cause) {
        if (cause instanceof SignedRequest.MalformedException) {
            refused("the request cannot be sent: " + cause.getMessage());
        } else {
            LOG.error(
                    "cannot send message {} of database {}", delivery.message().id(), database, cause);
            failed("the request failed because of an internal error, which is in the node's log");
        }
    }

    private void finish(Attempt result) {
        if (isFinished) {
            return;
        }
        isFinished = true;
        request = null;
        try {
            loop.remove(this);
            cancel(timer);
            cancel(drainTimer);
            if (dialer != null) {
                dialer.cancel();
            }
            if (connection != null) {
                connection.close();
            }
        } finally {
            attempt.complete(result);
        }
    }

    private static void cancel(@Nullable Future<?> timer) {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private long nowMillis() {
        return loop.shared().wallMillis().getAsLong();
    }
}
