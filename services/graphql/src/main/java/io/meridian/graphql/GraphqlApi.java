// SPDX-License-Identifier: Apache-2.0
package io.meridian.graphql;

import io.meridian.engine.CommandException;
import io.meridian.engine.command.CommandTable;
import io.meridian.graphql.document.CompiledDocument;
import io.meridian.graphql.document.Compiler;
import io.meridian.graphql.document.DocumentCache;
import io.meridian.graphql.document.InvalidRequestException;
import io.meridian.graphql.document.Template;
import io.meridian.graphql.response.Envelope;
import io.meridian.graphql.response.ErrorWriter;
import io.meridian.rest.dialect.Dialect;
import io.meridian.rest.dialect.Translation;
import io.meridian.rest.message.RestErrors;
import io.meridian.rest.message.RestLimits;
import io.meridian.rest.message.RestPaths;
import io.meridian.rest.message.RestRequest;
import io.meridian.rest.message.RestResponse;
import io.meridian.router.local.LongReads;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code /graphql}: translates a GraphQL request to commands, which the REST frontend then runs. Thread-safe.
 *
 * <p>A request whose document is cached is translated on its event loop. Compilation and introspection run on the
 * threads for long reads, where databases take turns.
 *
 * <p>Limit (graphql): Requests of a database that wait for parsing | About {LongReads.WAITING_MAX} | 429; nothing runs
 */
public final class GraphqlApi implements Dialect {
    private static final long CACHE_BYTES = 32L << 20;
    private static final int CACHE_HEAP_DIVISOR = 128;
    /**
     * Limit (graphql): Cached documents | {CACHE_BYTES_PER_DATABASE} per database, and per node 1/{CACHE_HEAP_DIVISOR}
     * of the heap, at most {CACHE_BYTES} | They are parsed again
     */
    private static final long CACHE_BYTES_PER_DATABASE = 2L << 20;

    /**
     * Limit (graphql): Arguments, counting each use of a variable | {EXPANSION_FACTOR} times the body's size, plus
     * {EXPANSION_BYTES} | 400; nothing runs
     *
     * <p>The request budget counts only the body, so reusing a variable must not make the commands much larger than
     * that.
     */
    private static final long EXPANSION_FACTOR = 4;

    private static final long EXPANSION_BYTES = 256 * 1024;

    private final CommandTable commands;
    private final RestLimits limits;
    private final LongReads background;
    private final DocumentCache documents = new DocumentCache(
            Math.min(CACHE_BYTES, Runtime.getRuntime().maxMemory() / CACHE_HEAP_DIVISOR), CACHE_BYTES_PER_DATABASE);
    private @Nullable Compiler compiler;

    public GraphqlApi(CommandTable commands, RestLimits limits, LongReads background) {
        this.commands = commands;
        this.limits = limits;
        this.background = background;
    }

    @Override
    public String path() {
        return RestPaths.GRAPHQL;
    }

    @Override
    public CompletableFuture<Translation> translate(RestRequest request) {
        boolean isPost = request.method().equals(HttpMethod.POST);
        if (!isPost && !request.method().equals(HttpMethod.GET)) {
            RestResponse response = ErrorWriter.response(
                    Envelope.JSON, HttpResponseStatus.METHOD_NOT_ALLOWED, "ERR send GraphQL requests with GET or POST");
            return CompletableFuture.completedFuture(
                    new Translation.Refused(response.withHeaders(Map.of("allow", "GET, POST, OPTIONS"))));
        }
        Envelope envelope = Envelope.acceptedBy(request.headers());
        try {
            return translate(request, envelope);
        } catch (InvalidRequestException | CommandException failure) {
            return CompletableFuture.completedFuture(refused(failure, envelope));
        }
    }

    private CompletableFuture<Translation> translate(RestRequest request, Envelope envelope) {
        int database = request.access().orElseThrow().databaseId();
        GraphqlRequest body = request.method().equals(HttpMethod.GET)
                ? GraphqlRequest.parseParameters(request.query())
                : GraphqlRequest.parse(request.body().bytes());
        long argumentBytesMax = Math.min(
                limits.bodyBytesMax(), EXPANSION_FACTOR * request.body().bytes().length() + EXPANSION_BYTES);
        Template template = Template.of(body.query());
        Translator translator = new Translator(commands, body, template.strings(), envelope, argumentBytesMax);
        CompletableFuture<Optional<CompiledDocument>> compiled = documents.get(
                database, template.text(), () -> background.supply(database, () -> compileForReuse(template)));
        if (compiled.state() == Future.State.SUCCESS && compiled.resultNow().isPresent()) {
            return CompletableFuture.completedFuture(
                    translator.translateCached(compiled.resultNow().get()));
        }
        // Queued work reaches the request only through this reference, which a cancellation clears.
        AtomicReference<Optional<Translator>> waiting = new AtomicReference<>(Optional.of(translator));
        Supplier<Translator> current = () -> waiting.get().orElseThrow(CancellationException::new);
        CompletableFuture<Translation> translation = compiled.thenCompose(document -> document.isPresent()
                        ? CompletableFuture.completedFuture(current.get().translateCached(document.get()))
                        : background.supply(database, () -> current.get().compileAndTranslate(compiler())))
                .exceptionally(failure -> refused(failure, envelope));
        var _ = translation.whenComplete((_, _) -> waiting.set(Optional.empty()));
        return translation;
    }

    /** Returns nothing for an invalid document or one with introspection, which need the text as it was sent. */
    private Optional<CompiledDocument> compileForReuse(Template template) {
        try {
            return Optional.of(compiler().compile(template)).filter(document -> !document.hasIntrospection());
        } catch (InvalidRequestException _) {
            return Optional.empty();
        }
    }

    /** Builds the schema on first use, so that a node starts without loading graphql-java. */
    private synchronized Compiler compiler() {
        if (compiler == null) {
            compiler = new Compiler(commands);
        }
        return compiler;
    }

    private static Translation refused(Throwable failure, Envelope envelope) {
        Throwable cause = failure instanceof CompletionException wrapper ? wrapper.getCause() : failure;
        return new Translation.Refused(
                switch (cause) {
                    case InvalidRequestException invalid -> ErrorWriter.response(envelope, invalid);
                    case CommandException busy ->
                        ErrorWriter.response(
                                envelope,
                                RestErrors.statusOf(busy.reply()),
                                busy.reply().line());
                    case null, default -> throw new CompletionException(cause);
                });
    }

    @Override
    public RestResponse refusal(RestRequest request, HttpResponseStatus status, String line) {
        return ErrorWriter.response(Envelope.acceptedBy(request.headers()), status, line);
    }
}
